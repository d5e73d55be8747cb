package io.lynse.coordinator.peer;

import io.lynse.metadata.ClusterImage;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Inspects {@code /required_collection} requests, which open or create a collection. Clients send
 * one before they use any collection.
 */
public final class RequiredCollectionRequest {

    public static final String PATH = "/required_collection";

    private RequiredCollectionRequest() {}

    /**
     * Returns whether the request only opens a collection in the image, which changes nothing and
     * needs no leader.
     */
    public static boolean onlyOpens(byte[] body, ClusterImage image) {
        JsonNode in;
        try {
            in = JsonMapper.shared().readTree(body);
        } catch (JacksonException malformed) {
            return false;
        }
        if (in.path("drop_if_exists").asBoolean(false)) return false;
        String database = in.path("database_name").asString("");
        String collection = in.path("collection_name").asString("");
        return image.collections().containsKey(database + "/" + collection);
    }
}
