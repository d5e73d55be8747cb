package io.lynse.http.codec;

import io.lynse.memory.RequestMemory;

import java.io.DataInput;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/**
 * Presents a request body as the {@link DataInput} of Jackson's parser. The body is read through a
 * sliding window, so a large body is never held in full.
 *
 * <p>Jackson's DataInput parser does not read beyond a {@code [}. {@link FloatReader} can therefore
 * parse an array of numbers directly from the window. It stops before the {@code ]}, and Jackson
 * continues as if the array were empty.
 *
 * <p>The window is followed by {@link #SLACK} zero bytes. Zero is neither a digit nor whitespace,
 * so scanning loops need no bounds check.
 */
final class JsonInput implements DataInput {

    /**
     * The maximum length of a number in characters. Before a number is read, the window holds this
     * many bytes, unless the body ends first.
     */
    static final int NUMBER_LENGTH_MAX = 1024;

    static final int SLACK = 8;
    private static final int WINDOW_MIN = 2 * NUMBER_LENGTH_MAX;
    private static final int WINDOW_MAX = 64 * 1024;

    byte[] bytes;
    int position;
    int end;

    /**
     * The heap bytes per body byte that the parser needs while it builds a string: its char buffer,
     * and the resulting String.
     */
    private static final int TEXT_FACTOR = 4;

    /** Windows up to this size are not charged to the budget, because their total is negligible. */
    private static final int UNCHARGED_WINDOW_MAX = 8 * 1024;

    final RequestMemory memory;
    private final InputStream in;
    private boolean inText;
    private long textBytes; // bytes charged for the string that is being read
    private boolean exhausted;
    private int fillThreshold = -1;
    private long discarded; // bytes that have left the window
    private long linesBefore; // line feeds that have left the window
    private long columnBefore; // bytes after the last such line feed that have left the window

    /**
     * Creates the input.
     *
     * @param length the length of the body in bytes, or -1 if unknown
     * @param memory the memory to which heap usage is charged
     */
    JsonInput(InputStream in, long length, RequestMemory memory) {
        this.in = in;
        this.memory = memory;
        // The window is one byte larger than the body, so that the first read detects the end.
        long window = length < 0 ? WINDOW_MAX : Math.clamp(length + 1, WINDOW_MIN, WINDOW_MAX);
        if (window > UNCHARGED_WINDOW_MAX) memory.countHeap(window);
        this.bytes = new byte[(int) window + SLACK];
    }

    /**
     * Ensures that the next number and its leading whitespace are in the window, starting at {@link
     * #position}.
     */
    void ensureNumberBuffered() {
        while (position > fillThreshold) fill();
    }

    /** Returned by {@link #peek} at the end of the body. */
    static final int END = Integer.MIN_VALUE;

    /**
     * Skips whitespace and returns the next byte without consuming it, or {@link #END} at the end
     * of the body.
     */
    int peek() {
        while (true) {
            int at = position;
            int next;
            while ((next = bytes[at]) == ' ' || next == '\n' || next == '\r' || next == '\t') at++;
            position = at;
            if (at < end || exhausted) return at < end ? next : END;
            fill();
        }
    }

    /**
     * Returns whether the window ends at this index while the body continues, so that a number
     * ending here may be incomplete.
     */
    boolean isTruncatedAt(int at) {
        return at >= end && !exhausted;
    }

    /**
     * Starts to charge the bytes that are read to the budget, until {@link #endText}. The parser
     * buffers them as a string.
     */
    void beginText() {
        inText = true;
    }

    void endText() {
        inText = false;
        memory.uncountHeap(textBytes);
        textBytes = 0;
    }

    /** Returns the number of body bytes before {@link #position}. */
    long offset() {
        return discarded + position;
    }

    /** Returns the current line and column in the format of serde's error messages. */
    String location() {
        long line = linesBefore + 1;
        long column = columnBefore;
        for (int i = 0; i < position; i++) {
            column++;
            if (bytes[i] == '\n') {
                line++;
                column = 0;
            }
        }
        return " at line " + line + " column " + column;
    }

    private void fill() {
        countDiscardedLines();
        discarded += position;
        int kept = end - position;
        System.arraycopy(bytes, position, bytes, 0, kept);
        position = 0;
        int capacity = bytes.length - SLACK - kept;
        try {
            int got = in.readNBytes(bytes, kept, capacity);
            end = kept + got;
            exhausted = got < capacity;
            if (inText) {
                memory.countHeap((long) got * TEXT_FACTOR);
                textBytes += (long) got * TEXT_FACTOR;
            }
        } catch (IOException disconnected) {
            throw new IncompleteRequestException(disconnected);
        }
        fillThreshold = exhausted ? Integer.MAX_VALUE : end - NUMBER_LENGTH_MAX;
        for (int i = 0; i < SLACK; i++) bytes[end + i] = 0;
    }

    private void countDiscardedLines() {
        for (int i = 0; i < position; i++) {
            columnBefore++;
            if (bytes[i] == '\n') {
                linesBefore++;
                columnBefore = 0;
            }
        }
    }

    @Override
    public int readUnsignedByte() throws EOFException {
        if (position == end) {
            if (!exhausted) fill();
            if (position == end) throw new EOFException("EOF while parsing a value");
        }
        return bytes[position++] & 0xFF;
    }

    @Override
    public byte readByte() throws EOFException {
        return (byte) readUnsignedByte();
    }

    @Override
    public void readFully(byte[] target) throws EOFException {
        readFully(target, 0, target.length);
    }

    @Override
    public void readFully(byte[] target, int offset, int length) throws EOFException {
        for (int i = 0; i < length; i++) target[offset + i] = readByte();
    }

    @Override
    public int skipBytes(int count) {
        throw unsupported();
    }

    @Override
    public boolean readBoolean() {
        throw unsupported();
    }

    @Override
    public short readShort() {
        throw unsupported();
    }

    @Override
    public int readUnsignedShort() {
        throw unsupported();
    }

    @Override
    public char readChar() {
        throw unsupported();
    }

    @Override
    public int readInt() {
        throw unsupported();
    }

    @Override
    public long readLong() {
        throw unsupported();
    }

    @Override
    public float readFloat() {
        throw unsupported();
    }

    @Override
    public double readDouble() {
        throw unsupported();
    }

    @Override
    public String readLine() {
        throw unsupported();
    }

    @Override
    public String readUTF() {
        throw unsupported();
    }

    private static UnsupportedOperationException unsupported() {
        return new UnsupportedOperationException("The JSON parser is expected to read only bytes");
    }

    PlainTextRejection rejection(String reason) {
        return PlainTextRejection.json(reason + location());
    }
}
