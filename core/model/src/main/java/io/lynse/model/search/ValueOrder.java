package io.lynse.model.search;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.row.RowId;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.util.Comparator;

/**
 * Orders rows by the elements at a path. A row appears once for each of its distinct values, so a
 * row without a value does not appear. Equal values are ordered by row id, in the same direction.
 *
 * @param path a path of the typed filter operators
 * @param from the first value to include, as a Long or a Double, or null to include all values
 */
public record ValueOrder(String path, Kind kind, boolean descending, @Nullable Number from) {
    /** Selects the elements that have a value. All others are ignored. */
    public enum Kind {
        NUMBER,
        /** Strings that {@code any_datetime} accepts, in whole microseconds since the epoch. */
        TIME
    }

    /**
     * Validates the start value.
     *
     * @throws LynseException InvalidArgument if it is neither a Long nor a finite Double
     */
    public ValueOrder {
        if (from != null
                && !(from instanceof Long)
                && !(from instanceof Double real && Double.isFinite(real))) {
            throw new LynseException(
                    LynseError.invalid(
                            "from", "Invalid argument: the start value must be a finite number"));
        }
    }

    public Comparator<OrderedId> comparator() {
        Comparator<OrderedId> ascending =
                Comparator.comparing(OrderedId::value, ValueOrder::compareNumbers)
                        .thenComparing(OrderedId::id, RowId.ORDER);
        return descending ? ascending.reversed() : ascending;
    }

    /** Returns whether a value comes before another one in this direction. */
    public boolean precedes(Number a, Number b) {
        return (descending ? compareNumbers(b, a) : compareNumbers(a, b)) < 0;
    }

    /** Returns whether a value is the start value or comes after it. */
    public boolean includes(Number value) {
        return from == null || !precedes(value, from);
    }

    /** Compares Longs and finite Doubles exactly. 5 equals 5.0, and -0.0 equals 0. */
    public static int compareNumbers(Number a, Number b) {
        if (a instanceof Long x && b instanceof Long y) return x.compareTo(y);
        double x = a.doubleValue();
        double y = b.doubleValue();
        if (x != y) return x < y ? -1 : 1;
        return a instanceof Long || b instanceof Long ? exact(a).compareTo(exact(b)) : 0;
    }

    private static BigDecimal exact(Number number) {
        return number instanceof Long integer
                ? BigDecimal.valueOf(integer)
                : new BigDecimal(number.doubleValue());
    }
}
