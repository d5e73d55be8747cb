package io.lynse.cli.ingest;

import java.io.PrintWriter;

/** One line on standard error that each update overwrites. It appears only on a terminal. */
public final class ProgressLine {

    private static final int BAR_WIDTH = 24;

    private final PrintWriter err;
    private final boolean terminal;
    private int shownChars;

    public ProgressLine(PrintWriter err, boolean terminal) {
        this.err = err;
        this.terminal = terminal;
    }

    /** Returns a bar, a percentage and two spaces, or an empty string if the total is 0. */
    public static String bar(long done, long total) {
        if (total == 0) return "";
        int percent = (int) Math.min(100, 100 * done / total); // the input can grow
        int filled = BAR_WIDTH * percent / 100;
        return "[" + "#".repeat(filled) + "-".repeat(BAR_WIDTH - filled) + "] " + percent + "%  ";
    }

    public void show(String line) {
        if (!terminal) return;
        err.print("\r" + line + " ".repeat(Math.max(0, shownChars - line.length())));
        err.flush();
        shownChars = line.length();
    }

    /** Removes the line, so that other output starts on an empty line. */
    public void clear() {
        if (shownChars == 0) return;
        err.print("\r" + " ".repeat(shownChars) + "\r");
        err.flush();
        shownChars = 0;
    }
}
