package io.lynse.cli.adopt;

import io.lynse.cli.client.HttpStatusException;
import io.lynse.cli.client.LynseClient;
import io.lynse.cli.client.LynseUnreachable;
import io.lynse.cli.client.Target;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Copies the databases of a standalone node or of a whole cluster into a cluster, row by row, with
 * ids, fields, description and index mode. The source is not modified.
 *
 * <p>Rows whose ids already exist in the destination are skipped. An interrupted run can therefore
 * be resumed, and newer data is never overwritten. A saved position would not be sufficient,
 * because each shard group commits its part of a batch independently.
 */
public final class Adoption {

    /** The API cannot list sparse vectors or blobs, so the warning applies to every source. */
    public static final String OMITTED_DATA_WARNING =
            "warning: log streams, sparse vectors, named vector fields and blobs are not copied. If"
                    + " the source has any, keep it until you have moved them.";

    /** Limits each request to about 4 MB of JSON. */
    private static final int NUMBERS_PER_BATCH = 400_000;

    private static final int ROWS_PER_BATCH = 1_000;

    /** The index mode that a coordinator assigns to a new collection. */
    private static final String DEFAULT_INDEX_MODE = "FLAT-IP";

    /** Makes a coordinator fail a read instead of omitting acknowledged writes. */
    private static final Map<String, String> STRONG_READ = Map.of("consistency", "strong");

    private final Endpoint source;
    private final Endpoint destination;
    private final Listener listener;

    /**
     * The result for one collection.
     *
     * @param copied rows written by this run
     * @param existing rows that already existed in the destination
     * @param deleted rows that were skipped because they have a tombstone in the source
     */
    public record Adopted(Target collection, long copied, long existing, long deleted) {}

    /** Receives the progress of the copy, one collection after another. */
    public interface Listener {

        /**
         * Called before the first batch and after each batch, if any row must be copied.
         *
         * @param rowsDone rows that the destination has, including the rows of earlier runs
         * @param rowsTotal live rows in the source, at least 1
         */
        void onProgress(Target collection, long rowsDone, long rowsTotal);

        /** Called before the destination builds an index. */
        void onIndexBuild(Target collection, String indexMode);

        /** Called when a collection is complete. */
        void onAdopted(Adopted result);
    }

    /**
     * Prepares the copy.
     *
     * @param source a standalone node, or any coordinator of the source cluster
     * @param destination any coordinator of the destination cluster
     */
    public Adoption(LynseClient source, LynseClient destination, Listener listener) {
        this.source = new Endpoint("source", source);
        this.destination = new Endpoint("destination", destination);
        this.listener = listener;
    }

    /**
     * Copies all databases.
     *
     * @throws AdoptionFailedException if a request fails
     */
    public void run() {
        for (String database : source.databases()) {
            Map<String, Object> requestBody = Map.of("database_name", database);
            destination.call("/create_database", requestBody);
            for (JsonNode collection :
                    source.call("/show_collections", requestBody).path("collections")) {
                listener.onAdopted(adopt(new Target(database, collection.stringValue())));
            }
        }
    }

    private Adopted adopt(Target collection) {
        JsonNode config =
                source.call("/get_collection_config", requestBody(collection)).path("config");
        create(collection, config);
        // Only a coordinator reports buckets. A member of a shard group rejects strong reads.
        Map<String, String> readOptions = config.has("bucket_count") ? STRONG_READ : Map.of();
        Set<JsonNode> deleted =
                ids(
                        source.call("/list_deleted_ids", requestBody(collection, readOptions))
                                .path("ids"));
        Set<JsonNode> existingIds = storedIds(destination, collection, STRONG_READ);
        var missing = new ArrayList<JsonNode>();
        long existing = 0;
        for (JsonNode id : storedIds(source, collection, readOptions)) {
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
        long total = existing + missing.size();
        if (!missing.isEmpty()) listener.onProgress(collection, existing, total);
        for (int from = 0; from < missing.size(); from += batch) {
            int to = Math.min(from + batch, missing.size());
            copy(collection, missing.subList(from, to), readOptions);
            listener.onProgress(collection, existing + to, total);
        }
        // Also if an earlier run stopped just before this step.
        if (total > 0) copyIndexMode(collection);
        return new Adopted(collection, missing.size(), existing, deleted.size());
    }

    private void create(Target collection, JsonNode config) {
        Map<String, Object> body = requestBody(collection);
        for (String property : List.of("dim", "dtypes", "description")) {
            if (!config.path(property).isMissingNode() && !config.path(property).isNull()) {
                body.put(property, config.path(property));
            }
        }
        destination.call("/required_collection", body);
    }

    private void copy(Target collection, List<JsonNode> ids, Map<String, String> readOptions) {
        Map<String, Object> read = requestBody(collection, readOptions);
        read.put("id", ids);
        JsonNode rows = source.call("/read_by_only_id", read).path("item");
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
        destination.call("/add", body, HttpStatusException::isTemporary);
    }

    /** Copies the index mode, unless a non-default mode was already chosen in the destination. */
    private void copyIndexMode(Target collection) {
        String mode = indexMode(source, collection);
        String chosen = indexMode(destination, collection);
        boolean isDefault = chosen == null || chosen.equals(DEFAULT_INDEX_MODE);
        if (mode != null && isDefault && !mode.equals(chosen)) {
            listener.onIndexBuild(collection, mode);
            destination.call("/build_index", requestBody(collection, Map.of("index_mode", mode)));
        }
    }

    private static @Nullable String indexMode(Endpoint from, Target collection) {
        return from.call("/index_mode", requestBody(collection))
                .path("index_mode")
                .stringValue(null);
    }

    private static Set<JsonNode> storedIds(
            Endpoint from, Target collection, Map<String, String> readOptions) {
        Map<String, Object> body = requestBody(collection, readOptions);
        body.put("return_ids_only", true);
        return ids(from.call("/query", body).path("result"));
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

    /** One side of the copy. Retries requests during a failover, and names the side in errors. */
    private record Endpoint(String side, LynseClient client) {

        List<String> databases() {
            return send(client::databases);
        }

        /** Sends an idempotent request. */
        JsonNode call(String path, Map<String, ?> body) {
            return call(path, body, HttpStatusException::isRetryableIfIdempotent);
        }

        JsonNode call(String path, Map<String, ?> body, Predicate<HttpStatusException> retryable) {
            return send(() -> client.callWithRetry(path, body, retryable));
        }

        private <T> T send(Supplier<T> request) {
            try {
                return request.get();
            } catch (HttpStatusException | LynseUnreachable failure) {
                throw new AdoptionFailedException(side, failure);
            }
        }
    }
}
