package io.lynse.engine.filter.evaluation;

import java.util.Arrays;

/**
 * A {@code LIKE} pattern. {@code %} matches any sequence of characters, {@code _} matches one
 * character, and a backslash escapes the next character. The worst-case matching time is the text
 * length times the pattern length.
 */
public final class LikePattern {

    private static final int ANY_RUN = -1;
    private static final int ANY_ONE = -2;

    private final int[] tokens; // Each token is a wildcard constant or a code point.

    public LikePattern(String pattern) {
        int[] characters = pattern.codePoints().toArray();
        var parsed = new int[characters.length];
        int count = 0;
        for (int i = 0; i < characters.length; i++) {
            parsed[count++] =
                    switch (characters[i]) {
                        case '%' -> ANY_RUN;
                        case '_' -> ANY_ONE;
                        case '\\' -> characters[Math.min(++i, characters.length - 1)];
                        default -> characters[i];
                    };
        }
        tokens = Arrays.copyOf(parsed, count);
    }

    public boolean matchesEveryText() {
        return prefixLength() == 0 && matchesEverySuffix();
    }

    /** Returns the characters before the first wildcard. */
    public String prefix() {
        return new String(tokens, 0, prefixLength());
    }

    /** Returns whether every text that starts with the {@link #prefix} matches. */
    public boolean matchesEverySuffix() {
        int from = prefixLength();
        return from < tokens.length
                && Arrays.stream(tokens, from, tokens.length).allMatch(token -> token == ANY_RUN);
    }

    private int prefixLength() {
        int length = 0;
        while (length < tokens.length && tokens[length] >= 0) length++;
        return length;
    }

    boolean match(String text, DeadlineChecker deadlineChecker) {
        int token = 0;
        int offset = 0;
        int run = -1; // Index of the most recent % token.
        int runEnd = 0;
        while (offset < text.length()) {
            deadlineChecker.spend(1);
            int character = text.codePointAt(offset);
            if (token < tokens.length && tokens[token] == ANY_RUN) {
                run = token++;
                runEnd = offset;
            } else if (token < tokens.length
                    && (tokens[token] == ANY_ONE || tokens[token] == character)) {
                token++;
                offset += Character.charCount(character);
            } else if (run >= 0) { // Backtrack: let the last % consume one more character.
                token = run + 1;
                runEnd += Character.charCount(text.codePointAt(runEnd));
                offset = runEnd;
            } else {
                return false;
            }
        }
        while (token < tokens.length && tokens[token] == ANY_RUN) token++;
        return token == tokens.length;
    }
}
