package io.lynse.metadata;

import io.lynse.model.attachment.VectorField;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionProperties;

import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** Computes an upper bound of a collection's size in an encoded image, without encoding it. */
final class EncodedSizeBound {

    // These sizes cover the numbers, the index modes, and the tags and lengths of protobuf.
    private static final int COLLECTION_BYTES = 112;
    private static final int GENERATION_BYTES = 48;
    private static final int VECTOR_FIELD_BYTES = 256;
    private static final int PROPERTY_BYTES = 13;
    private static final int TEXT_BYTES = 6;

    private EncodedSizeBound() {}

    static long of(CollectionImage collection) {
        CollectionProperties properties = collection.properties();
        long bytes =
                COLLECTION_BYTES
                        + of(collection.name().toString())
                        + of(Objects.requireNonNullElse(collection.description(), ""))
                        + of(collection.indexParameters())
                        + of(collection.table())
                        + properties.bytes()
                        + (long) PROPERTY_BYTES * properties.values().size();
        for (String alias : collection.aliases()) bytes += of(alias);
        for (VectorField field : collection.vectorFields())
            bytes += VECTOR_FIELD_BYTES + of(field.name());
        if (collection.resharding() != null) {
            for (Generation generation : collection.generations())
                bytes += GENERATION_BYTES + of(generation.table());
        }
        return bytes;
    }

    private static long of(BucketTable table) {
        long bytes = table.isStriped() ? 0 : (long) Short.BYTES * table.bucketCount();
        for (ShardGroupId group : table.groups()) bytes += of(group.value());
        return bytes;
    }

    private static long of(String text) {
        return TEXT_BYTES + (long) text.getBytes(StandardCharsets.UTF_8).length;
    }
}
