package io.lynse.objectstore.layout;

import io.lynse.objectstore.store.ObjectStoreException;

import java.time.Instant;

/**
 * The origin of a restored cluster or standalone node. The plan is stored before the restore starts
 * and is never deleted. An interrupted restore resumes from it. It also marks the cluster as the
 * successor of its source, and stops the source from deleting objects that the cluster needs.
 * {@link ObjectCodec} describes the format.
 *
 * @param cluster the id of the restored cluster
 * @param created stored in milliseconds
 * @param source a backup, or the result of {@link BucketReader#latestState}
 */
public record StoredRestorePlan(String cluster, Instant created, StoredBackup source) {

    public StoredRestorePlan {
        created = Instant.ofEpochMilli(created.toEpochMilli());
    }

    public String key() {
        return BucketLayout.restorePlan(cluster);
    }

    public byte[] encode() {
        return ObjectCodec.encode(this);
    }

    /**
     * Decodes a restore plan.
     *
     * @param location the origin of the bytes, for error messages
     * @throws ObjectStoreException if the bytes are corrupt or have a newer format version
     */
    public static StoredRestorePlan decode(byte[] bytes, String location) {
        return ObjectCodec.decodeRestorePlan(bytes, location);
    }
}
