package io.lynse.model.text;

import io.lynse.model.filter.Condition;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A BM25 query.
 *
 * @param fields the fields to search, or empty for all fields
 * @param where the filter that selects the documents, or null for all live rows
 * @param language the language of the collection, which the backend sets
 * @param path replaces the fields and the language, or is null
 */
public record TextQuery(
        String text,
        List<String> fields,
        int k,
        boolean withFields,
        @Nullable Condition where,
        Language language,
        @Nullable PathBm25 path) {
    public TextQuery {
        fields = List.copyOf(fields);
    }

    public TextQuery(
            String text,
            List<String> fields,
            int k,
            boolean withFields,
            @Nullable Condition where) {
        this(text, fields, k, withFields, where, Language.NONE, null);
    }

    public static TextQuery onPath(
            String text, PathBm25 path, int k, boolean withFields, @Nullable Condition where) {
        return new TextQuery(text, List.of(), k, withFields, where, Language.NONE, path);
    }

    /** Returns the filter that selects the documents of the statistics, or null for all. */
    public @Nullable Condition corpus() {
        return path == null ? where : null;
    }

    public TextQuery withK(int other) {
        return new TextQuery(text, fields, other, withFields, where, language, path);
    }

    public TextQuery withLanguage(Language other) {
        return new TextQuery(text, fields, k, withFields, where, other, path);
    }

    /**
     * Returns whether a member below format level 6 could derive different terms from the query.
     */
    public boolean needsAnalysis() {
        return language != Language.NONE || !StandardCharsets.US_ASCII.newEncoder().canEncode(text);
    }
}
