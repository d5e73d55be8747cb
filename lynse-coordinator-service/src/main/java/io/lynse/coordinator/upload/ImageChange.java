package io.lynse.coordinator.upload;

import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;

import java.util.Iterator;
import java.util.Objects;

/**
 * How two images differ for a restore. A restore forms a new cluster, so it needs no members,
 * epochs, hosts or leases. A failover therefore causes no upload.
 */
enum ImageChange {
    NONE,
    /** Only ids were allocated. This happens continuously under load. */
    ID_COUNTERS,
    /** The groups, databases, collections or cluster-wide settings differ. */
    SCHEMA;

    static ImageChange between(ClusterImage stored, ClusterImage current) {
        boolean sameSchema =
                stored.bucketCount() == current.bucketCount()
                        && stored.formatLevel() == current.formatLevel()
                        && stored.durability().equals(current.durability())
                        && Objects.equals(stored.logSettings(), current.logSettings())
                        && stored.nextCollectionId() == current.nextCollectionId()
                        && stored.groups().keySet().equals(current.groups().keySet())
                        && stored.groupCounts().equals(current.groupCounts())
                        && stored.databases().equals(current.databases())
                        && stored.collections().size() == current.collections().size();
        if (!sameSchema) return SCHEMA;
        if (stored.collections() == current.collections()) return NONE;
        ImageChange change = NONE;
        Iterator<CollectionImage> earlier = stored.collections().values().iterator();
        for (CollectionImage after : current.collections().values()) {
            CollectionImage before = earlier.next();
            if (before.equals(after)) continue;
            if (!before.withNextId(after.nextId()).equals(after)) return SCHEMA;
            change = ID_COUNTERS;
        }
        return change;
    }
}
