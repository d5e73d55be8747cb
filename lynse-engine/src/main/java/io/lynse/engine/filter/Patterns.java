package io.lynse.engine.filter;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;

import java.util.regex.MatchResult;

/**
 * Compiles client-supplied regular expressions with size limits. RE2/J matches in linear time, but
 * it expands every counted repetition, so nested repetitions can exhaust memory.
 */
final class Patterns {

    static final int CHARS_MAX = 1_000;
    static final String TOO_LONG = "a pattern can have at most " + CHARS_MAX + " characters";

    private static final long EXPANDED_SIZE_MAX = 500_000;

    private static final java.util.regex.Pattern REPETITIONS =
            java.util.regex.Pattern.compile("\\{(\\d*),?(\\d*)\\}");

    private Patterns() {}

    /**
     * @throws PatternSyntaxException if the pattern is invalid or would use too much memory
     */
    static Pattern compile(String pattern) {
        if (pattern.length() > CHARS_MAX) throw new PatternSyntaxException(TOO_LONG);
        long expandedSize = pattern.length();
        for (MatchResult counts : REPETITIONS.matcher(pattern).results().toList()) {
            // Assume the worst case, in which all repetitions are nested.
            expandedSize *= Math.max(count(counts.group(1)), count(counts.group(2)));
            if (expandedSize > EXPANDED_SIZE_MAX) {
                throw new PatternSyntaxException("the pattern's repetition counts are too large");
            }
        }
        return Pattern.compile(pattern);
    }

    /** Parses a repetition count. RE2 itself rejects counts above 1,000. */
    private static int count(String digits) {
        return digits.isEmpty()
                ? 1
                : digits.length() > 4 ? 1_000 : Math.clamp(Integer.parseInt(digits), 1, 1_000);
    }
}
