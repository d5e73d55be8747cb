package io.lynse.cli.ingest;

import java.time.Duration;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * Groups the events of one input into batches of bounded size. The last event can be open, which
 * means that more lines may belong to it. An open event is held back until it is closed, exceeds a
 * batch, or has received no line for {@link #OPEN_EVENT_DELAY}.
 */
final class Batches {

    static final int BATCH_BYTES = 1 << 20;
    static final int BATCH_EVENTS_MAX = 10_000;
    static final Duration FLUSH_DELAY = Duration.ofMillis(200);
    static final Duration OPEN_EVENT_DELAY = Duration.ofSeconds(5);

    /** Pieces that each end with LF. The line numbers refer to the input, and start at 1. */
    @SuppressWarnings("ArrayRecordComponent") // instances are never compared
    record Batch(byte[] body, int events, long firstLine, long lastLine) {}

    private final Consumer<Batch> receiver;

    /** Holds the closed events, and then the open event. */
    private byte[] bytes = new byte[1 << 12];

    private int length;
    private int closedLength;
    private int closedEvents;
    private long firstLine;
    private long lastClosedLine;
    private long firstOpenLine;
    private long lastLine;
    private final Timer closedTimer = new Timer(FLUSH_DELAY);
    private final Timer openTimer = new Timer(OPEN_EVENT_DELAY);

    /** Starts when it is first read, so that adding a line needs no clock. */
    private static final class Timer {
        private final long delayNanos;
        private boolean running;
        private long startNanos;

        Timer(Duration delay) {
            delayNanos = delay.toNanos();
        }

        long remainingNanos(long nowNanos) {
            if (!running) startNanos = nowNanos;
            running = true;
            return delayNanos - (nowNanos - startNanos);
        }

        void reset() {
            running = false;
        }
    }

    Batches(Consumer<Batch> receiver) {
        this.receiver = receiver;
    }

    /** Adds a whole event, whose text has no LF. */
    void addEvent(byte[] text, int from, int to, long line) {
        addToOpenEvent(text, from, to, line);
        closeEvent();
    }

    /** Appends the text and LF to the open event, or opens an event. */
    void addToOpenEvent(byte[] text, int from, int to, long line) {
        int added = to - from + 1;
        if (length + added > BATCH_BYTES) flushClosed();
        if (length + added > BATCH_BYTES) flush();
        if (length + added > bytes.length) bytes = Arrays.copyOf(bytes, 2 * (length + added));
        if (length == 0) firstLine = line;
        if (length == closedLength) firstOpenLine = line;
        lastLine = line;
        System.arraycopy(text, from, bytes, length, to - from);
        length += added;
        bytes[length - 1] = '\n';
        openTimer.reset();
    }

    void closeEvent() {
        if (length == closedLength) return;
        closedLength = length;
        lastClosedLine = lastLine;
        if (++closedEvents == BATCH_EVENTS_MAX) flushClosed();
    }

    /**
     * Emits the events that have waited long enough. The caller has no further input at present.
     *
     * @return the nanoseconds after which to call again, or {@link Long#MAX_VALUE}
     */
    long flushDue(long nowNanos) {
        if (length > closedLength && openTimer.remainingNanos(nowNanos) <= 0) flush();
        if (closedLength > 0 && closedTimer.remainingNanos(nowNanos) <= 0) flushClosed();
        return Math.min(
                closedLength > 0 ? closedTimer.remainingNanos(nowNanos) : Long.MAX_VALUE,
                length > closedLength ? openTimer.remainingNanos(nowNanos) : Long.MAX_VALUE);
    }

    /** Emits all events, including an open one. */
    void flush() {
        closeEvent();
        flushClosed();
    }

    private void flushClosed() {
        if (closedLength == 0) return;
        var batch =
                new Batch(
                        Arrays.copyOf(bytes, closedLength),
                        closedEvents,
                        firstLine,
                        lastClosedLine);
        length -= closedLength;
        System.arraycopy(bytes, closedLength, bytes, 0, length);
        closedLength = 0;
        closedEvents = 0;
        firstLine = firstOpenLine;
        closedTimer.reset();
        receiver.accept(batch);
    }
}
