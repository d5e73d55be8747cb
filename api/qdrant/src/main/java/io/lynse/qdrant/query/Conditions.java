package io.lynse.qdrant.query;

import io.lynse.model.filter.Condition;
import io.lynse.model.row.RowId;
import io.lynse.qdrant.filter.FilterTranslator;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Builds the filters that a query adds to the client's. Null matches every point. */
final class Conditions {
    /** Quoting can double the length of an id. */
    private static final int PART_CHARS = Condition.CHARS_MAX / 3;

    private static final int SEPARATOR_CHARS = 3;

    private Conditions() {}

    static @Nullable Condition and(@Nullable Condition first, @Nullable Condition second) {
        if (first == null) return second;
        if (second == null) return first;
        return FilterTranslator.and(first, second);
    }

    static long heapBytes(@Nullable Condition where) {
        return where == null ? 0 : (long) Character.BYTES * where.text().length();
    }

    /** Returns the heap that {@link #and} adds to that of its arguments. */
    static long andBytes(@Nullable Condition first, @Nullable Condition second) {
        return first == null || second == null ? 0 : heapBytes(first) + heapBytes(second);
    }

    static @Nullable Condition lacksId(Collection<RowId> ids) {
        return ids.isEmpty() ? null : FilterTranslator.lacksId(ids);
    }

    /** Returns conditions that together match the ids, each within the length limit. */
    static List<Condition> hasIdInParts(List<RowId> ids) {
        List<Condition> parts = new ArrayList<>();
        int start = 0;
        long chars = 0;
        for (int end = 1; end <= ids.size(); end++) {
            chars += ids.get(end - 1).toString().length() + SEPARATOR_CHARS;
            if (chars < PART_CHARS && end < ids.size()) continue;
            parts.add(FilterTranslator.hasId(ids.subList(start, end)));
            start = end;
            chars = 0;
        }
        return parts;
    }
}
