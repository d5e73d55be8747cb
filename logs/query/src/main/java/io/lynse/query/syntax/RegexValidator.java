package io.lynse.query.syntax;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;

import io.lynse.model.filter.RegexSyntax;
import io.lynse.query.api.QueryException;
import io.lynse.query.budget.Regexes;

import org.antlr.v4.runtime.CommonToken;
import org.antlr.v4.runtime.Token;

import java.util.ArrayDeque;
import java.util.function.Function;
import java.util.regex.Matcher;

/**
 * Validates the regular expressions of a query. RE2/J matches in linear time, but it expands every
 * counted repetition, so the size must be checked before a pattern is compiled.
 */
public final class RegexValidator {
    static final int CHARS_MAX = 2_000;
    static final int EXPANDED_SIZE_MAX = 4_000;
    private static final int FOLDED_CHARS_MAX = 2_000_000;

    /** RE2/J knows no letter with another case above this code point. */
    private static final int FOLDED_CODE_POINT_MAX = 0x1044F;

    private static final java.util.regex.Pattern IGNORE_CASE_FLAG =
            java.util.regex.Pattern.compile("\\(\\?[a-zA-Z]*i");

    /** One character of a class, and the hyphen after it if there is one. */
    private static final java.util.regex.Pattern CLASS_CHAR =
            java.util.regex.Pattern.compile("(?s)(?:\\\\x\\{0*(\\p{XDigit}{1,6})}|\\\\?(.))(-)?");

    private RegexValidator() {}

    /** Compiles the pattern, or throws a QueryException with the position of the token. */
    static Pattern compile(String regex, Token token) {
        return compile(regex, token, Regexes::compile);
    }

    private static Pattern compile(String regex, Token token, Function<String, Pattern> compiler) {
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
        if (foldedChars(regex) > FOLDED_CHARS_MAX) {
            throw SyntaxErrors.tooLarge(
                    token,
                    "the ranges of the case-insensitive regular expression have more than "
                            + FOLDED_CHARS_MAX
                            + " characters",
                    "Remove the i flag, or use fewer ranges.");
        }
        if (RegexSyntax.foldsForever(regex)) {
            throw SyntaxErrors.invalid(
                    token,
                    RegexSyntax.FOLDS_FOREVER,
                    "Remove the i flag, or exclude these characters from the range.");
        }
        try {
            return compiler.apply(regex);
        } catch (PatternSyntaxException invalid) {
            throw SyntaxErrors.invalid(
                    token,
                    "invalid regular expression: " + invalid.getDescription(),
                    "Use RE2 syntax, which has no backreferences and no lookaround.");
        }
    }

    /** Compiles a pattern of another query language. An error has this position, counted from 1. */
    public static Pattern compileAt(String regex, int position) {
        var token = new CommonToken(PipelineLexer.STRING, regex);
        token.setStartIndex(position - 1);
        return compile(regex, token);
    }

    /**
     * Compiles a pattern that a row supplies, within the same limits. The caller charges its
     * memory.
     */
    public static Pattern compileComputed(String regex) {
        try {
            return compile(
                    regex, new CommonToken(PipelineLexer.STRING, regex), Regexes::compileUncharged);
        } catch (QueryException refused) {
            throw new QueryException(
                    refused.code(),
                    "The computed regular expression "
                            + SyntaxErrors.quote(regex)
                            + " is invalid or too large.",
                    "Use RE2 syntax and at most "
                            + CHARS_MAX
                            + " characters. To find plain text, use contains.");
        }
    }

    /**
     * RE2/J folds the case of each character of a range, and cannot be stopped while it compiles.
     */
    private static long foldedChars(String regex) {
        if (!IGNORE_CASE_FLAG.matcher(regex).find()) return 0;
        long chars = 0;
        for (Matcher element = RegexSyntax.elements(regex); element.find(); ) {
            if (!element.group().startsWith("[")) continue;
            int rangeStart = -1;
            for (Matcher each = CLASS_CHAR.matcher(element.group()); each.find(); ) {
                int codePoint =
                        each.group(1) == null
                                ? each.group(2).codePointAt(0)
                                : Integer.parseInt(each.group(1), 16);
                if (rangeStart >= 0)
                    chars += Math.max(0, Math.min(codePoint, FOLDED_CODE_POINT_MAX) - rangeStart);
                rangeStart = each.group(3) == null ? -1 : codePoint;
            }
        }
        return chars;
    }

    private static boolean expandsTooFar(String regex) {
        var sizesAtOpenGroups = new ArrayDeque<Long>();
        long size = 0;
        long operandSize = 0;
        for (Matcher element = RegexSyntax.elements(regex); element.find(); ) {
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
