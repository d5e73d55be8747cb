package io.lynse.cli.adopt;

import io.lynse.cli.client.HttpStatusException;
import io.lynse.cli.client.LynseClient;
import io.lynse.cli.client.Retry;
import io.lynse.cli.client.Target;
import io.lynse.model.attachment.RemovedVectors;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Reads a collection on one side of the copy, and holds one page at a time. */
final class CollectionReader {
    static final String ROWS = "rows";
    static final String SPARSE_VECTORS = "sparse vectors";
    static final String BLOBS = "blobs";

    private static final long PAGE_BYTES = 4 << 20;
    private static final int PAGE_ROWS_MAX = 1_000;

    /** The size of a row is unknown before the first page. */
    private static final int FIRST_PAGE_ROWS = 16;

    private final Endpoint endpoint;
    private final Target collection;
    private final JsonNode config;
    private final String consistency;
    private int pageRowsMax = PAGE_ROWS_MAX;

    CollectionReader(Endpoint endpoint, Target collection) {
        this.endpoint = endpoint;
        this.collection = collection;
        config =
                endpoint.call("/get_collection_config", LynseClient.requestBody(collection))
                        .path("config");
        // A strong read fails instead of omitting acknowledged writes. Only a coordinator reports
        // buckets, and a member of a shard group rejects strong reads.
        consistency = config.has("bucket_count") ? "strong" : "default";
    }

    /** Returns the kind of the vectors of a named field. */
    static String namedVectors(String field) {
        return "vectors of field " + field;
    }

    /** Returns the kind of the sparse vectors with a name. */
    static String namedSparseVectors(String name) {
        return "sparse vectors named " + name;
    }

    JsonNode config() {
        return config;
    }

    RemovedVectors removedVectors() {
        var properties = new TreeMap<String, String>();
        config.path("properties")
                .forEachEntry((key, value) -> properties.put(key, value.asString()));
        return RemovedVectors.of(properties);
    }

    JsonNode stats() {
        return endpoint.call("/stats", body(Map.of())).path("stats");
    }

    /** Returns the main vector, named {@code default}, and the named fields. */
    Map<String, JsonNode> vectorFields() {
        var fields = new LinkedHashMap<String, JsonNode>();
        endpoint.call("/list_vector_fields", body(Map.of("include_params", true)))
                .path("fields")
                .forEach(field -> fields.put(field.path("name").stringValue(), field));
        return fields;
    }

    /** Passes each page of {@code /query_vectors} with live rows to the consumer. */
    void readRows(Consumer<JsonNode> pages) {
        readPages("/query_vectors", Map.of("include_deleted", false), pages);
    }

    /** Passes the kind and the id of every row, attached vector and blob to the consumer. */
    void readInventory(boolean includeDeleted, BiConsumer<String, JsonNode> items) {
        readPages(
                "/query",
                Map.of("return_ids_only", true, "include_deleted", includeDeleted),
                page -> {
                    JsonNode ids = page.path("result");
                    for (int row = 0; row < ids.size(); row++) {
                        JsonNode attached = page.path("attachments").path(row);
                        items.accept(ROWS, ids.get(row));
                        if (attached.has("sparse")) items.accept(SPARSE_VECTORS, ids.get(row));
                        for (String field : attached.path("named").propertyNames()) {
                            items.accept(namedVectors(field), ids.get(row));
                        }
                        for (String name : attached.path("named_sparse").propertyNames()) {
                            items.accept(namedSparseVectors(name), ids.get(row));
                        }
                    }
                });
        readBlobKeys(key -> items.accept(BLOBS, key));
    }

    void readBlobKeys(Consumer<JsonNode> keys) {
        Map<String, Object> body = body(Map.of());
        while (true) {
            JsonNode page = endpoint.call("/list_blobs", body);
            page.path("keys").forEach(keys);
            if (!page.path("next_cursor").isString()) return;
            body.put("cursor", page.path("next_cursor"));
        }
    }

    byte[] readBlob(String key) {
        String path = "/read_blob?consistency=" + consistency + "&" + blobQuery(key);
        return endpoint.retry(() -> endpoint.client().getBytes(path));
    }

    /** Returns the query parameters that name a blob. */
    String blobQuery(String key) {
        return "database_name=%s&collection_name=%s&key=%s"
                .formatted(
                        collection.database(),
                        collection.collection(),
                        URLEncoder.encode(key, StandardCharsets.UTF_8).replace("+", "%20"));
    }

    private void readPages(String path, Map<String, ?> options, Consumer<JsonNode> pages) {
        Map<String, Object> body = body(options);
        body.put("include_attachments", true);
        long rows = FIRST_PAGE_ROWS;
        while (true) {
            long wanted = rows;
            byte[] response = endpoint.send(() -> fetch(path, body, wanted));
            JsonNode page = JsonMapper.shared().readTree(response).path("params");
            if (!page.has("attachments")) throw endpoint.tooOld();
            stripRemovedVectors(page);
            pages.accept(page);
            if (!page.path("next_cursor").isString()) return;
            body.put("cursor", page.path("next_cursor"));
            rows = PAGE_BYTES * page.path("attachments").size() / response.length;
        }
    }

    /** The server returns a removed vector until its row is purged. */
    private void stripRemovedVectors(JsonNode page) {
        RemovedVectors removed = removedVectors();
        if (removed.isEmpty()) return;
        for (JsonNode row : page.path("attachments")) {
            if (removed.hasMain()) ((ObjectNode) row).put("no_vector", true);
            if (row.path("named") instanceof ObjectNode named) named.remove(removed.fields());
            if (row.path("named_sparse") instanceof ObjectNode sparse)
                sparse.remove(removed.sparseNames());
        }
    }

    /** Reads a page, and halves its size while it exceeds a limit of the server. */
    private byte[] fetch(String path, Map<String, Object> body, long rows) {
        while (true) {
            int limit = Math.clamp(rows, 1, pageRowsMax);
            body.put("limit", limit);
            try {
                return Retry.get(
                        HttpStatusException::isRetryableIfIdempotent,
                        () -> endpoint.client().callForBytes(path, body));
            } catch (HttpStatusException failure) {
                // A limit above the server's --max-top-k is a bad request.
                if (limit == 1 || !(failure.isTooLarge() || failure.isBadRequest())) throw failure;
                pageRowsMax = limit / 2;
            }
        }
    }

    private Map<String, Object> body(Map<String, ?> options) {
        var body = new HashMap<String, Object>(options);
        body.putAll(LynseClient.requestBody(collection));
        if (consistency.equals("strong")) body.put("consistency", consistency);
        return body;
    }
}
