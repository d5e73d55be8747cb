package io.lynse.cli.ingest;

import io.lynse.events.extract.ContinuationClassifier;
import io.lynse.events.extract.LineParser;
import io.lynse.events.model.LogEvent;

import org.jspecify.annotations.Nullable;

import java.time.ZoneId;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * Splits chunks of UTF-8 into lines, and adds them to batches. It drops blank lines, byte-order
 * marks, and the zero bytes that log rotation by truncation leaves before a line.
 *
 * <p>If the server joins lines, this class marks where events start, so that a batch ends between
 * two events. It then keeps the blank lines inside an event, and the spaces at the end of a line.
 */
final class LineBatcher {

    /** The server's limit for one line. */
    static final int LINE_BYTES_MAX = 1 << 20;

    /** Room for a byte-order mark and a CR, which do not count toward the limit. */
    private static final int LINE_SLACK_BYTES = 4;

    private static final byte DOS_END_OF_FILE = 0x1A;

    private final Batches batches;
    private final LongConsumer oversizedLines;
    private final LineParser parser;
    private final @Nullable ContinuationClassifier classifier;
    private final LogEvent event = new LogEvent();
    private final byte[] line = new byte[LINE_BYTES_MAX + LINE_SLACK_BYTES];
    private int lineLength;
    private boolean lineOverflowed;
    private long lineNumber;
    private int blankLines;
    private boolean started;
    private boolean crEndsLines;

    /**
     * Creates a batcher.
     *
     * @param multiline whether the server joins continuation lines
     * @param oversizedLines receives the number of each line that is skipped for its length
     */
    LineBatcher(Batches batches, boolean multiline, ZoneId zone, LongConsumer oversizedLines) {
        this.batches = batches;
        this.oversizedLines = oversizedLines;
        parser = new LineParser(TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis()), zone);
        classifier = multiline ? new ContinuationClassifier(parser, true) : null;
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

    /** Adds the last line of the input, which need not end with a newline. */
    void finish() {
        if (lineLength > 0 && line[lineLength - 1] == DOS_END_OF_FILE) lineLength--;
        endLine();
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
        int untrimmedEnd = end;
        while (end > start && isBlank(line[end - 1])) end--;
        if (overflowed || end - start > LINE_BYTES_MAX) {
            oversizedLines.accept(lineNumber);
            return;
        }
        if (end == start) {
            blankLines = Math.min(blankLines + 1, LINE_BYTES_MAX);
        } else if (classifier == null) {
            batches.addEvent(line, start, end, lineNumber);
        } else {
            if (continuesEvent(classifier, start, end)) {
                byte[] blanks = new byte[blankLines];
                Arrays.fill(blanks, (byte) '\n');
                // The batch ends each piece with a line end of its own.
                if (blankLines > 0) batches.addToOpenEvent(blanks, 1, blankLines, lineNumber - 1);
            } else {
                batches.closeEvent();
            }
            blankLines = 0;
            batches.addToOpenEvent(line, start, untrimmedEnd, lineNumber);
        }
    }

    private boolean continuesEvent(ContinuationClassifier lines, int start, int end) {
        int text = start;
        while (isBlank(line[text])) text++;
        long timeNanos = parser.parse(event.reset(line, text, end - text));
        return lines.next(event, timeNanos, text - start).canJoin();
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
