package io.lynse.model.search;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Adds up the row counts of the values of a facet, within a memory limit. Not thread-safe. */
public final class FacetCounter {
    /** The maximum number of distinct values in the rows that a facet counts. */
    public static final int VALUES_MAX = 250_000;

    /** Covers the map entry, the result and its message, without the characters of a string. */
    private static final int VALUE_BYTES = 192;

    private final Map<Object, Long> counts = new HashMap<>();
    private final RequestMemory memory;

    public FacetCounter(RequestMemory memory) {
        this.memory = memory;
    }

    /**
     * Adds rows to the count of a value.
     *
     * @param rows at least 1
     * @throws LynseException InvalidArgument if there are more than {@link #VALUES_MAX} values
     */
    public void add(Object value, long rows) {
        if (counts.merge(value, rows, Long::sum) != rows) return;
        if (counts.size() > VALUES_MAX) {
            throw new LynseException(
                    LynseError.invalid(
                            "path",
                            "Invalid argument: a facet cannot count more than "
                                    + VALUES_MAX
                                    + " distinct values; use a filter that selects fewer rows"));
        }
        memory.countHeap(
                VALUE_BYTES
                        + (value instanceof String text
                                ? (long) text.length() * Character.BYTES
                                : 0));
    }

    /** Returns the first counts in {@link ValueCount#ORDER}. */
    public List<ValueCount> top(int limit) {
        if (limit < 1)
            throw new LynseException(
                    LynseError.invalid("limit", "Invalid argument: limit must be at least 1"));
        return counts.entrySet().stream()
                .map(count -> new ValueCount(count.getKey(), count.getValue()))
                .sorted(ValueCount.ORDER)
                .limit(limit)
                .toList();
    }
}
