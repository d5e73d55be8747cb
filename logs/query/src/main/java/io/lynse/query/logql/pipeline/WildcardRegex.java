package io.lynse.query.logql.pipeline;

import io.lynse.query.budget.QueryWork;
import io.lynse.query.budget.Regexes;
import io.lynse.query.expression.TextFunctions;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Matches a regular expression by text searches if its alternatives have only ASCII texts, anchors,
 * {@code .*} and {@code .+}, as in {@code Failed .* user|Invalid}. Unlike a {@link LiteralRegex},
 * it gives exactly the results of RE2/J, which still matches every value with a line break.
 */
public final class WildcardRegex {
    private static final Pattern PART =
            Pattern.compile(
                    "(\\.[*+]\\??)?+((?:["
                            + " -~&&[^\\\\.+*?()\\[\\]{^$|]]++|\\{(?!\\d)|\\\\\\p{Punct})*+)");
    private static final Pattern ESCAPE = Pattern.compile("\\\\(.)");
    private static final int NO_GAP = -1;

    /** A text, and the least number of characters that a wildcard before the text matches. */
    private record Part(int gapMin, String text) {}

    private record Alternative(boolean anchorsStart, List<Part> parts, boolean anchorsEnd) {}

    private WildcardRegex() {}

    /**
     * Returns the fastest test for an expression.
     *
     * @param regex the compiled text, which may have the flag {@code (?s)} in addition
     * @param isSearch whether any part of a value can match, instead of the whole value
     */
    public static Predicate<String> test(
            String text, com.google.re2j.Pattern regex, boolean isSearch) {
        Predicate<String> general =
                LiteralRegex.prefilter(text)
                        .and(value ->
                                isSearch
                                        ? Regexes.matcher(regex, value).find()
                                        : Regexes.matcher(regex, value).matches());
        List<Alternative> alternatives = parse(text, isSearch);
        if (alternatives == null) return general;
        return value -> {
            if (value.indexOf('\n') >= 0) return general.test(value);
            for (Alternative each : alternatives) {
                if (matches(each, value)) return true;
            }
            return false;
        };
    }

    private static @Nullable List<Alternative> parse(String regex, boolean isSearch) {
        var alternatives = new ArrayList<Alternative>();
        Matcher next = PART.matcher(regex);
        for (int at = 0; at <= regex.length(); at++) {
            boolean anchorsStart = regex.startsWith("^", at);
            if (anchorsStart) at++;
            var parts = new ArrayList<Part>();
            while (next.region(at, regex.length()).lookingAt() && next.end() > at) {
                int gapMin =
                        next.group(1) == null ? NO_GAP : next.group(1).startsWith(".+") ? 1 : 0;
                parts.add(new Part(gapMin, ESCAPE.matcher(next.group(2)).replaceAll("$1")));
                at = next.end();
                // Adjacent wildcards would have to count code points.
                if (next.group(2).isEmpty()) break;
            }
            boolean anchorsEnd = regex.startsWith("$", at);
            if (anchorsEnd) at++;
            if (parts.isEmpty() || (at < regex.length() && regex.charAt(at) != '|')) return null;
            alternatives.add(
                    new Alternative(anchorsStart || !isSearch, parts, anchorsEnd || !isSearch));
        }
        return alternatives;
    }

    /** The first occurrence of each text leaves the most room for the later ones. */
    private static boolean matches(Alternative alternative, String value) {
        List<Part> parts = alternative.parts;
        int at = 0;
        for (int i = 0; i < parts.size(); i++) {
            Part part = parts.get(i);
            QueryWork.count(16 + part.text.length());
            int from = at + Math.max(0, part.gapMin);
            int start;
            if (alternative.anchorsStart && part.gapMin == NO_GAP) start = at;
            else if (alternative.anchorsEnd && i == parts.size() - 1)
                start = value.length() - part.text.length();
            else start = TextFunctions.indexOf(value, part.text, from);
            if (start < from || !value.startsWith(part.text, start)) return false;
            at = start + part.text.length();
        }
        return !alternative.anchorsEnd || at == value.length();
    }
}
