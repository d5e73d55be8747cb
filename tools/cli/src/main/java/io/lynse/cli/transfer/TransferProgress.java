package io.lynse.cli.transfer;

import io.lynse.cli.ingest.ProgressLine;

import java.io.PrintWriter;
import java.util.Locale;

/** Shows the progress of each phase of an import or an export, if standard error is a terminal. */
final class TransferProgress implements AutoCloseable {

    private static final long REDRAW_NANOS = 100_000_000;

    private final PrintWriter err;
    private final ProgressLine display;
    private final long startNanos = System.nanoTime();
    private long drawnNanos = startNanos;
    private String phase = "Reading";
    private long rows;

    TransferProgress(PrintWriter err) {
        this.err = err;
        // The launcher sets the property, because Java cannot test standard error alone.
        this.display = new ProgressLine(err, Boolean.getBoolean("lynse.stderr-terminal"));
    }

    void startPhase(String name) {
        phase = name;
        rows = 0;
    }

    void addRows(long count) {
        rows += count;
    }

    /** Redraws the bar. The two values can be in any unit. */
    void update(long done, long total) {
        long now = System.nanoTime();
        if (now - drawnNanos < REDRAW_NANOS) return;
        drawnNanos = now;
        String count = rows == 0 ? "" : String.format(Locale.ROOT, "%,d rows", rows);
        display.show(phase + " " + ProgressLine.bar(done, total) + count);
    }

    void warn(String message) {
        print(err, "lynse: " + message);
    }

    void print(PrintWriter out, String line) {
        display.clear();
        out.println(line);
        out.flush();
    }

    String elapsed() {
        return String.format(Locale.ROOT, "%.1f s", (System.nanoTime() - startNanos) / 1e9);
    }

    @Override
    public void close() {
        display.clear();
    }
}
