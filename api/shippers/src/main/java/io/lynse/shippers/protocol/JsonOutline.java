package io.lynse.shippers.protocol;

import io.lynse.events.extract.JsonCursor;
import io.lynse.events.extract.JsonSyntaxException;
import io.lynse.events.model.ByteWords;
import io.lynse.http.limit.ParsePacer;
import io.lynse.ingest.TextSlice;

import java.io.IOException;

/**
 * Walks the outer objects and arrays of a JSON text. The end of an inner value is found by its
 * quotes and brackets alone, so an invalid or deeply nested value does not hide the values after
 * it. Every method throws {@link JsonSyntaxException} if the outer structure is invalid.
 */
public final class JsonOutline {
    private final byte[] input;
    private final int end;
    private final ParsePacer pacer;
    private int position;

    /** The end of the bytes that the pacer has counted. */
    private int stepEnd;

    public interface MemberHandler {
        /** Consumes the member's value. The cursor holds the member's name as its text. */
        void accept(JsonCursor name) throws IOException;
    }

    public interface ElementHandler {
        /** Consumes the next value. */
        void accept() throws IOException;
    }

    public JsonOutline(TextSlice text, ParsePacer pacer) {
        this.pacer = pacer;
        input = text.bytes();
        position = text.offset();
        end = position + text.length();
        stepEnd = position;
    }

    /** Returns an outline of a value that this outline has returned. */
    public JsonOutline open(TextSlice value) {
        return new JsonOutline(value, pacer);
    }

    /** Reads an object, and calls the handler for each member that is not null. */
    public void forEachMember(MemberHandler handler) throws IOException {
        forEachEntry(
                '{',
                '}',
                () -> {
                    if (peek() != '"') throw expected("a member name");
                    JsonCursor name = nextValue().json();
                    name.readValue();
                    expect(':');
                    if (peek() == 'n') {
                        nextValue().json().readValue();
                    } else {
                        handler.accept(name);
                    }
                });
    }

    /** Reads an array, and calls the handler for each element. */
    public void forEachElement(ElementHandler handler) throws IOException {
        forEachEntry('[', ']', handler);
    }

    /** Consumes the next value, and returns its JSON text without validating it. */
    public TextSlice nextValue() {
        int first = peek();
        int from = position;
        if (first == '"' || first == '{' || first == '[') {
            skipEnclosed();
        } else {
            while (has(position) && ",]}".indexOf(input[position]) < 0) position++;
            if (position == from) throw expected("a value");
        }
        return new TextSlice(input, from, position - from);
    }

    /** Verifies that only whitespace remains. */
    public void expectEnd() {
        if (peek() >= 0) throw expected("the end of the text");
    }

    private void forEachEntry(char opening, char closing, ElementHandler handler)
            throws IOException {
        expect(opening);
        if (skip(closing)) return;
        do {
            handler.accept();
        } while (skip(','));
        expect(closing);
    }

    private void skipEnclosed() {
        int depth = 0;
        do {
            if (!has(position)) throw expected("a closing bracket");
            switch (input[position++]) {
                case '"' -> skipRestOfString();
                case '{', '[' -> depth++;
                case '}', ']' -> depth--;
                default -> {}
            }
        } while (depth > 0);
    }

    private void skipRestOfString() {
        for (int i = position; has(i); ) {
            for (int stop = stepEnd; i < stop; i++) {
                i = skipPlainWords(i, stop);
                if (input[i] == '"') {
                    position = i + 1;
                    return;
                }
                if (input[i] == '\\') i++;
            }
        }
        throw expected("a string with a closing quote");
    }

    /** Skips bytes that are neither quotes nor backslashes. The result is below {@code stop}. */
    private int skipPlainWords(int from, int stop) {
        int at = from;
        for (; at < stop - Long.BYTES; at += Long.BYTES) {
            long word = ByteWords.get(input, at);
            long marks = ByteWords.markEqual(word, '"') | ByteWords.markEqual(word, '\\');
            if (marks != 0) return at + ByteWords.firstMarked(marks);
        }
        return at;
    }

    /** Returns whether the text has a byte at the index. */
    private boolean has(int index) {
        return index < stepEnd || startStep(index);
    }

    private boolean startStep(int index) {
        if (index >= end) return false;
        int bytes = Math.min(end - index, ParsePacer.STEP_BYTES);
        stepEnd = index + bytes;
        pacer.advance(bytes);
        return true;
    }

    /** Skips whitespace. Returns the next byte, or -1 at the end. */
    private int peek() {
        while (has(position) && " \n\r\t".indexOf(input[position]) >= 0) position++;
        return position < end ? input[position] & 0xFF : -1;
    }

    private boolean skip(char token) {
        if (peek() != token) return false;
        position++;
        return true;
    }

    private void expect(char token) {
        if (!skip(token)) throw expected("'" + token + "'");
    }

    private JsonSyntaxException expected(String what) {
        return new JsonSyntaxException("expected " + what + " at byte " + position);
    }
}
