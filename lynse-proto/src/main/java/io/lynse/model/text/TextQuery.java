package io.lynse.model.text;

import io.lynse.model.Condition;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * A BM25 query.
 *
 * @param fields the fields to search, or empty for all fields
 * @param where the filter that selects the documents, or null for all live rows
 */
public record TextQuery(
        String text, List<String> fields, int k, boolean withFields, @Nullable Condition where) {
    public TextQuery {
        fields = List.copyOf(fields);
    }
}
