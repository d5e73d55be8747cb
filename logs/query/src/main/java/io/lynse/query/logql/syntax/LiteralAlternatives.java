package io.lynse.query.logql.syntax;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.Set;

/**
 * Recognizes a regular expression that only lists values, as Grafana writes for a multi-value
 * variable. Such a list often exceeds the size limit of regular expressions.
 */
final class LiteralAlternatives {
    private static final String OPERATORS = ".+*?()[]{}^$";

    private LiteralAlternatives() {}

    /** Returns the values of {@code a|b\.c} or {@code (a|b\.c)}, or null for any other form. */
    static @Nullable Set<String> parse(String regex) {
        String list =
                regex.startsWith("(") && regex.endsWith(")")
                        ? regex.substring(1, regex.length() - 1)
                        : regex;
        var values = new HashSet<String>();
        var value = new StringBuilder();
        for (int at = 0; at < list.length(); at++) {
            char next = list.charAt(at);
            if (OPERATORS.indexOf(next) >= 0) return null;
            if (next == '|') {
                values.add(value.toString());
                value.setLength(0);
            } else if (next == '\\') {
                if (++at == list.length() || Character.isLetterOrDigit(list.charAt(at)))
                    return null;
                value.append(list.charAt(at));
            } else {
                value.append(next);
            }
        }
        values.add(value.toString());
        return values;
    }
}
