package io.lynse.cli.demo;

import io.lynse.cli.client.HttpStatusException;
import io.lynse.cli.client.LynseClient;
import io.lynse.cli.client.Target;

import tools.jackson.databind.JsonNode;

import java.util.Map;

/** Creates the sample's collections. Their description distinguishes them from a user's. */
final class SampleCollections {

    static final Target NATIVE = new Target("demo", "packages");

    /** The Qdrant-compatible API serves only one database, which is this one by default. */
    static final Target QDRANT = new Target("qdrant", "packages");

    /** Stored collections are recognized by this text, so it must not change. */
    private static final String DESCRIPTION = "Lynse sample data";

    private SampleCollections() {}

    /** Creates the database and the collection if they are missing. */
    static void createIfAbsent(LynseClient client, Target target, int dim, String dtype) {
        call(client, "/create_database", target, Map.of());
        if (call(client, "/is_collection_exists", target, Map.of()).path("exists").asBoolean())
            return;
        call(
                client,
                "/required_collection",
                target,
                Map.of("dim", dim, "dtypes", dtype, "description", DESCRIPTION));
    }

    /** Returns whether an existing collection was created for the sample. */
    static boolean isSample(LynseClient client, Target target) {
        JsonNode config = call(client, "/get_collection_config", target, Map.of()).path("config");
        return config.path("description").asString("").equals(DESCRIPTION);
    }

    private static JsonNode call(
            LynseClient client, String path, Target target, Map<String, ?> options) {
        Map<String, Object> body = LynseClient.requestBody(target);
        body.putAll(options);
        return client.callWithRetry(path, body, HttpStatusException::isRetryableIfIdempotent);
    }
}
