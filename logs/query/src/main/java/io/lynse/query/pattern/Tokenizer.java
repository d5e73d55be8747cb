package io.lynse.query.pattern;

import static io.lynse.query.pattern.Words.WILDCARD;

import java.util.ArrayList;
import java.util.List;

/**
 * Splits text at white space and {@code |}, and replaces the values in each token with wildcards. A
 * value is a word with a digit, a long hexadecimal or very long word, an e-mail address, a host
 * name, the name of a month or weekday next to a number, or the unit after a number.
 */
final class Tokenizer {
    static final int CHARS_MAX = 2048;
    static final int TOKENS_MAX = 80;

    /** The last token of a text that exceeds a limit. */
    static final String ELLIPSIS = "…";

    private static final int HEX_CHARS_MIN = 8;
    private static final int WORD_CHARS_MAX = 120;

    private Tokenizer() {}

    static List<String> tokens(String text) {
        List<String> tokens = new ArrayList<>();
        int end = Math.min(text.length(), CHARS_MAX);
        if (end < text.length() && Character.isLowSurrogate(text.charAt(end))) end--;
        var token = new StringBuilder();
        int at = 0;
        while (at < end && tokens.size() < TOKENS_MAX) {
            if (isSeparator(text.charAt(at))) {
                at++;
                continue;
            }
            int from = at;
            while (at < end && !isSeparator(text.charAt(at))) at++;
            // The limit splits this token at an arbitrary place.
            if (at == end && end < text.length() && !tokens.isEmpty()) break;
            token.setLength(0);
            mask(text, from, at, token);
            tokens.add(token.toString());
        }
        maskDatesAndUnits(tokens);
        if (at < text.length()) tokens.add(ELLIPSIS);
        return tokens;
    }

    private static boolean isSeparator(char character) {
        return character <= ' ' || character == '|';
    }

    private static void mask(String text, int from, int to, StringBuilder out) {
        int valueEnd = Integer.MIN_VALUE;
        for (int at = from; at < to; ) {
            int start = at;
            while (at < to && isWordPart(text.charAt(at))) at++;
            int runEnd = at;
            // A period ends a sentence more often than a value.
            while (at > start + 1 && text.charAt(at - 1) == '.') at--;
            if (at == start) {
                out.append(text.charAt(at++));
            } else if (isValue(text, start, at)
                    || (start == valueEnd + 1
                            && Words.isMonthOrWeekday(text.substring(start, at)))) {
                // Values such as 10:15:00 and 10.0.0.1:80 become one wildcard.
                if (start == valueEnd + 1 && ":/,".indexOf(text.charAt(valueEnd)) >= 0)
                    out.setLength(out.length() - 1);
                else out.append(WILDCARD);
                valueEnd = at;
            } else {
                at = runEnd;
                out.append(text, start, at);
            }
        }
    }

    /** Scripts without spaces are not words, or one digit would hide a whole sentence. */
    private static boolean isWordPart(char character) {
        if (character >= 0x80) return character < 0x0E00 && Character.isLetterOrDigit(character);
        return Character.isLetterOrDigit(character) || "._-+@%".indexOf(character) >= 0;
    }

    private static boolean isValue(String text, int from, int to) {
        boolean hexadecimal = to - from >= HEX_CHARS_MIN;
        boolean dotted = false;
        for (int i = from; i < to; i++) {
            char character = text.charAt(i);
            if (Character.isDigit(character) || (character == '@' && i > from)) return true;
            dotted |= character == '.';
            hexadecimal &= Character.digit(character, 16) >= 0;
        }
        if (hexadecimal || to - from > WORD_CHARS_MAX) return true;
        boolean hasPort =
                to + 1 < text.length()
                        && text.charAt(to) == ':'
                        && Character.isDigit(text.charAt(to + 1));
        return dotted && (hasPort || Words.isHostName(text.substring(from, to)));
    }

    private static void maskDatesAndUnits(List<String> tokens) {
        for (int i = tokens.size() - 1; i >= 0; i--) {
            String token = tokens.get(i);
            if (token.length() > 6) continue;
            String word = Words.core(token);
            boolean afterValue = i > 0 && tokens.get(i - 1).endsWith(WILDCARD);
            boolean beforeValue = i + 1 < tokens.size() && tokens.get(i + 1).startsWith(WILDCARD);
            if ((beforeValue && Words.isMonthOrWeekday(word))
                    || (afterValue && token.startsWith(word) && Words.isUnit(word)))
                tokens.set(i, token.replace(word, WILDCARD));
        }
    }
}
