package io.lynse.qdrant.api;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;

import io.lynse.qdrant.model.QdrantErrors;

import java.util.Set;

/** Refuses shard keys in any request, so that none is ignored. */
final class ShardKeys {
    private static final String SELECTOR = "shard_key_selector";

    /** The fields that contain further requests with their own selector. */
    private static final Set<String> PARTS =
            Set.of(
                    "operations",
                    "search_points",
                    "recommend_points",
                    "discover_points",
                    "query_points",
                    "prefetch",
                    "lookup_from",
                    "upsert",
                    "set_payload",
                    "overwrite_payload",
                    "delete_payload",
                    "update_vectors",
                    "delete_vectors",
                    "delete_points",
                    "clear_payload");

    private ShardKeys() {}

    static void refuse(Message request) {
        for (FieldDescriptor field : request.getDescriptorForType().getFields()) {
            if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) continue;
            if (field.getName().equals(SELECTOR)) {
                if (request.hasField(field))
                    throw QdrantErrors.unsupported("shard keys (shard_key)");
            } else if (PARTS.contains(field.getName())) {
                refuseIn(request, field);
            }
        }
    }

    private static void refuseIn(Message request, FieldDescriptor field) {
        if (field.isRepeated()) {
            for (int i = 0; i < request.getRepeatedFieldCount(field); i++)
                refuse((Message) request.getRepeatedField(field, i));
        } else if (request.hasField(field)) {
            refuse((Message) request.getField(field));
        }
    }
}
