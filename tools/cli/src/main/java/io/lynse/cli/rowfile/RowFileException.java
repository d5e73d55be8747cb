package io.lynse.cli.rowfile;

import io.lynse.cli.client.TerminalText;

import java.io.IOException;

/** Thrown when a file is invalid or ambiguous. The message names the place and the correction. */
public final class RowFileException extends IOException {

    private static final int QUOTED_CHARS_MAX = 60;

    public RowFileException(String place, String problem) {
        super(place + ": " + TerminalText.escape(problem));
    }

    /** Returns the start of a value in quotes. */
    public static String quote(String value) {
        boolean shortened = value.length() > QUOTED_CHARS_MAX;
        return '"' + (shortened ? value.substring(0, QUOTED_CHARS_MAX) + "..." : value) + '"';
    }
}
