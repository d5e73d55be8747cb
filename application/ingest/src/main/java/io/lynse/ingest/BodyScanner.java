package io.lynse.ingest;

import io.lynse.events.extract.JsonSyntaxException;
import io.lynse.events.model.ByteWords;
import io.lynse.memory.RequestMemory;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;

/**
 * Splits a UTF-8 stream into lines or JSON objects. Only the current piece is buffered, and a piece
 * over its limit is skipped without being stored. Not thread-safe.
 */
public final class BodyScanner {
    private static final int INITIAL_BYTES = 16 << 10;

    /** The buffer, a copy with repaired UTF-8, and the values that are decoded from it. */
    private static final int HEAP_PER_BUFFER_BYTE = 4;

    private static final int INDENTATION_BYTES_MAX = 1024;

    private final InputStream in;
    private final RequestMemory memory;
    private byte[] buffer = new byte[INITIAL_BYTES];
    private int pieceStart;
    private int position;
    private int end;
    private boolean overflowed;
    private byte lineEnd; // 0 until the first line is read
    private @Nullable TextSlice piece;
    private final byte[] indentation = new byte[INDENTATION_BYTES_MAX];
    private int indentationLength;
    private int precedingLineEnds;
    private int trimmedEnd;

    public BodyScanner(InputStream in, RequestMemory memory) {
        this.in = in;
        this.memory = memory;
        memory.countHeap((long) HEAP_PER_BUFFER_BYTE * INITIAL_BYTES);
    }

    /**
     * Returns the current line or object as valid UTF-8, or null if it exceeds its limit. The text
     * is valid until the scanner advances.
     */
    public @Nullable TextSlice piece() {
        return piece;
    }

    /** Advances to the next line that is not blank, and trims it. Returns false at the end. */
    public boolean nextLine() throws IOException {
        if (lineEnd == 0) lineEnd = detectLineEnd();
        while (skipToLine()) {
            boolean ascii = skipAsciiLine();
            if (!ascii) {
                do {
                    position = indexOfNewline();
                } while (position == end && fill(2 * IngestLimits.LINE_BYTES_MAX));
            }

            // Concatenated files have a byte-order mark at the start of each file.
            if (!overflowed && startsWithByteOrderMark()) pieceStart += 3;
            var line = new TextSlice(buffer, pieceStart, position - pieceStart).trim();
            trimmedEnd = line.offset() + line.length();
            boolean tooLong = overflowed || line.length() > IngestLimits.LINE_BYTES_MAX;
            piece = tooLong ? null : ascii ? line : line.repair();
            if (tooLong || line.length() > 0) return true;
        }
        return false;
    }

    /** Returns the spaces and tabs that were trimmed from the start of the current line. */
    public TextSlice indentation() {
        return new TextSlice(indentation, 0, indentationLength);
    }

    /** Returns the number of line ends between the previous line and the current line. */
    public int precedingLineEnds() {
        return precedingLineEnds;
    }

    /** Returns the number of spaces that were trimmed from the end of the current line. */
    int trailingSpaces() {
        int i = trimmedEnd;
        while (i < position && buffer[i] == ' ') i++;
        return i - trimmedEnd;
    }

    /** Skips whitespace, and records its layout. Returns false at the end. */
    private boolean skipToLine() throws IOException {
        overflowed = false;
        indentationLength = 0;
        precedingLineEnds = 0;
        for (; ; position++) {
            pieceStart = position;
            if (position == end && !fill(INITIAL_BYTES)) return false;
            byte next = buffer[position];
            if (!TextSlice.isSpace(next)) return true;
            if (next == '\n' || next == lineEnd) {
                precedingLineEnds++;
                indentationLength = 0;
            } else if (next != '\r' && indentationLength < indentation.length) {
                indentation[indentationLength++] = next;
            }
        }
    }

    /**
     * Returns CR if the first buffer has a CR between two lines and no LF. Otherwise returns LF.
     */
    private byte detectLineEnd() throws IOException {
        end += in.readNBytes(buffer, end, buffer.length - end);
        boolean hasInnerReturn = false;
        for (int i = position; i < end; i++) {
            if (buffer[i] == '\n') return '\n';
            hasInnerReturn |= buffer[i] == '\r' && i + 1 < end;
        }
        return (byte) (hasInnerReturn ? '\r' : '\n');
    }

