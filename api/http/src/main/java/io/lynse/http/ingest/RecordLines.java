package io.lynse.http.ingest;

import java.io.IOException;
import java.io.InputStream;

/**
 * Puts each record of a JSON body on a line of its own. Shippers send a batch as one line that is
 * an array of objects, or that has one object after another. All other lines pass unchanged.
 *
 * <p>Only the brackets and commas of such an array are removed. Each line is scanned by itself, so
 * invalid JSON affects no other line. Not thread-safe.
 */
final class RecordLines extends InputStream {
    private static final int BUFFER_BYTES = 8 << 10;

    private enum State {
        LINE_START,
        /** After a bracket that starts a line. It is withheld until a record follows. */
        BRACKET,
        /** After a withheld bracket and brace, which can also start a text. */
        BRACKET_AND_BRACE,
        /** After a record, or after a comma of the array. */
        BETWEEN_RECORDS,
        RECORD,
        STRING,
        ESCAPE,
        /** In a line, or in the rest of a line, that has no records. */
        TEXT
    }

    private final InputStream in;
    private final byte[] input = new byte[BUFFER_BYTES];

    /** A byte of the input becomes at most two, and two withheld bytes can precede them. */
    private final byte[] output = new byte[2 * BUFFER_BYTES + 2];

    private int position;
    private int end;
    private State state = State.LINE_START;
    private boolean inArray;
    private int depth;

    RecordLines(InputStream utf8) {
        in = utf8;
    }

    @Override
    public int read() throws IOException {
        return fill() ? output[position++] & 0xFF : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        if (length == 0) return 0;
        if (!fill()) return -1;
        int count = Math.min(length, end - position);
        System.arraycopy(output, position, target, offset, count);
        position += count;
        return count;
    }

    private boolean fill() throws IOException {
        while (position == end) {
            position = 0;
            end = 0;
            int count = in.read(input);
            if (count < 0) {
                continueAsText();
                return end > 0;
            }
            for (int i = 0; i < count; i++) accept(input[i]);
        }
        return true;
    }

    private void accept(byte next) {
        if (state == State.BRACKET_AND_BRACE && (next == '"' || next == '}' || next == ' ')) {
            inArray = true;
            startRecordOrText((byte) '{');
            output[end++] = '{';
        }
        if (next == '\n') {
            continueAsText();
            state = State.LINE_START;
            inArray = false;
            output[end++] = next;
            return;
        }
        switch (state) {
            case LINE_START -> {
                if (next == '[') {
                    state = State.BRACKET;
                    return;
                }
                startRecordOrText(next);
            }
            case BRACKET -> {
                if (next == '{') {
                    state = State.BRACKET_AND_BRACE;
                    return;
                }
                continueAsText();
            }
            case BRACKET_AND_BRACE -> continueAsText();
            case BETWEEN_RECORDS -> {
                if (inArray && next == ']') inArray = false;
                else if (!inArray || (next != ',' && next != ' ')) continueAfterRecord(next);
                return;
            }
            case RECORD -> {
                if (next == '"') state = State.STRING;
                else if (next == '{') depth++;
                else if (next == '}' && --depth == 0) state = State.BETWEEN_RECORDS;
            }
            case STRING -> {
                if (next == '"') state = State.RECORD;
                else if (next == '\\') state = State.ESCAPE;
            }
            case ESCAPE -> state = State.STRING;
            case TEXT -> {}
        }
        output[end++] = next;
    }

    /** Writes the withheld bytes, if any. */
    private void continueAsText() {
        if (state == State.BRACKET || state == State.BRACKET_AND_BRACE) output[end++] = '[';
        if (state == State.BRACKET_AND_BRACE) output[end++] = '{';
        state = State.TEXT;
    }

    private void continueAfterRecord(byte next) {
        if (inArray || next == '{') output[end++] = '\n';
        if (next != ' ') startRecordOrText(next);
        output[end++] = next;
    }

    private void startRecordOrText(byte first) {
        state = first == '{' ? State.RECORD : State.TEXT;
        depth = 1;
    }
}
