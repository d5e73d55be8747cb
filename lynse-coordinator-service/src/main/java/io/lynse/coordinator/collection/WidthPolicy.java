package io.lynse.coordinator.collection;

import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Topology;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.collection.CollectionDefinition;
import io.lynse.model.index.IndexMode;

import java.util.OptionalInt;

/**
 * Decides whether a collection would gain from more shards. More shards divide its rows, writes and
 * exact scans among more nodes. They also add a call to every search, and a resharding copies every
 * row, so small collections and small gains get no suggestion.
 */
public final class WidthPolicy {
    /** A shard is large from this many rows, or from this many bytes of main vectors. */
    private static final long LARGE_SHARD_ROWS = 500_000;

    private static final long LARGE_SHARD_BYTES = 512L << 20;

    /** No suggested shard is smaller than this fraction of a large one. */
    private static final int PARTS_PER_LARGE_SHARD = 5;

    private static final double GAIN_MIN = 1.25;

    private WidthPolicy() {}

    /**
     * Gives a new collection with a graph one shard, if it names no number and every node stores
     * every row. A graph search costs almost the same on a third of the rows, so each further shard
     * would repeat the work. Scans divide among shards, so other collections keep the default.
     */
    public static CollectionDefinition withInitialShards(
            CollectionDefinition definition, ClusterImage image) {
        // Qdrant's m = 0 selects a flat SQ8 mode, for small tenant scans or until a load has ended.
        IndexMode mode = definition.indexMode();
        return definition.spec().shards() == 0
                        && (mode.approximate() || mode.quantization() == IndexMode.Quantization.SQ8)
                        && image.topology() != null
                        && usefulShardsMax(image) == 1
                ? definition.withShards(1)
                : definition;
    }

    /** Returns the largest number of shards that puts a collection on additional nodes. */
    public static int usefulShardsMax(ClusterImage image) {
        Topology topology = image.topology();
        if (topology == null) return image.shardsMax();
        long nodes =
                topology.hostsWith(HostRole.INGEST).stream()
                        .filter(host -> !host.draining())
                        .count();
        // Up to the replication factor, every node already stores and indexes every row.
        return nodes <= topology.replicationFactor() ? 1 : (int) Math.min(nodes, image.shardsMax());
    }

    /** Returns whether the collection would get a suggestion if it were large enough. */
    public static boolean isNarrow(CollectionImage collection, int usefulShardsMax) {
        return collection.resharding() == null
                && usefulShardsMax >= GAIN_MIN * collection.table().groups().size();
    }

    /** Returns the number of shards to suggest, or empty if the collection should stay as it is. */
    public static OptionalInt suggest(CollectionImage collection, long rows, int usefulShardsMax) {
        double bytes = (double) rows * collection.dimension() * collection.elementType().bytes();
        double largeShards = Math.max((double) rows / LARGE_SHARD_ROWS, bytes / LARGE_SHARD_BYTES);
        if (!isNarrow(collection, usefulShardsMax)
                || largeShards < collection.table().groups().size()) return OptionalInt.empty();
        return OptionalInt.of((int) Math.min(usefulShardsMax, largeShards * PARTS_PER_LARGE_SHARD));
    }
}
