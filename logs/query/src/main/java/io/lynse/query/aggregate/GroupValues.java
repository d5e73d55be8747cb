package io.lynse.query.aggregate;

import io.lynse.query.expression.Row;
import io.lynse.query.expression.Values;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/** Rules that make the output of a group independent of the order of its rows. */
public final class GroupValues {
    private GroupValues() {}

    /** Returns a hash key that is equal for the rows that have the same group in these fields. */
    public static List<@Nullable Object> key(Row row, List<String> fields) {
        List<@Nullable Object> key = new ArrayList<>(fields.size());
        for (String field : fields) key.add(Values.groupKey(row.get(field)));
        return key;
    }

    /**
     * Of two values with the same spelling, the output has an integer if possible, and a string
     * last.
     */
    static boolean isPreferred(@Nullable Object value, @Nullable Object other) {
        if (other instanceof String) return !(value instanceof String);
        return other instanceof Double && value instanceof Long;
    }

    /** Compares in ascending sort order, and equal numbers by their spelling. */
    static int compare(@Nullable Object left, @Nullable Object right) {
        int order = Values.compareForSort(left, right, false);
        if (order != 0 || left == null || right == null || left.equals(right)) return order;
        return Values.compareText(Values.text(left), Values.text(right));
    }

    /** Compares the first {@code count} values of two lists. */
    static int compare(List<@Nullable Object> left, List<@Nullable Object> right, int count) {
        for (int i = 0; i < count; i++) {
            int order = compare(left.get(i), right.get(i));
            if (order != 0) return order;
        }
        return 0;
    }
}
