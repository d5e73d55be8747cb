package io.lynse.engine.filter.evaluation;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;

import io.lynse.model.filter.RegexSyntax;

import org.jspecify.annotations.Nullable;

import java.util.regex.Matcher;

/**
 * Compiles client-supplied regular expressions with size limits. RE2/J matches in linear time, but
 * it expands every counted repetition, so nested repetitions can exhaust memory.
 */
public final class Patterns {

    public static final int CHARS_MAX = 1_000;
    public static final String TOO_LONG = "a pattern can have at most " + CHARS_MAX + " characters";

    private static final long EXPANDED_SIZE_MAX = 500_000;

    private Patterns() {}

    /**
     * @throws PatternSyntaxException if the pattern is invalid, would use too much memory, or would
     *     hang RE2/J
     */
    public static Pattern compile(String pattern) {
        if (pattern.length() > CHARS_MAX) throw new PatternSyntaxException(TOO_LONG);
        long expandedSize = pattern.length();
        for (Matcher element = RegexSyntax.elements(pattern); element.find(); ) {
            // Assume the worst case, in which all repetitions are nested.
            expandedSize *= Math.max(count(element.group("min")), count(element.group("max")));
            if (expandedSize > EXPANDED_SIZE_MAX) {
                throw new PatternSyntaxException("the pattern's repetition counts are too large");
            }
        }
        if (RegexSyntax.foldsForever(pattern)) {
            throw new PatternSyntaxException(RegexSyntax.FOLDS_FOREVER);
        }
        return Pattern.compile(pattern);
    }

    /** Parses a repetition count. RE2 itself rejects counts above 1,000. */
    private static int count(@Nullable String digits) {
        return digits == null ? 1 : Math.clamp(Integer.parseInt(digits), 1, 1_000);
    }
}
