package io.lynse.query.api;

import org.jspecify.annotations.Nullable;

import java.util.SortedMap;

/**
 * The result of a query that ends with {@code delete}.
 *
 * @param eventsByStream the confirmed deletions, or the matches of a dry run; without zeros
 * @param failure why the deletion is incomplete, or null
 */
public record DeletionOutcome(
        SortedMap<String, Long> eventsByStream, long scanned, @Nullable QueryException failure) {
    public long events() {
        return eventsByStream.values().stream().mapToLong(Long::longValue).sum();
    }
}
