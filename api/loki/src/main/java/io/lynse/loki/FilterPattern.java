package io.lynse.loki;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts a native pattern for LogQL's {@code |>} filter. That filter matches a whole line, but a
 * native pattern omits spacing and the JSON around a message. The pattern's words are therefore
 * located in an example line, and the text between them becomes {@code <_>}.
 */
final class FilterPattern {
    private static final String WILDCARD = "<_>";
    private static final Pattern WORD = Pattern.compile("[\\p{L}_]+");

    /** The text that may stay between two words. Angle brackets could form a capture. */
    private static final Pattern PUNCTUATION = Pattern.compile("[\\p{Punct} &&[^<>]]*");

    private FilterPattern() {}

    static String of(String nativePattern, String example) {
        var pattern = new StringBuilder();
        int nativeEnd = 0;
        int exampleEnd = 0;
        for (Matcher word = WORD.matcher(nativePattern); word.find(); ) {
            int start = findWord(example, word.group(), exampleEnd);
            if (start < 0) continue;
            pattern.append(
                            gap(
                                    nativePattern.substring(nativeEnd, word.start()),
                                    example.substring(exampleEnd, start)))
                    .append(word.group());
            nativeEnd = word.end();
            exampleEnd = start + word.group().length();
        }
        return pattern + gap(nativePattern.substring(nativeEnd), example.substring(exampleEnd));
    }

    private static int findWord(String text, String wanted, int from) {
        for (Matcher word = WORD.matcher(text).region(from, text.length()); word.find(); ) {
            if (word.group().equals(wanted)) return word.start();
        }
        return -1;
    }

    /**
     * Keeps the punctuation with which both gaps start and end. A wildcard needs at least one
     * character.
     */
    private static String gap(String inPattern, String inExample) {
        if (inExample.isEmpty()
                || (inPattern.equals(inExample) && PUNCTUATION.matcher(inExample).matches()))
            return inExample;
        if (inExample.length() < 3 || inPattern.length() < 3) return WILDCARD;
        return shared(inPattern.substring(0, 1), inExample.substring(0, 1))
                + WILDCARD
                + shared(
                        inPattern.substring(inPattern.length() - 1),
                        inExample.substring(inExample.length() - 1));
    }

    private static String shared(String first, String second) {
        return first.equals(second) && PUNCTUATION.matcher(first).matches() ? first : "";
    }
}
