package io.lynse.ingest;

import io.lynse.events.extract.ContinuationEnvelope;
import io.lynse.memory.RequestMemory;

import java.util.Arrays;

/** The text of an event of several lines. It never exceeds the line limit. Not thread-safe. */
public final class JoinedLines {
    private final RequestMemory memory;
    private byte[] bytes = new byte[0];
    private int length;
    private int firstLineLength;

    /** The bytes after the program's output in the last line, which close a Docker envelope. */
    private int closingLength;

    /** The spaces that were trimmed from the last line, which a fragment must follow. */
    private int trimmedSpaces;

    public JoinedLines(RequestMemory memory) {
        this.memory = memory;
    }

    public boolean isEmpty() {
        return length == 0;
    }

    public TextSlice text() {
        return new TextSlice(bytes, 0, length);
    }

    public TextSlice firstLine() {
        return new TextSlice(bytes, 0, firstLineLength);
    }

    /** Replaces the text with the scanner's current line. */
    public void start(TextSlice line, BodyScanner scanner) {
        length = 0;
        reserve(line.length());
        put(line);
        firstLineLength = length;
        endLine(line, scanner);
    }

    /**
     * Appends a line with its indentation and the blank lines before it, unless it does not fit.
     */
    public boolean appendLine(TextSlice line, BodyScanner scanner) {
        TextSlice indentation = scanner.indentation();
        int lineEnds = scanner.precedingLineEnds();
        if (!reserve((long) lineEnds + indentation.length() + line.length())) return false;
        repeat('\n', lineEnds);
        put(indentation);
        put(line);
        endLine(line, scanner);
        return true;
    }

    /** Moves the output of a container's line into the last line, unless it does not fit. */
    public boolean appendFragment(TextSlice line, BodyScanner scanner) {
        var envelope = ContinuationEnvelope.of(line.bytes(), line.offset(), line.length());
        if (envelope == null) return false;
        int from = envelope.textStart();
        if (!reserve((long) trimmedSpaces + line.length() - from)) return false;
        boolean inFirstLine = length == firstLineLength;
        byte[] closing = Arrays.copyOfRange(bytes, length - closingLength, length);
        length -= closingLength;
        repeat(' ', trimmedSpaces);
        put(new TextSlice(line.bytes(), line.offset() + from, envelope.textEnd() - from));
        put(new TextSlice(closing, 0, closing.length));
        if (inFirstLine) firstLineLength = length;
        trimmedSpaces = envelope.escaped() ? 0 : scanner.trailingSpaces();
        return true;
    }

    private void endLine(TextSlice line, BodyScanner scanner) {
        var envelope = ContinuationEnvelope.of(line.bytes(), line.offset(), line.length());
        closingLength = envelope == null ? 0 : line.length() - envelope.textEnd();
        trimmedSpaces = closingLength == 0 ? scanner.trailingSpaces() : 0;
    }

    /** Returns false if the text would exceed the limit. The first line always fits. */
    private boolean reserve(long added) {
        long needed = length + added;
        if (length > 0 && needed > IngestLimits.LINE_BYTES_MAX) return false;
        if (needed > bytes.length) {
            int capacity = (int) Math.max(needed, 2L * bytes.length);
            memory.countHeap(capacity - bytes.length);
            bytes = Arrays.copyOf(bytes, capacity);
        }
        return true;
    }

    private void put(TextSlice text) {
        System.arraycopy(text.bytes(), text.offset(), bytes, length, text.length());
        length += text.length();
    }

    private void repeat(char character, int count) {
        Arrays.fill(bytes, length, length + count, (byte) character);
        length += count;
    }
}
