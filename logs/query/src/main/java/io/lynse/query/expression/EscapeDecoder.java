package io.lynse.query.expression;

import io.lynse.events.model.ReadableText;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.function.Predicate;

/**
 * Converts stored text to the text that a person reads: ANSI sequences are removed, and backslash
 * escapes are decoded.
 *
 * <p>A backslash is certainly an escape only in a string of a JSON object. Elsewhere it is
 * ambiguous: {@code msg="a\nb"} has a line break, but {@code path="C:\new"} has none. Such text has
 * two readings, and a search matches if it matches either. The strict reading decodes only the
 * strings of JSON objects, wherever an object starts. The lenient reading decodes every quoted
 * string, and outside of quotes the escapes that are not usual in a path. It also decodes the
 * {@code \xHH} that web servers and Go write.
 *
 * <p>The content of a decoded string is read again, because it can be JSON itself. The number of
 * levels is limited, and each level takes linear time.
 *
 * <p>The id indexes of remote blocks are derived from the readings. A change that decodes further
 * letters or digits needs a new tag for that index.
 */
public final class EscapeDecoder {
    private static final int LEVELS_MAX = 4;
    private static final String SHORT_ESCAPES = "\"/\\bfnrt";
    private static final String SHORT_ESCAPE_VALUES = "\"/\\\b\f\n\r\t";
    private static final int UNICODE_ESCAPE_BYTES = 6;

    private final byte[] text;
    private final boolean lenient;

    /** Decoding never makes text longer. */
    private final byte[] out;

    private int size;

    private EscapeDecoder(byte[] text, boolean lenient) {
        this.text = text;
        this.lenient = lenient;
        out = new byte[text.length];
    }

    /** Returns false only if the text reads as it is stored. */
    static boolean mayHaveEscapes(String text) {
        return text.indexOf('\\') >= 0 || text.indexOf('\033') >= 0 || text.contains("#033");
    }

    /** Returns whether a reading of the text passes the test. */
    public static boolean anyReading(String text, Predicate<String> test) {
        if (!mayHaveEscapes(text)) return test.test(text);
        byte[] stored = text.getBytes(StandardCharsets.UTF_8);
        byte[] strict = read(stored, false, 0);
        if (test.test(new String(strict, StandardCharsets.UTF_8))) return true;
        if (!hasBackslash(strict)) return false;
        // An escape outside of quotes can stand for the ESC of a sequence.
        byte[] lenient = withoutAnsi(read(stored, true, 0));
        return test.test(new String(lenient, StandardCharsets.UTF_8));
    }

    private static byte[] read(byte[] stored, boolean lenient, int level) {
        byte[] text = withoutAnsi(stored);
        if (level == LEVELS_MAX || !hasBackslash(text)) return text;
        var decoder = new EscapeDecoder(text, lenient);
        decoder.decodeText(level);
        return Arrays.copyOf(decoder.out, decoder.size);
    }

    private static byte[] withoutAnsi(byte[] text) {
        return ReadableText.hasAnsi(text, 0, text.length)
                ? ReadableText.withoutAnsi(text, 0, text.length)
                : text;
    }

    private static boolean hasBackslash(byte[] text) {
        for (byte each : text) if (each == '\\') return true;
        return false;
    }

    private void decodeText(int level) {
        int jsonDepth = 0;
        for (int at = 0; at < text.length; ) {
            byte next = text[at];
            if (next == '\\' && lenient && at + 1 < text.length && isUnambiguous(text[at + 1])) {
                at = appendEscape(at, text.length);
                continue;
            }
            out[size++] = next;
            at++;
            if (next == '"' && (lenient || jsonDepth > 0)) {
                int end = closingQuote(at);
                appendString(at, end, level);
                if (end < text.length) out[size++] = '"';
                at = end + 1;
            } else if (next == '{' && (jsonDepth > 0 || startsMember(at))) {
                jsonDepth++;
            } else if (next == '}' && jsonDepth > 0) {
                jsonDepth--;
            }
        }
    }

    private static boolean isUnambiguous(byte escaped) {
        return escaped == '"' || escaped == '/' || escaped == 'u' || escaped == 'x';
    }

    private boolean startsMember(int from) {
        int quote = skipWhitespace(from);
        if (quote == text.length || text[quote] != '"') return false;
        int colon = skipWhitespace(closingQuote(quote + 1) + 1);
        return colon < text.length && text[colon] == ':';
    }

    private int skipWhitespace(int from) {
        int at = from;
        while (at < text.length && text[at] >= 0 && text[at] <= ' ') at++;
        return at;
    }

    /** Returns the end of the text for a string that is cut off. */
    private int closingQuote(int from) {
        int at = from;
        while (at < text.length && text[at] != '"') at += text[at] == '\\' ? 2 : 1;
        return Math.min(at, text.length);
    }

    private void appendString(int from, int to, int level) {
        int start = size;
        boolean escaped = false;
        for (int at = from; at < to; ) {
            if (text[at] != '\\') {
                out[size++] = text[at++];
                continue;
            }
            int end = appendEscape(at, to);
            boolean cutOff = to == text.length && to - at < UNICODE_ESCAPE_BYTES;
            if (end == at + 1 && !lenient && !cutOff) {
                // The writer of this string did not escape its backslashes.
                System.arraycopy(text, from, out, start, to - from);
                size = start + to - from;
                return;
            }
            escaped = true;
            at = end;
        }
        if (!escaped) return;
        byte[] content = read(Arrays.copyOfRange(out, start, size), lenient, level + 1);
        System.arraycopy(content, 0, out, start, content.length);
        size = start + content.length;
    }

    /** Appends the value of an escape and returns its end. Of an invalid one, takes one byte. */
    private int appendEscape(int at, int to) {
        int kind = at + 1 < to ? text[at + 1] : 0;
        int index = SHORT_ESCAPES.indexOf(kind);
        if (index >= 0) {
            out[size++] = (byte) SHORT_ESCAPE_VALUES.charAt(index);
            return at + 2;
        }
        int unit = unicodeEscape(at, to);
        if (unit >= 0) return appendUnicode((char) unit, at + UNICODE_ESCAPE_BYTES, to);
        int value = lenient && kind == 'x' ? hex(at + 2, 2, to) : -1;
        out[size++] = (byte) (value < 0 ? '\\' : value);
        return at + (value < 0 ? 1 : 4);
    }

    private int appendUnicode(char unit, int end, int to) {
        int low = Character.isHighSurrogate(unit) ? unicodeEscape(end, to) : -1;
        boolean pair = low >= 0 && Character.isLowSurrogate((char) low);
        int codePoint = unit;
        if (Character.isSurrogate(unit))
            codePoint = pair ? Character.toCodePoint(unit, (char) low) : 0xFFFD;
        for (byte each : Character.toString(codePoint).getBytes(StandardCharsets.UTF_8))
            out[size++] = each;
        return pair ? end + UNICODE_ESCAPE_BYTES : end;
    }

    /** Returns the UTF-16 unit of the escape at this position, or -1. */
    private int unicodeEscape(int at, int to) {
        return at + 1 < to && text[at] == '\\' && text[at + 1] == 'u' ? hex(at + 2, 4, to) : -1;
    }

    private int hex(int from, int digits, int to) {
        int value = 0;
        for (int at = from; at < from + digits; at++) {
            if (at >= to || !HexFormat.isHexDigit(text[at] & 0xFF)) return -1;
            value = 16 * value + HexFormat.fromHexDigit(text[at]);
        }
        return value;
    }
}
