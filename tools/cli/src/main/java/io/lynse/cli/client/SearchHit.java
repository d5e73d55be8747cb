package io.lynse.cli.client;

import java.util.Map;

/**
 * One search hit, for display.
 *
 * @param score the score in the collection's metric
 * @param fields the string fields of the row
 */
public record SearchHit(long id, double score, Map<String, String> fields) {

    public SearchHit {
        fields = Map.copyOf(fields);
    }
}
