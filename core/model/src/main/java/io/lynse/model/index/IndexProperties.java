package io.lynse.model.index;

import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.index.IndexDeclaration.Field;
import io.lynse.model.index.IndexDeclaration.Use;
import io.lynse.model.text.Language;

import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;

/** The collection properties that declare indexes. */
public final class IndexProperties {
    /** The key continues with a path, and the value lists the kinds of its indexes. */
    private static final String FIELD = "lynse.index.";

    /** The key continues with any name, and the value lists the fields of a text search. */
    private static final String BM25 = "lynse.bm25.";

    // The Qdrant-compatible API defines the values of these properties.
    public static final String QDRANT_INDEX = "qdrant.index.";
    public static final String QDRANT_SPARSE = "qdrant.sparse.";

    private IndexProperties() {}

    public static boolean isNative(String key) {
        return key.startsWith(FIELD) || key.startsWith(BM25);
    }

    private static boolean isDeclaration(String key) {
        return isNative(key) || key.startsWith(QDRANT_INDEX) || key.startsWith(QDRANT_SPARSE);
    }

    /** Returns the properties on which the declared indexes depend. */
    public static CollectionProperties select(CollectionProperties properties) {
        if (properties.values().keySet().stream().noneMatch(IndexProperties::isDeclaration))
            return CollectionProperties.NONE;
        var selected = new TreeMap<>(properties.values());
        selected.keySet()
                .removeIf(key -> !isDeclaration(key) && !key.equals(CollectionProperties.LANGUAGE));
        return new CollectionProperties(selected);
    }

    /** Returns the decoder of the native API's declarations among a collection's properties. */
    public static IndexDeclaration.Decoder decoder(CollectionProperties properties) {
        return (key, value) -> {
            if (key.startsWith(FIELD)) {
                String path = key.substring(FIELD.length());
                return items(value).stream().flatMap(kind -> ofField(path, kind).stream()).toList();
            }
            if (!key.startsWith(BM25) || items(value).isEmpty()) return List.of();
            List<String> fields = value.strip().equals("*") ? List.of() : items(value);
            return List.of(new IndexDeclaration.Bm25(fields, Language.of(properties.values())));
        };
    }

    private static List<String> items(String list) {
        return Arrays.stream(list.split(","))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }

    private static List<IndexDeclaration> ofField(String path, String kind) {
        return switch (kind) {
            case "value" -> List.of(new Field(path, Use.COMPARISONS), new Field(path, Use.VALUES));
            case "time" -> List.of(new Field(path, Use.TIMES));
            case "geo" -> List.of(new Field(path, Use.GEO));
            case "text" -> List.of(new IndexDeclaration.Text(path, List.of()));
            default ->
                    throw new IllegalArgumentException(
                            "unknown kind of index '%.40s'; use value, time, geo or text"
                                    .formatted(kind));
        };
    }
}
