package io.lynse.query.logql;

import java.util.SortedMap;

/**
 * The totals of the entries that a log query selects. Counts of label sets and of values are
 * estimates above 10,000.
 *
 * @param valuesByLabel the number of values of each stream label that is worth a breakdown
 * @param bytes the size of the lines in UTF-8, or 0 if it was not requested
 * @param scanned the number of events that the shards considered
 */
public record LabelStats(
        long labelSets,
        SortedMap<String, Long> valuesByLabel,
        long entries,
        long bytes,
        long scanned) {}