    /**
     * Advances to the first byte that can end the line or is not ASCII, or to the last bytes of the
     * buffer. Returns whether the line ends there.
     */
    private boolean skipAsciiLine() {
        byte[] bytes = buffer;
        int i = position;
        for (int last = end - 2 * Long.BYTES; i <= last; i += 2 * Long.BYTES) {
            long first = ByteWords.markBelowOrNonAscii(ByteWords.get(bytes, i), '\r' + 1);
            long second =
                    ByteWords.markBelowOrNonAscii(ByteWords.get(bytes, i + Long.BYTES), '\r' + 1);
            if ((first | second) == 0) continue;
            position =
                    i
                            + (first != 0
                                    ? ByteWords.firstMarked(first)
                                    : Long.BYTES + ByteWords.firstMarked(second));
            return bytes[position] == '\n' || bytes[position] == lineEnd;
        }
        position = i;
        return false;
    }

    private int indexOfNewline() {
        byte[] bytes = buffer;
        int i = position;
        for (; i <= end - Long.BYTES; i += Long.BYTES) {
            long word = ByteWords.get(bytes, i);
            long marks = ByteWords.markEqual(word, '\n') | ByteWords.markEqual(word, lineEnd);
            if (marks != 0) return i + ByteWords.firstMarked(marks);
        }
        for (; i < end; i++) {
            if (bytes[i] == '\n' || bytes[i] == lineEnd) return i;
        }
        return end;
    }

    private boolean startsWithByteOrderMark() {
        return position - pieceStart >= 3
                && buffer[pieceStart] == (byte) 0xEF
                && buffer[pieceStart + 1] == (byte) 0xBB
                && buffer[pieceStart + 2] == (byte) 0xBF;
    }

    /** Skips whitespace. Returns the next byte without consuming it, or -1 at the end. */
    public int peekToken() throws IOException {
        overflowed = false;
        for (; ; position++) {
            pieceStart = position;
            if (position == end && !fill(INITIAL_BYTES)) return -1;
            if (!TextSlice.isSpace(buffer[position])) return buffer[position] & 0xFF;
        }
    }

    /** Consumes the next token if it is the given character. */
    public boolean skipToken(char token) throws IOException {
        if (peekToken() != token) return false;
        position++;
        return true;
    }

    /**
     * Advances to the next JSON object. Only its brackets and quotes are checked. An object that is
     * not closed ends before the next line that starts another one.
     *
     * @throws JsonSyntaxException if no complete object follows
     */
    public void nextObject() throws IOException {
        if (peekToken() != '{') throw new JsonSyntaxException("expected an object");
        int depth = 0;
        boolean inString = false;
        boolean escaped = false;
        do {
            if (position == end && !fill(IngestLimits.ITEM_BYTES_MAX))
                throw new JsonSyntaxException("the body ends inside an object");
            byte next = buffer[position++];
            if (next == '"' && startsAnotherObject(inString)) {
                position -= 2;
                break;
            }
            if (inString) {
                inString = escaped || next != '"';
                escaped = !escaped && next == '\\';
            } else if (next == '"') {
                inString = true;
            } else if (next == '{') {
                depth++;
            } else if (next == '}') {
                depth--;
            }
        } while (depth > 0);
        piece =
                overflowed
                        ? null
                        : new TextSlice(buffer, pieceStart, position - pieceStart).repair();
    }

    /** Returns whether the last two bytes start a line with an object that cannot be a value. */
    private boolean startsAnotherObject(boolean inString) {
        int before = position - 3;
        if (before <= pieceStart || buffer[before + 1] != '{' || buffer[before] != '\n')
            return false;
        while (before > pieceStart && TextSlice.isSpace(buffer[before])) before--;
        return inString || (before > pieceStart && ":,[".indexOf(buffer[before]) < 0);
    }

    /**
     * Reads more input after the buffered bytes are consumed. Keeps the current piece, unless it
     * has reached {@code pieceBytesMax}. Both limits are buffer sizes, so the result does not
     * depend on how the input arrives.
     */
    private boolean fill(int pieceBytesMax) throws IOException {
        if (end - pieceStart >= pieceBytesMax) overflowed = true;
        if (overflowed) pieceStart = end;
        if (end == buffer.length) {
            int kept = end - pieceStart;
            byte[] target = buffer;
            if (kept == buffer.length) {
                memory.countHeap((long) HEAP_PER_BUFFER_BYTE * buffer.length);
                target = new byte[2 * buffer.length];
            }
            System.arraycopy(buffer, pieceStart, target, 0, kept);
            buffer = target;
            pieceStart = 0;
            position = kept;
            end = kept;
        }
        int count = in.read(buffer, end, buffer.length - end);
        if (count < 0) return false;
        end += count;
        return true;
    }
}
