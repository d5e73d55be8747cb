package io.lynse.events.extract;

import io.lynse.events.model.ByteWords;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;

/** Finds {@code key=value} pairs in a line, from left to right. */
final class KeyValueScanner {
    private static final String WHITESPACE = " \t\n\r\f\013";
    private static final String LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
    private static final boolean[] KEY_START = setOf(LETTERS + "_@");
    private static final boolean[] KEY_PART = setOf(LETTERS + "0123456789_.-");
    private static final boolean[] BEFORE_KEY = setOf(WHITESPACE + ",;|'([{");
    private static final boolean[] AFTER_VALUE = setOf(WHITESPACE + ",;|'\")]}");
    private static final byte[] BYTE_ORDER_MARK = {(byte) 0xEF, (byte) 0xBB, (byte) 0xBF};

    private KeyValueScanner() {}

    static void scan(byte[] line, int start, int end, LogEvent event) {
        int consumed = start;
        for (int equals = nextEquals(line, start, end);
                equals < end;
                equals = nextEquals(line, equals + 1, end)) {
            int key = keyStart(line, consumed, equals);
            if (!KEY_START[line[key] & 0xFF] || !mayPrecedeKey(line, start, key)) continue;
            int value = equals + 1;
            boolean quoted = value < end && line[value] == '"';
            if (quoted) value++;
            int valueEnd = quoted ? closingQuote(line, value, end) : unquotedEnd(line, value, end);
            if (quoted ? valueEnd >= end : valueEnd == value) continue;
            if (equals - key <= FieldExtractor.NAME_BYTES_MAX) {
                String name = FieldNameCache.get(line, key, equals - key);
                if (quoted) {
                    putQuoted(event, name, line, value, valueEnd);
                } else {
                    FieldExtractor.put(
                            event, name, FieldType.STRING, line, value, valueEnd - value);
                }
            }
            consumed = valueEnd;
            equals = valueEnd;
        }
    }

    /** Is like {@link #scan}, but skips each quoted text that is not the value of a pair. */
    static void scanOutsideQuotes(byte[] line, int start, int end, LogEvent event) {
        int from = start;
        for (int at = start; at < end; at++) {
            if (line[at] != '"') continue;
            int closing = closingQuote(line, at + 1, end);
            if (at == start || line[at - 1] != '=') {
                scan(line, from, at, event);
                from = closing + 1;
            }
            at = closing;
        }
        scan(line, from, end, event);
    }

    /** Returns whether the first word is a pair, as in a line of logfmt. */
    static boolean startsWithPair(byte[] line, int start, int end) {
        int at = start;
        while (at < end && (line[at] == ' ' || line[at] == ']' || line[at] == '@')) at++;
        while (at < end && KEY_PART[line[at] & 0xFF]) at++;
        return at < end && line[at] == '=';
    }

    /** Returns the key whose value starts at the position, or an empty string. */
    static String keyBefore(byte[] line, int start, int value) {
        int equals = value > start && line[value - 1] == '"' ? value - 2 : value - 1;
        if (equals <= start || line[equals] != '=') return "";
        int key = keyStart(line, start, equals);
        return FieldNameCache.get(line, key, equals - key);
    }

    /** Returns the position of the first equals sign, or at least {@code end}. */
    private static int nextEquals(byte[] line, int from, int end) {
        int at = from;
        for (; at <= end - Long.BYTES; at += Long.BYTES) {
            long marks = ByteWords.markEqual(ByteWords.get(line, at), '=');
            if (marks != 0) return at + ByteWords.firstMarked(marks);
        }
        while (at < end && line[at] != '=') at++;
        return at;
    }

    private static int keyStart(byte[] line, int start, int equals) {
        int key = equals;
        while (key > start && KEY_PART[line[key - 1] & 0xFF]) key--;
        return key > start && key < equals && line[key - 1] == '@' ? key - 1 : key;
    }

    /** A message of RFC 5424 can start with a byte order mark. */
    private static boolean mayPrecedeKey(byte[] line, int start, int key) {
        return key == start
                || BEFORE_KEY[line[key - 1] & 0xFF]
                || (key - start >= BYTE_ORDER_MARK.length
                        && ByteWords.equal(
                                line,
                                key - BYTE_ORDER_MARK.length,
                                BYTE_ORDER_MARK,
                                0,
                                BYTE_ORDER_MARK.length));
    }

    private static int unquotedEnd(byte[] line, int from, int end) {
        int i = from;
        while (i < end && !AFTER_VALUE[line[i] & 0xFF]) i++;
        return i;
    }

    /** Returns the position of the closing quote, or at least {@code end} if there is none. */
    static int closingQuote(byte[] line, int from, int end) {
        int i = from;
        while (i < end && line[i] != '"') i += line[i] == '\\' ? 2 : 1;
        return i;
    }

    private static void putQuoted(LogEvent event, String name, byte[] line, int from, int to) {
        int firstEscape = from;
        while (firstEscape < to && !isEscape(line, firstEscape)) firstEscape++;
        if (firstEscape == to) {
            FieldExtractor.put(event, name, FieldType.STRING, line, from, to - from);
            return;
        }
        byte[] decoded = new byte[to - from];
        int size = 0;
        for (int i = from; i < to; i++) {
            if (isEscape(line, i)) i++;
            decoded[size++] = line[i];
        }
        FieldExtractor.put(event, name, FieldType.STRING, decoded, 0, size);
    }

    private static boolean isEscape(byte[] line, int at) {
        return line[at] == '\\' && (line[at + 1] == '"' || line[at + 1] == '\\');
    }

    private static boolean[] setOf(String characters) {
        var set = new boolean[256];
        characters.chars().forEach(character -> set[character] = true);
        return set;
    }
}
