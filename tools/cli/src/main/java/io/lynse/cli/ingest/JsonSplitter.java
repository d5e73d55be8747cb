package io.lynse.cli.ingest;

import java.util.Arrays;
import java.util.BitSet;

/**
 * Splits UTF-8 into JSON objects, which can be elements of arrays or follow each other. Only the
 * current object is held. An object that spans lines loses its whitespace.
 *
 * <p>Only quotes and brackets are tracked, and the receiver validates an object. A JSON parser
 * would stop at the first error. This class ends a broken object where the next one evidently
 * starts: at a line that opens an object with the same indentation, or at a brace that the grammar
 * does not allow.
 */
final class JsonSplitter {

    /** Receives the pieces of the input, with the lines at which they start. */
    interface Receiver {
        void object(long line, byte[] json, boolean spansLines);

        void broken(long line, String reason);
    }

    private static final int DEPTH_TRACKED_MAX = 1024;
    private static final byte DOS_END_OF_FILE = 0x1A;

    /** Whitespace counts until an object has ended, so the buffer exceeds the limit of a line. */
    private static final int BUFFER_BYTES_MAX = 4 * LineBatcher.LINE_BYTES_MAX;

    private final Receiver receiver;
    private final BitSet arrays = new BitSet();
    private byte[] buffer = new byte[1 << 12];
    private int length;
    private boolean overflowed;
    private long depth;
    private boolean inString;
    private boolean escaped;
    private byte previous;
    private byte previousToken;
    private long line = 1;
    private long indent;
    private boolean lineIsBlank = true;
    private long objectLine;
    private long objectIndent;
    private boolean hasIndentedMembers;
    private boolean skipping;

    JsonSplitter(Receiver receiver) {
        this.receiver = receiver;
    }

    void add(byte[] chunk) {
        for (byte next : chunk) {
            if (next == '\n' || next == '\r') {
                if (next == '\r' || previous != '\r') line++;
                // A string cannot span lines. The receiver finds the missing quote.
                if (inString) append((byte) '\n');
                inString = false;
                indent = 0;
                lineIsBlank = true;
            } else if (inString) {
                append(next);
                inString = escaped || next != '"';
                escaped = !escaped && next == '\\';
            } else if (next == ' ' || next == '\t') {
                if (lineIsBlank) indent++;
                else if (depth > 0) append(next);
            } else {
                token(next);
                previousToken = next;
                lineIsBlank = false;
            }
            previous = next;
        }
    }

    void finish() {
        if (depth > 0) receiver.broken(objectLine, "the input ends inside the record");
    }

    private void token(byte next) {
        if (depth > 0 && next == '{' && startsNextObject()) {
            receiver.broken(objectLine, "the record has an unclosed bracket or quote");
            depth = 0;
        } else if (depth > 0 && previous == '"' && Character.isLetter(next) && quoteIsMissing()) {
            receiver.broken(objectLine, "the record has an unclosed quote");
            depth = 0;
            skipping = false;
            token((byte) '{');
            token((byte) '"');
            append(next);
            return;
        }
        if (depth == 0 && !beginObject(next)) return;
        if (lineIsBlank && indent > objectIndent) hasIndentedMembers = true;
        append(next);
        if (next == '"') {
            inString = true;
            escaped = false;
        } else if (next == '{' || next == '[') {
            arrays.set((int) Math.min(++depth, DEPTH_TRACKED_MAX), next == '[');
        } else if ((next == '}' || next == ']') && --depth == 0) {
            endObject();
        }
    }

    private boolean startsNextObject() {
        boolean allowed =
                previousToken == ':' || arrays.get((int) Math.min(depth, DEPTH_TRACKED_MAX));
        if (!lineIsBlank) return !allowed && line == objectLine && previousToken == ',';
        return indent <= objectIndent && (!allowed || hasIndentedMembers);
    }

    // After a missing quote on a line of many objects, the text between strings counts as strings.
    private boolean quoteIsMissing() {
        if (overflowed || length < 5 || buffer[length - 2] != '{') return false;
        int comma = buffer[length - 3] == ' ' ? length - 4 : length - 3;
        return buffer[comma] == ',' && buffer[comma - 1] == '}';
    }

    /** Handles a token between objects, and returns whether the token starts an object. */
    private boolean beginObject(byte next) {
        // The rest of a broken object is indented. Each other line is reported separately.
        if (lineIsBlank && next != '}' && (objectLine == 0 || indent <= objectIndent))
            skipping = false;
        if (next == '{' && (!skipping || (!lineIsBlank && previousToken == ','))) {
            skipping = false;
            objectLine = line;
            objectIndent = indent;
            hasIndentedMembers = false;
            overflowed = false;
            length = 0;
            return true;
        }
        boolean byteOrderMark = next == (byte) 0xEF || next == (byte) 0xBB || next == (byte) 0xBF;
        boolean separator = next == ',' || next == '[' || next == ']' || next == DOS_END_OF_FILE;
        if (!skipping && !separator && !byteOrderMark) {
            skipping = true;
            receiver.broken(line, "the text is not a JSON object");
        }
        return false;
    }

    private void endObject() {
        boolean spansLines = line > objectLine;
        if (spansLines) compact();
        if (overflowed) {
            receiver.broken(objectLine, FileIngest.TOO_LONG);
        } else {
            receiver.object(objectLine, Arrays.copyOf(buffer, length), spansLines);
        }
    }

    private void compact() {
        int kept = 0;
        boolean quoted = false;
        boolean afterBackslash = false;
        for (int i = 0; i < length; i++) {
            byte next = buffer[i];
            if (quoted || (next != ' ' && next != '\t')) buffer[kept++] = next;
            if (next == '"' && !afterBackslash) quoted = !quoted;
            afterBackslash = !afterBackslash && next == '\\';
        }
        length = kept;
    }

    private void append(byte next) {
        if (length == BUFFER_BYTES_MAX) {
            overflowed = true;
            return;
        }
        if (length == buffer.length) buffer = Arrays.copyOf(buffer, 2 * length);
        buffer[length++] = next;
    }
}
