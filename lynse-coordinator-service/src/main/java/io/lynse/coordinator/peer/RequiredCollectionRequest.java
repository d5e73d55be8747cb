package io.lynse.coordinator.peer;

import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.model.collection.CollectionOptions;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.version.FormatLevel;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Inspects {@code /required_collection} requests, which open or create a collection. Clients send
 * one before they use any collection.
 */
public final class RequiredCollectionRequest {

    public static final String PATH = "/required_collection";

    private static final String AUTO_COMPACT = CollectionProperties.AUTO_COMPACT;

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
        if (in.path("drop_if_exists").asBoolean(false) || changesProperties(in)) return false;
        String database = in.path("database_name").asString("");
        String collection = in.path("collection_name").asString("");
        return image.collections().containsKey(database + "/" + collection)
                || image.aliasesOf(database).containsKey(collection);
    }

    /**
     * Rejects a request with {@code shards} or a property if it could be forwarded to an older
     * leader, which would ignore the option.
     *
     * @throws LynseException Unavailable, with the outdated coordinator
     */
    public static void requireLeaderSupport(byte[] body, ClusterImage image) {
        try {
            JsonNode in = JsonMapper.shared().readTree(body);
            if (!in.hasNonNull("shards") && !changesProperties(in)) return;
        } catch (JacksonException malformed) {
            return; // the leader reports the error
        }
        LeaderSupport.require(image, FormatLevel.ROW_CHANGES, "collection options or properties");
    }

    private static boolean changesProperties(JsonNode request) {
        return request.hasNonNull(AUTO_COMPACT)
                || request.hasNonNull("properties")
                || CollectionOptions.NAMES.stream().anyMatch(request::hasNonNull);
    }
}
