package io.lynse.alerts;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The condition of a rule, such as {@code count > 10}. */
record Threshold(String field, String operator, double bound) {
    private static final Pattern SYNTAX =
            Pattern.compile("(.*[^<>=!\\s])\\s*(>=|<=|==|!=|>|<|=)\\s*(-?\\d+(?:\\.\\d+)?)");

    static Threshold parse(String text) {
        Matcher parts = SYNTAX.matcher(text.strip());
        if (!parts.matches())
            throw AlertRule.invalid(
                    "condition",
                    "must be a column, an operator (>, >=, <, <=, == or !=) and a number, such as"
                            + " count > 10");
        return new Threshold(parts.group(1), parts.group(2), Double.parseDouble(parts.group(3)));
    }

    boolean isMetBy(double value) {
        return switch (operator) {
            case ">" -> value > bound;
            case ">=" -> value >= bound;
            case "<" -> value < bound;
            case "<=" -> value <= bound;
            case "!=" -> value != bound;
            default -> value == bound;
        };
    }
}
