package io.lynse.ingest;

import io.lynse.events.extract.JsonCursor;
import io.lynse.events.model.ByteWords;

import java.nio.charset.StandardCharsets;

/** A range of a byte array that holds text. The array is shared, not copied. */
@SuppressWarnings("ArrayRecordComponent") // a view, which is never compared
public record TextSlice(byte[] bytes, int offset, int length) {

    public static TextSlice of(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return new TextSlice(bytes, 0, bytes.length);
    }

    /** Returns the text that the cursor has just read. */
    public static TextSlice of(JsonCursor json) {
        return new TextSlice(json.textBytes(), json.textOffset(), json.textLength());
    }

    /** Returns the text without surrounding spaces, tabs, CR and LF. */
    public TextSlice trim() {
        int from = offset;
        int to = offset + length;
        while (from < to && isSpace(bytes[from])) from++;
        while (to > from && isSpace(bytes[to - 1])) to--;
        return new TextSlice(bytes, from, to - from);
    }

    /** Returns the text with U+FFFD in place of each sequence that is not valid UTF-8. */
    public TextSlice repair() {
        long bits = 0;
        int end = offset + length;
        int i = offset;
        for (; i <= end - Long.BYTES; i += Long.BYTES) bits |= ByteWords.get(bytes, i);
        for (; i < end; i++) bits |= bytes[i];
        return (bits & ByteWords.HIGH_BITS) == 0 ? this : of(text());
    }

    public JsonCursor json() {
        return new JsonCursor(bytes, offset, length);
    }

    public String text() {
        return new String(bytes, offset, length, StandardCharsets.UTF_8);
    }

    static boolean isSpace(int character) {
        return character == ' ' || character == '\n' || character == '\r' || character == '\t';
    }
}
