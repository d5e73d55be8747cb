package io.lynse.query.logql.pipeline;

import io.lynse.query.budget.QueryWork;
import io.lynse.query.expression.TextFunctions;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A regular expression that only lists texts, each with an optional {@code .*} at either end, such
 * as {@code (?i)warn.*|.*timeout}. Most filters have this form, and a text search is many times
 * faster than RE2/J. A dot also matches a line break.
 *
 * @param ignoresCase if true, the texts are ASCII in lower case
 */
public record LiteralRegex(List<Literal> literals, boolean ignoresCase) {
    private static final String IGNORE_CASE = "(?i)";
    private static final Pattern GROUP = Pattern.compile("\\((?:\\?:)?(.*)\\)");
    private static final Pattern ALTERNATIVE =
            Pattern.compile(
                    "(\\.\\*\\??)?((?:[^\\\\.+*?()\\[\\]{}^$|]++|\\\\\\p{Punct})*+)(\\.\\*\\??)?(\\||\\z)");
    private static final Pattern ESCAPE = Pattern.compile("\\\\(.)");
    private static final char KELVIN_SIGN = 0x212A;
    private static final char LONG_S = 0x17F;

    /** One alternative. An open end has {@code .*}. */
    record Literal(boolean openStart, String text, boolean openEnd) {
        boolean matches(String value) {
            if (openStart && openEnd) return TextFunctions.contains(value, text);
            if (openStart) return value.endsWith(text);
            return openEnd ? value.startsWith(text) : value.equals(text);
        }
    }

    /** Takes a valid regular expression. Returns null if it has another form. */
    public static @Nullable LiteralRegex parse(String regex) {
        boolean ignoresCase = regex.startsWith(IGNORE_CASE);
        String list = ignoresCase ? regex.substring(IGNORE_CASE.length()) : regex;
        Matcher group = GROUP.matcher(list);
        if (group.matches()) list = group.group(1);
        if (ignoresCase && !list.chars().allMatch(each -> each < 128)) return null;
        var literals = new ArrayList<Literal>();
        Matcher next = ALTERNATIVE.matcher(list);
        for (int at = 0; next.region(at, list.length()).lookingAt(); at = next.end()) {
            String text = ESCAPE.matcher(next.group(2)).replaceAll("$1");
            literals.add(
                    new Literal(
                            next.group(1) != null,
                            ignoresCase ? fold(text) : text,
                            next.group(3) != null));
            if (next.group(4).isEmpty())
                return new LiteralRegex(List.copyOf(literals), ignoresCase);
        }
        return null;
    }

    /**
     * Takes a valid regular expression. Returns a fast test that every text with a match passes.
     */
    public static Predicate<String> prefilter(String regex) {
        List<String> needles = RegexNeedles.of(regex);
        if (needles.contains("")) return _ -> true;
        List<Literal> literals =
                needles.stream().map(each -> new Literal(true, each, true)).toList();
        return new LiteralRegex(literals, true)::matches;
    }

    /** Returns whether this is the empty expression or {@code .*}. */
    public boolean isEmptyOrWildcard() {
        return literals.size() == 1 && literals.getFirst().text.isEmpty();
    }

    /** Returns whether the whole value matches. */
    public boolean matches(String value) {
        String text = ignoresCase ? fold(value) : value;
        for (Literal literal : literals) {
            QueryWork.count(16 + literal.text.length());
            if (literal.matches(text)) return true;
        }
        return false;
    }

    /**
     * Returns the expression for a search in a line. As in Loki, an empty alternative beside others
     * is ignored, so that an empty dashboard variable does not disable the filter.
     */
    LiteralRegex forSearch() {
        var empty = new Literal(false, "", false);
        List<Literal> others = literals.stream().filter(each -> !each.equals(empty)).toList();
        return new LiteralRegex(
                (others.isEmpty() ? literals : others)
                        .stream().map(each -> new Literal(true, each.text, true)).toList(),
                ignoresCase);
    }

    /** Replaces each character that RE2 equates with an ASCII letter by the lower-case letter. */
    private static String fold(String text) {
        QueryWork.count(text.length());
        QueryWork.requireRoom(4L * text.length());
        char[] chars = text.toCharArray();
        for (int at = 0; at < chars.length; at++) {
            char next = chars[at];
            if (next >= 'A' && next <= 'Z') chars[at] = (char) (next + ('a' - 'A'));
            else if (next == KELVIN_SIGN) chars[at] = 'k';
            else if (next == LONG_S) chars[at] = 's';
        }
        return new String(chars);
    }
}
