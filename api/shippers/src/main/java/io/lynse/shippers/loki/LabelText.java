package io.lynse.shippers.loki;

import io.lynse.ingest.TextSlice;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Parses labels in Prometheus notation, such as {@code {job="shop", path="C:\\logs"}}. */
final class LabelText {
    private static final String ESCAPES = "abfnrtv\\\"'";
    private static final String ESCAPED = "\007\b\f\n\r\t\013\\\"'";

    private final byte[] text;
    private final int start;
    private final int end;
    private int position;

    private LabelText(TextSlice slice) {
        text = slice.bytes();
        start = slice.offset();
        end = start + slice.length();
        position = start;
    }

    /** Returns the labels, or throws {@link InvalidPushException}. */
    static LabelSet parse(TextSlice text) {
        return new LabelText(text).labels();
    }

    private LabelSet labels() {
        var labels = new LabelSet();
        if (peek() < 0) return labels;
        expect('{');
        while (peek() != '}') {
            String name = (atQuote() ? quoted() : bareName()).text();
            expect('=');
            labels.put(name, quoted());
            if (peek() != '}') expect(',');
        }
        position++;
        if (peek() >= 0) throw expected("the end");
        return labels;
    }

    private TextSlice bareName() {
        int from = position;
        while (position < end && "=!,\"{}".indexOf(text[position]) < 0) position++;
        return new TextSlice(text, from, position - from).trim();
    }

    private boolean atQuote() {
        return "\"'`".indexOf(peek()) >= 0;
    }

    /** Reads a string in double or single quotes, or in backticks, which have no escapes. */
    private TextSlice quoted() {
        char quote = atQuote() ? (char) peek() : '"';
        expect(quote);
        var value = new ByteArrayOutputStream();
        while (position < end && text[position] != quote) {
            byte next = text[position++];
            // Some libraries do not escape values, so a backslash that starts no escape is text.
            if (next != '\\' || quote == '`' || position == end || !readEscape(value))
                value.write(next);
        }
        expect(quote);
        return new TextSlice(value.toByteArray(), 0, value.size()).repair();
    }

    /** Reads an escape that Go's {@code strconv.Quote} writes, or returns false. */
    private boolean readEscape(ByteArrayOutputStream value) {
        byte kind = text[position];
        int simple = ESCAPES.indexOf(kind);
        if (simple >= 0) {
            value.write(ESCAPED.charAt(simple));
            position++;
            return true;
        }
        int digits =
                switch (kind) {
                    case 'x' -> 2;
                    case 'u' -> 4;
                    case 'U' -> 8;
                    default -> 0;
                };
        if (digits == 0 || position + digits >= end) return false;
        String hex = new TextSlice(text, position + 1, digits).text();
        if (!hex.chars().allMatch(HexFormat::isHexDigit)) return false;
        int code = HexFormat.fromHexDigits(hex);
        if (!Character.isValidCodePoint(code) || Character.getType(code) == Character.SURROGATE)
            return false;
        if (kind == 'x') {
            value.write(code);
        } else {
            value.writeBytes(Character.toString(code).getBytes(StandardCharsets.UTF_8));
        }
        position += 1 + digits;
        return true;
    }

    /** Skips whitespace. Returns the next byte, or -1 at the end. */
    private int peek() {
        while (position < end && " \n\r\t".indexOf(text[position]) >= 0) position++;
        return position < end ? text[position] & 0xFF : -1;
    }

    private void expect(char token) {
        if (peek() != token) throw expected("'" + token + "'");
        position++;
    }

    private InvalidPushException expected(String what) {
        return new InvalidPushException(
                "expected "
                        + what
                        + " at byte "
                        + (position - start)
                        + " of {name=\"value\", ...}");
    }
}
