package io.lynse.engine.text;

import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.BytesRefBuilder;

import java.util.function.Consumer;

/**
 * Splits text into maximal runs of Unicode alphabetic and numeric characters, in lower case. It
 * does no stemming or normalization, and has no stop words. Not thread-safe.
 */
final class Tokenizer {
    private static final int ASCII_END = 0x80;
    private static final int CAPITAL_I_WITH_DOT = 0x130;
    private static final int COMBINING_DOT = 0x307;
    private static final int CAPITAL_SIGMA = 0x3A3;
    private static final int FINAL_SIGMA = 0x3C2;

    private final BytesRefBuilder token = new BytesRefBuilder();
    private final StringBuilder lowered = new StringBuilder();

    /** Passes each token to the consumer as UTF-8. The bytes are valid only during the call. */
    void split(String text, Consumer<BytesRef> consumer) {
        int start = 0;
        for (int at = 0; at < text.length(); ) {
            int codePoint = text.codePointAt(at);
            int next = at + Character.charCount(codePoint);
            if (!isAlphanumeric(codePoint)) {
                if (start < at) consumer.accept(lowerCase(text, start, at));
                start = next;
            }
            at = next;
        }
        if (start < text.length()) consumer.accept(lowerCase(text, start, text.length()));
    }

    private static boolean isAlphanumeric(int codePoint) {
        return Character.isAlphabetic(codePoint)
                || Character.isDigit(codePoint)
                || Character.getType(codePoint) == Character.OTHER_NUMBER;
    }

    private BytesRef lowerCase(String text, int start, int end) {
        token.clear();
        for (int at = start; at < end; at++) {
            char character = text.charAt(at);
            if (character >= ASCII_END) return lowerCaseUnicode(text, start, end);
            token.append((byte) Character.toLowerCase(character));
        }
        return token.get();
    }

    /**
     * Applies Unicode's full lower-case mapping. String.toLowerCase is not used, because it takes
     * quadratic time for a token with many of the two special characters.
     */
    private BytesRef lowerCaseUnicode(String text, int start, int end) {
        lowered.setLength(0);
        boolean afterCased = false;
        for (int at = start; at < end; ) {
            int codePoint = text.codePointAt(at);
            at += Character.charCount(codePoint);
            if (codePoint == CAPITAL_SIGMA && afterCased && !startsCased(text, at, end)) {
                lowered.appendCodePoint(FINAL_SIGMA);
            } else {
                lowered.appendCodePoint(Character.toLowerCase(codePoint));
                if (codePoint == CAPITAL_I_WITH_DOT) lowered.appendCodePoint(COMBINING_DOT);
            }
            if (!isCaseIgnorable(codePoint)) afterCased = isCased(codePoint);
        }
        token.copyChars(lowered);
        return token.get();
    }

    private static boolean startsCased(String text, int start, int end) {
        for (int at = start; at < end; ) {
            int codePoint = text.codePointAt(at);
            if (!isCaseIgnorable(codePoint)) return isCased(codePoint);
            at += Character.charCount(codePoint);
        }
        return false;
    }

    private static boolean isCased(int codePoint) {
        return Character.isLowerCase(codePoint)
                || Character.isUpperCase(codePoint)
                || Character.isTitleCase(codePoint);
    }

    private static boolean isCaseIgnorable(int codePoint) {
        int type = Character.getType(codePoint);
        return type == Character.MODIFIER_LETTER || type == Character.NON_SPACING_MARK;
    }
}
