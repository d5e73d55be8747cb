package io.lynse.cli.adopt;

import io.lynse.cli.client.HttpFailure;
import io.lynse.cli.client.LynseClient;
import io.lynse.cli.client.Target;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Copies the databases of a standalone node into a cluster, row by row, with ids, fields and index mode. The source node is not modified.
 *
 * <p>Rows whose ids already exist in the cluster are skipped. An interrupted run can therefore be resumed, and newer data is never overwritten.
 */
public final class Adoption {

    /** Limits each request to about 4 MB of JSON. */
    private static final int NUMBERS_PER_BATCH = 400_000;
    private static final int ROWS_PER_BATCH = 1_000;
    /** The index mode that a coordinator assigns to a new collection. */
    private static final String CLUSTER_DEFAULT = "FLAT-IP";

    private final LynseClient node;
    private final LynseClient cluster;
    private final Consumer<Adopted> told;

    /**
     * The result for one collection.
     *
     * @param copied rows written by this run
     * @param there rows that already existed in the cluster
     * @param deleted rows that were skipped because they have a tombstone on the node
     */
    public record Adopted(Target collection, long copied, long there, long deleted) {}

    /**
     * Prepares the copy.
     *
     * @param told called after each collection is copied
     */
    public Adoption(LynseClient node, LynseClient cluster, Consumer<Adopted> told) {
        this.node = node;
        this.cluster = cluster;
        this.told = told;
    }

    /**
     * Copies all databases.
     *
     * @throws HttpFailure if the node or the cluster rejects a request; rows that were already copied remain
     */
    public void run() {
        for (String database : node.databases()) {
            Map<String, Object> named = Map.of("database_name", database);
            cluster.change("/create_database", named, HttpFailure::isUndecided);
            for (JsonNode collection : node.call("/show_collections", named).path("collections")) {
                told.accept(adopt(new Target(database, collection.stringValue())));
            }
        }
    }

    private Adopted adopt(Target collection) {
        JsonNode config = node.call("/get_collection_config", named(collection)).path("config");
        create(collection, config);
        Set<JsonNode> deleted = ids(node.call("/list_deleted_ids", named(collection)).path("ids"));
        Set<JsonNode> there = stored(cluster, collection);
        var missing = new ArrayList<JsonNode>();
        long known = 0;
        for (JsonNode id : stored(node, collection)) {
            if (deleted.contains(id)) continue;
            if (there.contains(id)) known++;
            else missing.add(id);
        }
        int batch = Math.clamp(NUMBERS_PER_BATCH / Math.max(1, config.path("dim").asInt()), 1, ROWS_PER_BATCH);
        for (int from = 0; from < missing.size(); from += batch) copy(collection, missing.subList(from, Math.min(from + batch, missing.size())));
        if (known + missing.size() > 0) index(collection); // also if an earlier run stopped just before this step
        return new Adopted(collection, missing.size(), known, deleted.size());
    }

    private void create(Target collection, JsonNode config) {
        Map<String, Object> body = named(collection);
        for (String property : List.of("dim", "dtypes", "description")) {
            if (!config.path(property).isMissingNode() && !config.path(property).isNull()) body.put(property, config.path(property));
        }
        cluster.change("/required_collection", body, HttpFailure::isUndecided);
    }

    private void copy(Target collection, List<JsonNode> ids) {
        JsonNode rows = node.call("/read_by_only_id", named(collection, Map.of("id", ids))).path("item");
        Map<String, Object> body = named(collection, Map.of("vectors", rows.path(0), "ids", rows.path(1), "fields", rows.path(2)));
        cluster.change("/add", body, HttpFailure::isTemporary); // after a 504 the rows may exist, and a retry would be rejected
    }

    /** Copies the index mode, unless a non-default mode was already chosen in the cluster. */
    private void index(Target collection) {
        String mode = indexMode(node, collection);
        String chosen = indexMode(cluster, collection);
        boolean isFree = chosen == null || chosen.equals(CLUSTER_DEFAULT);
        if (mode != null && isFree && !mode.equals(chosen)) cluster.change("/build_index", named(collection, Map.of("index_mode", mode)), HttpFailure::isUndecided);
    }

    private static @Nullable String indexMode(LynseClient from, Target collection) {
        return from.call("/index_mode", named(collection)).path("index_mode").stringValue(null);
    }

    private static Set<JsonNode> stored(LynseClient from, Target collection) {
        return ids(from.call("/query", named(collection, Map.of("return_ids_only", true))).path("result"));
    }

    private static Set<JsonNode> ids(JsonNode list) {
        var ids = new LinkedHashSet<JsonNode>(); // keeps row order; 5 and "5" are different ids
        list.forEach(ids::add);
        return ids;
    }

    private static Map<String, Object> named(Target collection) {
        return named(collection, Map.of());
    }

    private static Map<String, Object> named(Target collection, Map<String, ?> more) {
        var body = new HashMap<String, Object>(more);
        body.put("database_name", collection.database());
        body.put("collection_name", collection.collection());
        return body;
    }
}
