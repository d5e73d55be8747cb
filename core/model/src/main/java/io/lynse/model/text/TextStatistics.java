package io.lynse.model.text;

import java.util.Map;
import java.util.TreeMap;

/**
 * The corpus statistics of one {@link TextQuery}. The statistics of shard groups add up to those of
 * the collection.
 *
 * @param documents the number of live rows that pass the filter and have text in the query's fields
 * @param tokens the total length of those documents
 * @param documentFrequencies for each query term that occurs, the number of those documents that
 *     contain it
 */
public record TextStatistics(long documents, long tokens, Map<String, Long> documentFrequencies) {
    public static final TextStatistics EMPTY = new TextStatistics(0, 0, Map.of());

    public TextStatistics {
        documentFrequencies = Map.copyOf(documentFrequencies);
    }

    public TextStatistics plus(TextStatistics other) {
        var sums = new TreeMap<>(documentFrequencies);
        other.documentFrequencies.forEach((term, count) -> sums.merge(term, count, Long::sum));
        return new TextStatistics(documents + other.documents, tokens + other.tokens, sums);
    }
}
