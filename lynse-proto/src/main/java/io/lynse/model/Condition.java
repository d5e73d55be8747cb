package io.lynse.model;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;

/**
 * What the fields of a row must fulfil, as a client writes it behind {@code where} (wire contract 7.8). Whoever has the rows finds out
 * whether it means anything.
 */
public record Condition(String text) {

    /** So that it fits into every message beside all else. */
    public static final int CHARS_MAX = 256 * 1024;

    /** @throws LynseException InvalidArgument when it is too long, or no text */
    public Condition {
        if (text.length() > CHARS_MAX) throw invalid("has " + text.length() + " characters, at most " + CHARS_MAX + " are taken");
        if (!RowId.isUnicode(text)) throw invalid("must be valid Unicode");
    }

    private static LynseException invalid(String reason) {
        return new LynseException(LynseError.invalid("where", "Invalid argument: where " + reason));
    }
}
