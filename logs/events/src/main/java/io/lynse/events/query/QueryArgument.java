package io.lynse.events.query;

import java.util.List;
import java.util.stream.Collectors;

/** A value in a generated log query. This is the only class that quotes query text. */
public final class QueryArgument {
    private final String text;

    private QueryArgument(String text) {
        this.text = text;
    }

    /** Returns a string literal, which LogQL and the native query language read alike. */
    public static QueryArgument string(String value) {
        return new QueryArgument('"' + value.replace("\\", "\\\\").replace("\"", "\\\"") + '"');
    }

    /** Returns any number of string literals, separated by spaces. */
    public static QueryArgument strings(List<String> values) {
        return new QueryArgument(
                values.stream().map(value -> string(value).text).collect(Collectors.joining(" ")));
    }

    /**
     * Returns a field name for the arguments of a command. It is not valid in an expression, which
     * reads it as a string. Commands that accept patterns, such as {@code rename}, read an asterisk
     * as a wildcard.
     */
    public static QueryArgument field(String name) {
        // In single quotes, a name with a quote or a line break could start a comment.
        return string(name);
    }

    /** Returns one or more fields, as after {@code by}. */
    public static QueryArgument fields(List<String> names) {
        return new QueryArgument(
                names.stream().map(name -> field(name).text).collect(Collectors.joining(", ")));
    }

    public static QueryArgument number(long value) {
        return new QueryArgument(Long.toString(value));
    }

    /** Returns a duration, as after {@code span=}. */
    public static QueryArgument seconds(long seconds) {
        return new QueryArgument(seconds + "s");
    }

    /** Returns the spelling in a query. */
    public String text() {
        return text;
    }
}
