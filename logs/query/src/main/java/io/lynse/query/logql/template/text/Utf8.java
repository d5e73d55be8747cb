package io.lynse.query.logql.template.text;

import io.lynse.query.budget.QueryWork;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;

/**
 * Treats a Java string as a Go string, which is any sequence of bytes. A byte that is not part of
 * valid UTF-8 is held as a lone surrogate from U+DC80 to U+DCFF, as in Python's PEP 383.
 */
public final class Utf8 {
    public static final char REPLACEMENT = '\uFFFD';

    private static final int STRAY_BYTES = 0xDC00;

    private Utf8() {}

    /** Returns whether a code point stands for a byte that is not valid UTF-8. */
    public static boolean isStrayByte(int codePoint) {
        return codePoint >= STRAY_BYTES + 0x80 && codePoint <= STRAY_BYTES + 0xFF;
    }

    /** Returns the code point, or U+FFFD if the number is not a Unicode scalar value. */
    public static int scalar(long number) {
        boolean isSurrogate =
                number >= Character.MIN_SURROGATE && number <= Character.MAX_SURROGATE;
        return number < 0 || number > Character.MAX_CODE_POINT || isSurrogate
                ? REPLACEMENT
                : (int) number;
    }

    /** Returns the number of bytes. */
    public static int length(String text) {
        int bytes = 0;
        for (int at = 0; at < text.length(); ) {
            int point = text.codePointAt(at);
            bytes +=
                    point < 0x80 || isStrayByte(point)
                            ? 1
                            : point < 0x800 ? 2 : point < 0x10000 ? 3 : 4;
            at += Character.charCount(point);
        }
        return bytes;
    }

    public static byte[] encode(String text) {
        int length = length(text);
        QueryWork.requireRoom(2L * length);
        if (!hasStrayBytes(text)) return text.getBytes(StandardCharsets.UTF_8);
        ByteBuffer bytes = ByteBuffer.allocate(length);
        text.codePoints()
                .forEach(point -> {
                    if (point < 0x80 || isStrayByte(point)) bytes.put((byte) point);
                    else bytes.put(Character.toString(point).getBytes(StandardCharsets.UTF_8));
                });
        return bytes.array();
    }

    public static String decode(byte[] bytes) {
        return decode(bytes, 0, bytes.length);
    }

    private static String decode(byte[] bytes, int from, int to) {
        QueryWork.requireRoom(bytes.length + 4L * (to - from));
        ByteBuffer in = ByteBuffer.wrap(bytes, from, to - from);
        CharBuffer out = CharBuffer.allocate(to - from);
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        while (decoder.decode(in, out, true).isError())
            out.put((char) (STRAY_BYTES + (in.get() & 0xFF)));
        return out.flip().toString();
    }

    /** Returns the bytes between two offsets, which must be within the text. */
    public static String slice(String text, int from, int to) {
        return length(text) == text.length()
                ? text.substring(from, to)
                : decode(encode(text), from, to);
    }

    /** Joins stray bytes that form a character, and replaces each of the others by U+FFFD. */
    public static String toValid(String text) {
        if (!hasStrayBytes(text)) return text;
        var valid = new StringBuilder(text.length());
        decode(encode(text)).codePoints().map(Utf8::scalar).forEach(valid::appendCodePoint);
        return valid.toString();
    }

    private static boolean hasStrayBytes(String text) {
        for (int at = 0; at < text.length(); at++) {
            if (isStrayByte(text.charAt(at))
                    && (at == 0 || !Character.isHighSurrogate(text.charAt(at - 1)))) return true;
        }
        return false;
    }

    /** Compares by code points, which is the order of the bytes of valid UTF-8. */
    public static int compare(String left, String right) {
        int shared = Math.min(left.length(), right.length());
        for (int at = 0; at < shared; at++) {
            if (left.charAt(at) != right.charAt(at))
                return Integer.compare(left.codePointAt(at), right.codePointAt(at));
        }
        return Integer.compare(left.length(), right.length());
    }

    /** Returns the first characters. A stray byte is one character. */
    public static String prefix(String text, long characters) {
        if (characters >= text.length() || characters >= characters(text)) return text;
        return text.substring(0, text.offsetByCodePoints(0, (int) characters));
    }

    public static int characters(String text) {
        return text.codePointCount(0, text.length());
    }

    /** Returns whether the character has Unicode's property White_Space. */
    public static boolean isSpace(int point) {
        return (point >= '\t' && point <= '\r') || point == 0x85 || Character.isSpaceChar(point);
    }
}
