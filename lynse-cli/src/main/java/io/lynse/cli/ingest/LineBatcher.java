package io.lynse.cli.ingest;

import java.io.ByteArrayOutputStream;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Splits chunks of UTF-8 into lines, and groups whole lines into batches of bounded size. It drops
 * blank lines, byte-order marks, and the zero bytes that log rotation by truncation leaves before a
 * line.
 */
final class LineBatcher {

    /** The server's limit for one line. */
    static final int LINE_BYTES_MAX = 1 << 20;

    static final int BATCH_BYTES = 1 << 20;
    static final int BATCH_LINES_MAX = 10_000;

    /** Room for a byte-order mark and a CR, which do not count toward the limit. */
    private static final int LINE_SLACK_BYTES = 4;

    private static final byte DOS_END_OF_FILE = 0x1A;

    /** Lines that each end with LF. The line numbers refer to the input, and start at 1. */
    @SuppressWarnings("ArrayRecordComponent") // instances are never compared
    record LineBatch(byte[] body, long firstLine, long lastLine) {}

    private final Consumer<LineBatch> batches;
    private final LongConsumer oversizedLines;
    private final ByteArrayOutputStream batch = new ByteArrayOutputStream();
    private final byte[] line = new byte[LINE_BYTES_MAX + LINE_SLACK_BYTES];
    private int lineLength;
    private boolean lineOverflowed;
    private long lineNumber;
    private int batchLines;
    private long firstLine;
    private long lastLine;
    private boolean started;
    private boolean crEndsLines;

    /**
     * Creates a batcher.
     *
     * @param oversizedLines receives the number of each line that is skipped for its length
     */
    LineBatcher(Consumer<LineBatch> batches, LongConsumer oversizedLines) {
        this.batches = batches;
        this.oversizedLines = oversizedLines;
    }

    void add(byte[] chunk) {
        if (!started) crEndsLines = hasOnlyCrLineEnds(chunk);
        started = true;
        for (byte b : chunk) {
            if (b == '\n' || (b == '\r' && crEndsLines)) {
                endLine();
            } else if (lineLength == line.length) {
                lineOverflowed = true;
            } else if (b != 0 || lineLength > 0) {
                line[lineLength++] = b;
            }
        }
    }

    boolean hasPendingLines() {
        return batchLines > 0;
    }

    /** Emits the complete lines that are pending. An incomplete last line stays pending. */
    void flush() {
        if (batchLines == 0) return;
        var full = new LineBatch(batch.toByteArray(), firstLine, lastLine);
        batch.reset();
        batchLines = 0;
        batches.accept(full);
    }

    /** Emits everything at the end of the input, which need not end with a newline. */
    void finish() {
        if (lineLength > 0 && line[lineLength - 1] == DOS_END_OF_FILE) lineLength--;
        endLine();
        flush();
    }

    private void endLine() {
        lineNumber++;
        int start = 0;
        int end = lineLength;
        boolean overflowed = lineOverflowed;
        lineLength = 0;
        lineOverflowed = false;
        // Concatenated files have a byte-order mark at the start of any line.
        while (end - start >= 3 && isByteOrderMark(start)) start += 3;
        while (end > start && isBlank(line[end - 1])) end--;
        if (overflowed || end - start > LINE_BYTES_MAX) {
            oversizedLines.accept(lineNumber);
            return;
        }
        if (end == start) return;
        if (batch.size() + (end - start) >= BATCH_BYTES) flush();
        if (batchLines++ == 0) firstLine = lineNumber;
        lastLine = lineNumber;
        batch.write(line, start, end - start);
        batch.write('\n');
        if (batchLines == BATCH_LINES_MAX) flush();
    }

    private boolean isByteOrderMark(int at) {
        return line[at] == (byte) 0xEF
                && line[at + 1] == (byte) 0xBB
                && line[at + 2] == (byte) 0xBF;
    }

    private static boolean isBlank(byte b) {
        return b == ' ' || b == '\t' || b == '\r';
    }

    // In input with LF line ends, a lone CR is part of its line.
    private static boolean hasOnlyCrLineEnds(byte[] firstChunk) {
        boolean loneCr = false;
        for (int i = 0; i < firstChunk.length; i++) {
            if (firstChunk[i] == '\n') return false;
            loneCr |= firstChunk[i] == '\r' && i + 1 < firstChunk.length;
        }
        return loneCr;
    }
}
