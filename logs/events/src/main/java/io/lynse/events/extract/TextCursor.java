package io.lynse.events.extract;

import java.util.List;

/**
 * A position in ASCII text, for reading formats without exceptions. A method that misses its
 * expected input sets {@link #mismatch}, which the caller checks once. Not thread-safe.
 */
final class TextCursor {
    private static final int SHORT_NAME_LETTERS = 3;

    byte[] text = new byte[0];
    int position;
    int end;
    boolean mismatch;

    void begin(byte[] bytes, int from, int to) {
        text = bytes;
        end = to;
        backTo(from);
    }

    /** Abandons an attempt to read an optional part. */
    void backTo(int earlier) {
        position = earlier;
        mismatch = false;
    }

    /** Returns the byte at the given distance from the position, or 0 beyond the end. */
    byte peek(int distance) {
        return position + distance < end ? text[position + distance] : 0;
    }

    boolean skip(char wanted) {
        if (position == end || text[position] != wanted) return false;
        position++;
        return true;
    }

    /** Skips the bytes that the characters from U+0001 to U+00FF stand for. */
    boolean skip(String wanted) {
        for (int i = 0; i < wanted.length(); i++) {
            if (peek(i) != (byte) wanted.charAt(i)) return false;
        }
        position += wanted.length();
        return true;
    }

    void expect(char wanted) {
        mismatch |= !skip(wanted);
    }

    /** Skips the one or two spaces before a number that may be padded with a space. */
    void expectPadding() {
        expect(' ');
        skip(' ');
    }

    /** Reads a whole run of digits. */
    int number(int digitsMin, int digitsMax) {
        if (mismatch) return 0;
        int from = position;
        int value = 0;
        while (position < end && isDigit(text[position]) && position - from <= digitsMax)
            value = value * 10 + (text[position++] - '0');
        mismatch = position - from < digitsMin || position - from > digitsMax;
        return value;
    }

    int numberAfter(char separator, int digitsMin, int digitsMax) {
        expect(separator);
        return number(digitsMin, digitsMax);
    }

    int digitsAhead() {
        int i = position;
        while (i < end && isDigit(text[i])) i++;
        return i - position;
    }

    int lettersAhead() {
        int i = position;
        while (i < end && isLetter(text[i])) i++;
        return i - position;
    }

    /**
     * Reads a word that starts with a capital, and is one of the lower-case names or at least its
     * first three letters.
     *
     * @return the position of the name in the list from 1, or 0 if there is no such word
     */
    int name(List<String> names) {
        byte first = peek(0);
        if (!isUpperCase(first)) return 0;
        for (int i = 0; i < names.size(); i++) {
            String name = names.get(i);
            int length = 0;
            while (length < name.length() && (peek(length) | 0x20) == name.charAt(length)) length++;
            if (length >= SHORT_NAME_LETTERS && !isLetter(peek(length))) {
                position += length;
                return i + 1;
            }
        }
        return 0;
    }

    /** Returns false inside a longer token, such as {@code CET_1}, {@code pm-2} or {@code 08.5}. */
    boolean atTokenEnd() {
        byte next = peek(0);
        return switch (next) {
            case '_', '=', '%' -> false;
            case '-', '.', '/' -> !isAlphanumeric(peek(1));
            default -> !isAlphanumeric(next);
        };
    }

    static boolean isDigit(byte character) {
        return character >= '0' && character <= '9';
    }

    static boolean isUpperCase(byte character) {
        return character >= 'A' && character <= 'Z';
    }

    static boolean isLetter(byte character) {
        return (character | 0x20) >= 'a' && (character | 0x20) <= 'z';
    }

    static boolean isAlphanumeric(byte character) {
        return isDigit(character) || isLetter(character);
    }
}
