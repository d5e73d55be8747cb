package io.lynse.cli.ingest;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;

/** Counts bytes and events, and shows a progress bar if standard error is a terminal. */
final class IngestProgress {

    private final PrintWriter err;
    private final ProgressLine display;
    private final long totalBytes;
    private final long startNanos = System.nanoTime();
    private final AtomicLong readBytes = new AtomicLong();
    private long accepted;
    private long failed;
    private long withoutTimestamp;

    /**
     * Creates the counters.
     *
     * @param totalBytes the size of all inputs before decompression, or 0 if it is unknown
     */
    IngestProgress(PrintWriter err, boolean terminal, long totalBytes) {
        this.err = err;
        this.display = new ProgressLine(err, terminal);
        this.totalBytes = totalBytes;
    }

    /** Returns a stream whose reads advance the bar. Another thread may read it. */
    InputStream counting(InputStream source) {
        return new FilterInputStream(source) {
            @Override
            public int read(byte[] buffer, int offset, int length) throws IOException {
                int count = in.read(buffer, offset, length);
                readBytes.addAndGet(Math.max(0, count));
                return count;
            }
        };
    }

    void add(long acceptedEvents, long failedLines) {
        accepted += acceptedEvents;
        failed += failedLines;
        display.show(line(readBytes.get(), totalBytes, accepted, seconds()));
    }

    void addWithoutTimestamp(long events) {
        withoutTimestamp += events;
    }

    long failedLines() {
        return failed;
    }

    void warn(String message) {
        clear();
        err.println("lynse: " + message);
        err.flush();
    }

    /** Removes the bar, so that other output starts on an empty line. */
    void clear() {
        display.clear();
    }

    String summary() {
        return String.format(
                Locale.ROOT,
                "%d events accepted, %d failed, in %.1f s%s",
                accepted,
                failed,
                seconds(),
                withoutTimestamp == 0
                        ? ""
                        : "; " + withoutTimestamp + " without a timestamp got the arrival time");
    }

    static String line(long readBytes, long totalBytes, long events, double seconds) {
        String counts =
                String.format(
                        Locale.ROOT,
                        "%,.1f MB  %,d events  %,.0f/s",
                        readBytes / 1e6,
                        events,
                        events / Math.max(seconds, 0.001));
        return ProgressLine.bar(readBytes, totalBytes) + counts;
    }

    private double seconds() {
        return (System.nanoTime() - startNanos) / 1e9;
    }
}
