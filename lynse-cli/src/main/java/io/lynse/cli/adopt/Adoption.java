package io.lynse.cli.adopt;

import io.lynse.cli.client.HttpStatusException;
import io.lynse.cli.client.LynseClient;
import io.lynse.cli.client.Target;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Copies the databases of a standalone node into a cluster, row by row, with ids, fields and index
 * mode. The source node is not modified.
 *
 * <p>Rows whose ids already exist in the cluster are skipped. An interrupted run can therefore be
 * resumed, and newer data is never overwritten.
 */
public final class Adoption {

    /** Limits each request to about 4 MB of JSON. */
    private static final int NUMBERS_PER_BATCH = 400_000;

    private static final int ROWS_PER_BATCH = 1_000;

    /** The index mode that a coordinator assigns to a new collection. */
    private static final String DEFAULT_INDEX_MODE = "FLAT-IP";

    private final LynseClient node;
    private final LynseClient cluster;
    private final Consumer<Adopted> listener;

    /**
     * The result for one collection.
     *
     * @param copied rows written by this run
     * @param existing rows that already existed in the cluster
     * @param deleted rows that were skipped because they have a tombstone on the node
     */
    public record Adopted(Target collection, long copied, long existing, long deleted) {}

    /**
     * Prepares the copy.
     *
     * @param listener called after each collection is copied
     */
    public Adoption(LynseClient node, LynseClient cluster, Consumer<Adopted> listener) {
        this.node = node;
        this.cluster = cluster;
        this.listener = listener;
    }

    /**
     * Copies all databases.
     *
     * @throws HttpStatusException if the node or the cluster rejects a request; rows that were
     *     already copied remain
     */
    public void run() {
        for (String database : node.databases()) {
            Map<String, Object> requestBody = Map.of("database_name", database);
            cluster.callWithRetry(
                    "/create_database", requestBody, HttpStatusException::isRetryableIfIdempotent);
            for (JsonNode collection :
                    node.call("/show_collections", requestBody).path("collections")) {
                listener.accept(adopt(new Target(database, collection.stringValue())));
            }
        }
    }

    private Adopted adopt(Target collection) {
        JsonNode config =
                node.call("/get_collection_config", requestBody(collection)).path("config");
        create(collection, config);
        Set<JsonNode> deleted =
                ids(node.call("/list_deleted_ids", requestBody(collection)).path("ids"));
        Set<JsonNode> existingIds = storedIds(cluster, collection);
        var missing = new ArrayList<JsonNode>();
        long existing = 0;
        for (JsonNode id : storedIds(node, collection)) {
            if (deleted.contains(id)) continue;
            if (existingIds.contains(id)) {
                existing++;
            } else {
                missing.add(id);
            }
        }
        int batch =
                Math.clamp(
                        NUMBERS_PER_BATCH / Math.max(1, config.path("dim").asInt()),
                        1,
                        ROWS_PER_BATCH);
        for (int from = 0; from < missing.size(); from += batch) {
            copy(collection, missing.subList(from, Math.min(from + batch, missing.size())));
        }
        // Also if an earlier run stopped just before this step.
        if (existing + missing.size() > 0) copyIndexMode(collection);
        return new Adopted(collection, missing.size(), existing, deleted.size());
    }

    private void create(Target collection, JsonNode config) {
        Map<String, Object> body = requestBody(collection);
        for (String property : List.of("dim", "dtypes", "description")) {
            if (!config.path(property).isMissingNode() && !config.path(property).isNull()) {
                body.put(property, config.path(property));
            }
        }
        cluster.callWithRetry(
                "/required_collection", body, HttpStatusException::isRetryableIfIdempotent);
    }

    private void copy(Target collection, List<JsonNode> ids) {
        JsonNode rows =
                node.call("/read_by_only_id", requestBody(collection, Map.of("id", ids)))
                        .path("item");
        Map<String, Object> body =
                requestBody(
                        collection,
                        Map.of(
                                "vectors",
                                rows.path(0),
                                "ids",
                                rows.path(1),
                                "fields",
                                rows.path(2)));
        // After a 504 the rows may exist, and a retry would be rejected.
        cluster.callWithRetry("/add", body, HttpStatusException::isTemporary);
    }

    /** Copies the index mode, unless a non-default mode was already chosen in the cluster. */
    private void copyIndexMode(Target collection) {
        String mode = indexMode(node, collection);
        String chosen = indexMode(cluster, collection);
        boolean isDefault = chosen == null || chosen.equals(DEFAULT_INDEX_MODE);
        if (mode != null && isDefault && !mode.equals(chosen)) {
            cluster.callWithRetry(
                    "/build_index",
                    requestBody(collection, Map.of("index_mode", mode)),
                    HttpStatusException::isRetryableIfIdempotent);
        }
    }

    private static @Nullable String indexMode(LynseClient from, Target collection) {
        return from.call("/index_mode", requestBody(collection))
                .path("index_mode")
                .stringValue(null);
    }

    private static Set<JsonNode> storedIds(LynseClient from, Target collection) {
        return ids(
                from.call("/query", requestBody(collection, Map.of("return_ids_only", true)))
                        .path("result"));
    }

    private static Set<JsonNode> ids(JsonNode list) {
        var ids = new LinkedHashSet<JsonNode>(); // keeps row order; 5 and "5" are different ids
        list.forEach(ids::add);
        return ids;
    }

    private static Map<String, Object> requestBody(Target collection) {
        return requestBody(collection, Map.of());
    }

    private static Map<String, Object> requestBody(Target collection, Map<String, ?> more) {
        var body = new HashMap<String, Object>(more);
        body.put("database_name", collection.database());
        body.put("collection_name", collection.collection());
        return body;
    }
}
