package io.lynse.snapshots;

import io.lynse.model.collection.CollectionName;

/**
 * The data that a key must reach to use some snapshots or exports.
 *
 * @param database empty if only unlimited keys reach the files
 * @param collection empty if a key needs the whole database
 */
public record SnapshotOwner(String database, String collection) {
    public static final SnapshotOwner UNLIMITED_KEYS = new SnapshotOwner("", "");

    public static SnapshotOwner of(String database) {
        return new SnapshotOwner(database, "");
    }

    public static SnapshotOwner of(CollectionName name) {
        return new SnapshotOwner(name.database(), name.collection());
    }
}
