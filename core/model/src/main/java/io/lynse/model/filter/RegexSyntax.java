package io.lynse.model.filter;

import java.util.function.BiPredicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Inspects a client's regular expression in RE2 syntax before RE2/J compiles it. */
public final class RegexSyntax {
    /** The error message for a pattern that {@link #foldsForever} detects. */
    public static final String FOLDS_FOREVER =
            "a case-insensitive regular expression cannot include U+1C80 to U+1C88";

    /** One element: quoted text, an escape, a class, a counted repetition, or any character. */
    private static final Pattern ELEMENT =
            Pattern.compile(
                    """
                    (?<quoted>\\\\Q.*?(?:\\\\E|\\z))
                    | \\\\[pPx]\\{[^}]*+} | \\\\.
                    | \\[\\^?+]?+(?:\\[:\\^?[a-z]+:]|\\\\.|[^]])*+]
                    | \\{(?<min>\\d{1,9})(?:,(?<max>\\d{1,9})?)?}
                    | (?<flags>\\(\\?[a-zA-Z-]*\\))
                    | .
                    """,
                    Pattern.COMMENTS | Pattern.DOTALL);

    private static final Pattern IGNORE_CASE_FLAG = Pattern.compile("\\(\\?[a-zA-Z]*i");
    private static final Pattern ESCAPE =
            Pattern.compile("(?s)\\\\(?:x\\{0*(\\p{XDigit}{1,6})}|(.))");
    private static final Pattern UNFOLDABLE_LETTER = Pattern.compile("[\\x{1C80}-\\x{1C88}]");
    private static final Pattern UNFOLDABLE_RANGE =
            Pattern.compile("[\\x00-\\x{1C88}]-[\\x{1C80}-\\x{10FFFF}]");

    private RegexSyntax() {}

    /**
     * Returns a matcher that finds the elements of the pattern in order. Its groups are {@code
     * quoted} for literal text, {@code min} and {@code max} for a repetition, and {@code flags}.
     */
    public static Matcher elements(String regex) {
        return ELEMENT.matcher(regex);
    }

    /**
     * Returns whether compiling the pattern can hang. RE2/J 1.8 follows the case mappings of a
     * letter until it returns to that letter. Its tables predate nine Cyrillic letter variants, for
     * which that loop never ends.
     */
    public static boolean foldsForever(String regex) {
        if (!IGNORE_CASE_FLAG.matcher(regex).find()) return false;
        for (Matcher element = elements(regex); element.find(); ) {
            String text = ESCAPE.matcher(element.group()).replaceAll(RegexSyntax::unescape);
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

    /**
     * Returns whether a valid pattern matches an empty run at the start or end of every text, as
     * {@code ^} and {@code a|} do.
     *
     * @param finds tests whether a pattern, its first argument, matches a part of a text
     */
    public static boolean requiresNoText(String pattern, BiPredicate<String, String> finds) {
        // An unterminated quotation would include the end of the group.
        if (pattern.lastIndexOf("\\Q") > pattern.lastIndexOf("\\E")) return false;
        String group = "(?:" + pattern + ")";
        return finds.test(pattern, "")
                && (finds.test(group + "x", "x") || finds.test("x" + group, "x"));
    }
}
