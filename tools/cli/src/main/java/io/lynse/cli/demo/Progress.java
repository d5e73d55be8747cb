package io.lynse.cli.demo;

import java.io.PrintStream;

/**
 * Prints the demo's progress. On a terminal, the line of the current step is updated in place.
 * Otherwise one line is printed when a step starts and one when it ends.
 */
final class Progress {

    private static final int LINE_MAX = 100;

    private final PrintStream out;
    private final boolean terminal;
    private boolean running;

    Progress(PrintStream out, boolean terminal) {
        this.out = out;
        this.terminal = terminal;
    }

    // Since JDK 25, System.console() returns null again if there is no terminal.
    @SuppressWarnings("SystemConsoleNull")
    static Progress onStandardOutput() {
        var console = System.console();
        return new Progress(System.out, console != null && console.isTerminal());
    }

    void start(String step) {
        running = true;
        if (terminal) {
            overwrite(step + " ...");
        } else {
            out.println(step + " ...");
        }
    }

    /** Updates the line of the current step. */
    void update(String step) {
        if (terminal) overwrite(step);
    }

    void done(String step) {
        running = false;
        if (terminal) {
            overwrite(step);
            out.println();
        } else {
            out.println(step);
        }
    }

    /** Ends the line of the current step, so that other output starts on a new line. */
    void interrupt() {
        if (running && terminal) out.println();
        running = false;
    }

    private void overwrite(String text) {
        out.print("\r" + text + " ".repeat(Math.max(0, LINE_MAX - text.length())) + "\r" + text);
        out.flush();
    }
}
