package io.lynse.query.syntax;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;

import org.antlr.v4.runtime.Token;

import java.util.ArrayDeque;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;

/**
 * Validates the regular expressions of a query. RE2/J matches in linear time, but it expands every
 * counted repetition, so the size must be checked before a pattern is compiled.
 */
final class RegexValidator {
    static final int CHARS_MAX = 2_000;
    static final int EXPANDED_SIZE_MAX = 4_000;

    /** One element: quoted text, an escape, a class, a counted repetition, or any character. */
    private static final java.util.regex.Pattern ELEMENT =
            java.util.regex.Pattern.compile(
                    """
                    (?<quoted>\\\\Q.*?(?:\\\\E|\\z))
                    | \\\\[pPx]\\{[^}]*+} | \\\\.
                    | \\[\\^?+]?+(?:\\[:\\^?[a-z]+:]|\\\\.|[^]])*+]
                    | \\{(?<min>\\d{1,9})(?:,(?<max>\\d{1,9})?)?}
                    | (?<flags>\\(\\?[a-zA-Z-]*\\))
                    | .
                    """,
                    java.util.regex.Pattern.COMMENTS | java.util.regex.Pattern.DOTALL);

    private static final java.util.regex.Pattern IGNORE_CASE_FLAG =
            java.util.regex.Pattern.compile("\\(\\?[a-zA-Z]*i");
    private static final java.util.regex.Pattern ESCAPE =
            java.util.regex.Pattern.compile("(?s)\\\\(?:x\\{0*(\\p{XDigit}{1,6})}|(.))");
    private static final java.util.regex.Pattern UNFOLDABLE_LETTER =
            java.util.regex.Pattern.compile("[\\x{1C80}-\\x{1C88}]");
    private static final java.util.regex.Pattern UNFOLDABLE_RANGE =
            java.util.regex.Pattern.compile("[\\x00-\\x{1C88}]-[\\x{1C80}-\\x{10FFFF}]");

    private RegexValidator() {}

    /** Compiles the pattern, or throws a QueryException with the position of the token. */
    static Pattern compile(String regex, Token token) {
        if (regex.length() > CHARS_MAX) {
            throw SyntaxErrors.tooLarge(
                    token,
                    "the regular expression has more than " + CHARS_MAX + " characters",
                    "Split it over several commands.");
        }
        if (expandsTooFar(regex)) {
            throw SyntaxErrors.tooLarge(
                    token,
                    "the regular expression expands to more than "
                            + EXPANDED_SIZE_MAX
                            + " elements",
                    "Use smaller repetition counts, or use + or *.");
        }
        if (foldsForever(regex)) {
            throw SyntaxErrors.invalid(
                    token,
                    "a case-insensitive regular expression cannot include U+1C80 to U+1C88",
                    "Remove the i flag, or exclude these characters from the range.");
        }
        try {
            return Pattern.compile(regex);
        } catch (PatternSyntaxException invalid) {
            throw SyntaxErrors.invalid(
                    token,
                    "invalid regular expression: " + invalid.getDescription(),
                    "Use RE2 syntax, which has no backreferences and no lookaround.");
        }
    }

    /**
     * RE2/J 1.8 follows the case mappings of a letter until it returns to that letter. Its tables
     * predate nine Cyrillic letter variants, for which that loop never ends.
     */
    private static boolean foldsForever(String regex) {
        if (!IGNORE_CASE_FLAG.matcher(regex).find()) return false;
        for (Matcher element = ELEMENT.matcher(regex); element.find(); ) {
            String text = ESCAPE.matcher(element.group()).replaceAll(RegexValidator::unescape);
            if (UNFOLDABLE_LETTER.matcher(text).find()) return true;
            if (text.startsWith("[") && UNFOLDABLE_RANGE.matcher(text).find()) return true;
        }
        return false;
    }

    private static String unescape(MatchResult escape) {
        if (escape.group(1) == null) return Matcher.quoteReplacement(escape.group(2));
        int codePoint = Math.min(Integer.parseInt(escape.group(1), 16), Character.MAX_CODE_POINT);
        return Matcher.quoteReplacement(Character.toString(codePoint));
    }

    private static boolean expandsTooFar(String regex) {
        var sizesAtOpenGroups = new ArrayDeque<Long>();
        long size = 0;
        long operandSize = 0;
        for (Matcher element = ELEMENT.matcher(regex); element.find(); ) {
            String text = element.group();
            if (element.group("min") != null) {
                String max = element.group("max");
                long count = Math.max(1, Long.parseLong(max == null ? element.group("min") : max));
                size += operandSize * (count - 1);
                operandSize *= count;
            } else if (text.equals("(")) {
                sizesAtOpenGroups.push(size++);
                operandSize = 0;
            } else if (text.equals(")") && !sizesAtOpenGroups.isEmpty()) {
                operandSize = ++size - sizesAtOpenGroups.pop();
            } else if (element.group("quoted") != null
                    || element.group("flags") != null
                    || "*+?".contains(text)) {
                // A repetition after one of these elements can still apply to the last operand.
                size += text.length();
                operandSize += text.length();
            } else {
                size++;
                operandSize = 1;
            }
            if (size > EXPANDED_SIZE_MAX) return true;
        }
        return false;
    }
}
