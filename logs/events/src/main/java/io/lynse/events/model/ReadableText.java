package io.lynse.events.model;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Finds and removes the ANSI escape sequences (ECMA-48) that a terminal does not display: colours
 * and other control sequences, control strings such as hyperlinks, and character set selections.
 *
 * <p>rsyslog writes the ESC character as {@code #033}. That spelling counts only in a complete
 * control sequence or in {@code #033(B}, so text such as {@code order #0331} is kept.
 */
public final class ReadableText {
    private static final byte ESC = 0x1B;
    private static final byte BEL = 0x07;
    private static final byte[] RSYSLOG_ESC = {'#', '0', '3', '3'};

    private ReadableText() {}

    /** Returns whether the UTF-8 text has an escape sequence. */
    public static boolean hasAnsi(byte[] bytes, int offset, int length) {
        return indexOfAnsi(bytes, offset, offset + length) >= 0;
    }

    /** Returns the start of the first escape sequence before {@code to}, or -1. */
    public static int indexOfAnsi(byte[] bytes, int from, int to) {
        int at = from;
        while (at < to) {
            if (at <= bytes.length - Long.BYTES) {
                long word = ByteWords.get(bytes, at);
                long marks = ByteWords.markEqual(word, ESC) | ByteWords.markEqual(word, '#');
                if (marks == 0) {
                    at += Long.BYTES;
                    continue;
                }
                at += ByteWords.firstMarked(marks);
            }
            if (at < to && ansiEnd(bytes, at, to) > at) return at;
            at++;
        }
        return -1;
    }

    /**
     * Returns the end of the escape sequence that starts at {@code at}, or {@code at} if none
     * starts there. A sequence that is cut off ends before the first byte that cannot belong to it.
     */
    public static int ansiEnd(byte[] bytes, int at, int to) {
        if (bytes[at] == '#') return rsyslogSequenceEnd(bytes, at, to);
        if (bytes[at] != ESC) return at;
        if (at + 1 == to) return to;
        return switch (bytes[at + 1]) {
            case '[' -> skipOne(bytes, skipAll(bytes, at + 2, to, ' ', '?'), to, '@', '~');
            case ']', 'P', 'X', '^', '_' -> controlStringEnd(bytes, at + 2, to);
            default -> skipOne(bytes, skipAll(bytes, at + 1, to, ' ', '/'), to, '0', '~');
        };
    }

    private static int rsyslogSequenceEnd(byte[] bytes, int at, int to) {
        int kind = at + RSYSLOG_ESC.length;
        if (kind + 1 >= to || !ByteWords.equal(bytes, at, RSYSLOG_ESC, 0, RSYSLOG_ESC.length))
            return at;
        if (bytes[kind] == '(') return bytes[kind + 1] == 'B' ? kind + 2 : at;
        if (bytes[kind] != '[') return at;
        int last = skipAll(bytes, kind + 1, to, '0', '?');
        return skipOne(bytes, last, to, '@', '~') > last ? last + 1 : at;
    }

    /** The text of a control string that has no terminator is kept. */
    private static int controlStringEnd(byte[] bytes, int from, int to) {
        for (int at = from; at < to; at++) {
            if (bytes[at] == BEL) return at + 1;
            if (bytes[at] == ESC) return at + 1 < to && bytes[at + 1] == '\\' ? at + 2 : from;
        }
        return from;
    }

    private static int skipAll(byte[] bytes, int from, int to, char lowest, char highest) {
        int at = from;
        while (at < to && bytes[at] >= lowest && bytes[at] <= highest) at++;
        return at;
    }

    private static int skipOne(byte[] bytes, int at, int to, char lowest, char highest) {
        return skipAll(bytes, at, Math.min(to, at + 1), lowest, highest);
    }

    /** Returns a copy of the UTF-8 text without its escape sequences. */
    public static byte[] withoutAnsi(byte[] bytes, int offset, int length) {
        var kept = new byte[length];
        int size = 0;
        int end = offset + length;
        for (int at = offset; at < end; ) {
            int sequence = indexOfAnsi(bytes, at, end);
            int textEnd = sequence < 0 ? end : sequence;
            System.arraycopy(bytes, at, kept, size, textEnd - at);
            size += textEnd - at;
            at = sequence < 0 ? end : ansiEnd(bytes, sequence, end);
        }
        return size == length ? kept : Arrays.copyOf(kept, size);
    }

    /** Returns the text without its escape sequences. */
    public static String withoutAnsi(String text) {
        if (text.indexOf(ESC) < 0 && !text.contains("#033")) return text;
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return new String(withoutAnsi(bytes, 0, bytes.length), StandardCharsets.UTF_8);
    }
}
