package io.lynse.cli.transfer;

import io.lynse.cli.client.HttpStatusException;
import io.lynse.cli.csv.StoredValues;
import io.lynse.model.filter.FilterTerm;
import io.lynse.model.filter.Operand;

import tools.jackson.databind.JsonNode;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Reads the first ids of a collection, and the first values of each requested field. */
final class CollectionSample implements StoredValues {

    private static final int ID_COUNT = 1000;
    private static final int ROW_COUNT = 20;

    private final RemoteCollection collection;
    private final List<JsonNode> ids;
    private final Map<String, List<JsonNode>> fields = new HashMap<>();

    private CollectionSample(RemoteCollection collection) {
        this.collection = collection;
        this.ids = fetchIds(collection);
    }

    /** If the key can only write, warns and returns no samples. */
    static StoredValues of(RemoteCollection collection, Consumer<String> warnings) {
        try {
            return new CollectionSample(collection);
        } catch (HttpStatusException failure) {
            if (!failure.isForbidden()) throw failure;
            warnings.accept(
                    "the key lacks the role read, so the file alone determines the types of ids and"
                            + " fields.");
            return StoredValues.NONE;
        }
    }

    @Override
    public List<JsonNode> ids() {
        return ids;
    }

    private static List<JsonNode> fetchIds(RemoteCollection collection) {
        return collection
                .call(
                        "/query",
                        Map.of(
                                "return_ids_only",
                                true,
                                "include_deleted",
                                false,
                                "limit",
                                ID_COUNT))
                .path("result")
                .valueStream()
                .toList();
    }

    @Override
    public List<JsonNode> field(String name) {
        return fields.computeIfAbsent(name, this::fetch);
    }

    // In the result of /query, the row's id would hide a field named id.
    private List<JsonNode> fetch(String name) {
        String where = FilterTerm.not(FilterTerm.isNull(Operand.field(name))).text();
        return collection
                .call(
                        "/query_vectors",
                        Map.of("where", where, "include_deleted", false, "limit", ROW_COUNT))
                .path("result")
                .path(2)
                .valueStream()
                .map(row -> row.path(name))
                .toList();
    }
}
