package io.lynse.query.logql.pipeline;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds texts of which every match of a regular expression contains one. A chunk searches for these
 * texts much faster than RE2/J rejects its lines.
 */
final class RegexNeedles {
    /** Every line contains the empty text. */
    private static final List<String> UNKNOWN = List.of("");

    /** Syntax that the tokens below do not cover. */
    private static final Pattern UNUSUAL =
            Pattern.compile("\\\\[QxpP0-9]|\\[:|\\(\\?[a-zA-Z-]*+\\)[*+?{]");

    private static final Pattern IGNORE_CASE = Pattern.compile("\\(\\?[a-zA-Z-]*i");
    private static final Pattern TOKEN =
            Pattern.compile(
                    "(?s)\\\\.|\\[\\^?+]?+(?:[^\\\\\\]]++|\\\\.)*+]"
                            + "|\\(\\?(?:P?<\\w++>|[a-zA-Z-]*+[:)])|.");
    private static final Pattern QUANTIFIER = Pattern.compile("(?:[*+?]|\\{\\d++(?:,\\d*+)?})\\??");

    private final String regex;
    private final boolean mayIgnoreCase;
    private int at;

    private RegexNeedles(String regex) {
        this.regex = regex;
        mayIgnoreCase = IGNORE_CASE.matcher(regex).find();
    }

    /**
     * Takes a valid regular expression. Returns ASCII texts in lower case. Each match contains one
     * of them in some case.
     */
    static List<String> of(String regex) {
        return UNUSUAL.matcher(regex).find() ? UNKNOWN : new RegexNeedles(regex).alternatives();
    }

    private List<String> alternatives() {
        var needles = new ArrayList<>(sequence());
        while (regex.startsWith("|", at)) {
            at++;
            needles.addAll(sequence());
        }
        return needles;
    }

    /** Returns the most selective requirement of the elements up to the end of an alternative. */
    private List<String> sequence() {
        List<String> best = UNKNOWN;
        var literal = new StringBuilder();
        while (at < regex.length() && regex.charAt(at) != '|' && regex.charAt(at) != ')') {
            String token = take(TOKEN);
            List<String> group = UNKNOWN;
            if (token.startsWith("(") && !token.endsWith(")")) {
                group = alternatives();
                at++;
            }
            String quantifier = take(QUANTIFIER);
            boolean isRequired = quantifier.isEmpty() || quantifier.startsWith("+");
            String character = character(token);
            if (isRequired) {
                literal.append(character);
                best = better(best, group);
            }
            if (character.isEmpty() || !quantifier.isEmpty()) {
                best = better(best, List.of(literal.toString()));
                literal.setLength(0);
            }
        }
        return better(best, List.of(literal.toString()));
    }

    /** Returns the printable ASCII character that a token matches, or an empty string. */
    private String character(String token) {
        char last = Character.toLowerCase(token.charAt(token.length() - 1));
        boolean isLiteral =
                token.length() == 1
                        ? "(.^$".indexOf(last) < 0
                        : token.startsWith("\\") && !Character.isLetter(last);
        // Without case, k and s also match the Kelvin sign and the long s.
        boolean isOnlyAscii =
                token.chars().allMatch(each -> each >= ' ' && each <= '~')
                        && !(mayIgnoreCase && (last == 'k' || last == 's'));
        return isLiteral && isOnlyAscii ? String.valueOf(last) : "";
    }

    private String take(Pattern pattern) {
        Matcher match = pattern.matcher(regex).region(at, regex.length());
        if (!match.lookingAt()) return "";
        at = match.end();
        return match.group();
    }

    private static List<String> better(List<String> a, List<String> b) {
        return shortest(b) > shortest(a) ? b : a;
    }

    private static int shortest(List<String> needles) {
        return needles.stream().mapToInt(String::length).min().orElse(0);
    }
}
