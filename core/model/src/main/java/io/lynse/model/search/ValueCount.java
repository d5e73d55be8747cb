package io.lynse.model.search;

import java.util.Comparator;

/**
 * The number of rows that have a value at a path.
 *
 * @param value a String, a Long or a Boolean
 */
public record ValueCount(Object value, long rows) {
    /** Orders by count, descending, and then by value: strings, integers, and booleans. */
    public static final Comparator<ValueCount> ORDER =
            Comparator.comparingLong(ValueCount::rows)
                    .reversed()
                    .thenComparing(ValueCount::value, ValueCount::compareValues);

    public ValueCount {
        if (!isCountable(value))
            throw new IllegalArgumentException("cannot count a value of " + value.getClass());
    }

    public static boolean isCountable(Object value) {
        return value instanceof String || value instanceof Long || value instanceof Boolean;
    }

    private static int compareValues(Object a, Object b) {
        return switch (a) {
            case String x -> b instanceof String y ? compareCodePoints(x, y) : -1;
            case Long x -> b instanceof Long y ? x.compareTo(y) : b instanceof String ? 1 : -1;
            default -> b instanceof Boolean y ? ((Boolean) a).compareTo(y) : 1;
        };
    }

    /** Gives the order of the UTF-8 bytes, which differs from the order of {@link String}. */
    private static int compareCodePoints(String a, String b) {
        for (int i = 0; i < Math.min(a.length(), b.length()); i++) {
            if (a.charAt(i) != b.charAt(i))
                return Integer.compare(a.codePointAt(i), b.codePointAt(i));
        }
        return Integer.compare(a.length(), b.length());
    }
}
