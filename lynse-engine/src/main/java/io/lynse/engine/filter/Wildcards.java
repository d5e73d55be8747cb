package io.lynse.engine.filter;

import java.util.Arrays;

/** A {@code LIKE} pattern. {@code %} matches any sequence of characters, {@code _} matches one character, and a backslash escapes the next character. The worst-case matching time is the text length times the pattern length. */
final class Wildcards {

    private static final int ANY_RUN = -1;
    private static final int ANY_ONE = -2;

    private final int[] signs; // Each token is a wildcard constant or a code point.

    Wildcards(String pattern) {
        int[] characters = pattern.codePoints().toArray();
        var read = new int[characters.length];
        int count = 0;
        for (int i = 0; i < characters.length; i++) {
            read[count++] = switch (characters[i]) {
                case '%' -> ANY_RUN;
                case '_' -> ANY_ONE;
                case '\\' -> characters[Math.min(++i, characters.length - 1)];
                default -> characters[i];
            };
        }
        signs = Arrays.copyOf(read, count);
    }

    boolean match(String text, Effort effort) {
        int sign = 0;
        int at = 0;
        int run = -1; // Index of the most recent % token.
        int runEnd = 0;
        while (at < text.length()) {
            effort.spend(1);
            int character = text.codePointAt(at);
            if (sign < signs.length && signs[sign] == ANY_RUN) {
                run = sign++;
                runEnd = at;
            } else if (sign < signs.length && (signs[sign] == ANY_ONE || signs[sign] == character)) {
                sign++;
                at += Character.charCount(character);
            } else if (run >= 0) { // Backtrack: let the last % consume one more character.
                sign = run + 1;
                runEnd += Character.charCount(text.codePointAt(runEnd));
                at = runEnd;
            } else {
                return false;
            }
        }
        while (sign < signs.length && signs[sign] == ANY_RUN) sign++;
        return sign == signs.length;
    }
}
