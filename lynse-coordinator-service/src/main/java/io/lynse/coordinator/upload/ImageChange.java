package io.lynse.coordinator.upload;

import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;

import java.util.List;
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
                        && stored.databases().equals(current.databases())
                        && withoutCounters(stored).equals(withoutCounters(current));
        if (!sameSchema) return SCHEMA;
        return stored.collections().equals(current.collections()) ? NONE : ID_COUNTERS;
    }

    private static List<CollectionImage> withoutCounters(ClusterImage image) {
        return image.collections().values().stream().map(each -> each.withNextId(0)).toList();
    }
}
