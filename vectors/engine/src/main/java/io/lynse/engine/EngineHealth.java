package io.lynse.engine;

import io.lynse.engine.resources.BudgetUsage;
import io.lynse.error.LynseException;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.storage.LocalReplica;
import io.lynse.storage.Store;
import io.lynse.storage.disk.DiskGuard;
import io.lynse.storage.disk.DiskLevel;
import io.lynse.storage.integrity.ScrubStats;
import io.lynse.storage.log.RetainedRange;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * The health of a node, for probes, metrics and operators. See {@link Engine#health}. No method
 * blocks, and all work in quarantine except {@link #disk} and {@link #retainedLog}.
 */
public final class EngineHealth {

    private final LocalReplica replica;
    private final EngineResources resources;

    EngineHealth(LocalReplica replica, EngineResources resources) {
        this.replica = replica;
        this.resources = resources;
    }

    /**
     * Returns why the node, or one of its collections, rejects writes until the process restarts.
     * Returns null if there is no such failure.
     */
    public @Nullable String fatalFailure() {
        return replica.writeFailure();
    }

    /**
     * Returns whether the JIT warm-up is running or waiting for idle CPU time. See {@link
     * EngineSettings#warmUp}.
     */
    public boolean isWarmingUp() {
        VectorDataset dataset = datasetIfOpen();
        return dataset != null && dataset.isWarmingUp();
    }

    /**
     * Returns the disk space monitor.
     *
     * @throws LynseException Unavailable in quarantine
     */
    public DiskGuard disk() {
        return replica.requireStore().diskGuard();
    }

    /** Returns the last measured free disk space, or -1 while the store is closed. */
    public long diskFreeBytes() {
        Store store = replica.storeIfOpen();
        return store == null ? -1 : store.diskGuard().freeBytes();
    }

    /** Returns whether writes are rejected because the disk is full. */
    public boolean isFull() {
        Store store = replica.storeIfOpen();
        return store != null && store.diskGuard().level() == DiskLevel.FULL;
    }

    /** Returns the level of the free disk space. A stalled log counts as a full disk. */
    public DiskLevel diskLevel() {
        Store store = replica.storeIfOpen();
        if (store == null) return DiskLevel.OK;
        return store.isLogStalled() ? DiskLevel.FULL : store.diskGuard().level();
    }

    /** Returns whether log writes are stalled because the disk is full. */
    public boolean isStalled() {
        Store store = replica.storeIfOpen();
        return store != null && store.isLogStalled();
    }

    /**
     * Returns how long the log's current disk operation has been running, including any wait for
     * free space, or zero if there is none.
     */
    public Duration currentIoDuration() {
        Store store = replica.storeIfOpen();
        return store == null ? Duration.ZERO : store.currentIoDuration();
    }

    /**
     * Returns the size of the log and the claims that retain it.
     *
     * @throws LynseException Unavailable in quarantine
     */
    public RetainedRange retainedLog() {
        return replica.requireStore().retainedLog();
    }

    /**
     * Returns the collections whose checksums are still being verified, because they were too large
     * to verify when they were opened, or have been closed since the start. They serve requests in
     * the meantime. Rows returned with their vectors are verified against their hashes, but a
     * search may miss a row whose vector is corrupt. Corruption makes the collection unavailable.
     */
    public List<CollectionId> verifying() {
        VectorDataset dataset = datasetIfOpen();
        return dataset == null ? List.of() : dataset.collections.verifying();
    }

    /**
     * Returns the statistics of the background scrub. See {@link
     * EngineSettings#scrubBytesPerSecond}.
     */
    public ScrubStats scrubStats() {
        Store store = replica.storeIfOpen();
        return store == null ? ScrubStats.EMPTY : store.scrubStats();
    }

    /**
     * Returns the reason for each collection that rejects reads and writes because its files are
     * corrupt or have failed, sorted by name. This includes collections that are waiting for disk
     * space, and the unavailable parts of a second dataset.
     */
    public SortedMap<CollectionName, String> unavailableCollections() {
        return replica.unavailableCollections();
    }

    /**
     * Returns the unavailable collections that this node has lost permanently: those that are
     * corrupt, or failed for a reason other than lack of disk space, file descriptors or memory.
     */
    public SortedMap<CollectionName, String> corruptCollections() {
        return replica.corruptCollections();
    }

    /** Returns the collections that are open or have failed, without the hidden ones for blobs. */
    public List<CollectionId> openCollections() {
        VectorDataset dataset = datasetIfOpen();
        if (dataset == null) return List.of();
        return dataset.collections.activeIds().stream()
                .filter(id -> dataset.catalog().byId(id).isPresent())
                .toList();
    }

    /** Returns how often a collection has been opened or created since the store was opened. */
    public long collectionOpenings() {
        VectorDataset dataset = datasetIfOpen();
        return dataset == null ? 0 : dataset.collections.openings();
    }

    /** Returns the number of collections that all engines of the process keep open together. */
    public int openCollectionsMax() {
        return resources.openCollections.limit();
    }

    /** Returns the use of each memory budget for indexes in the whole process, by metric label. */
    public Map<String, BudgetUsage> indexMemory() {
        return Map.of(
                "graph",
                resources.graphBuilds.usage(),
                "quantized",
                resources.quantizedVectors.usage(),
                "code_index",
                resources.codeIndexes.usage(),
                "field_index",
                resources.segmentIndexes.usage());
    }

    /** Returns the rows that the queries of the whole process have scanned for lack of an index. */
    public long unindexedRows() {
        return resources.segmentIndexes.scannedRows();
    }

    /** Returns the off-heap memory used by quantized vectors. */
    public long quantizedBytes() {
        return resources.quantizedVectors.bytes();
    }

    private @Nullable VectorDataset datasetIfOpen() {
        Store store = replica.storeIfOpen();
        return store == null ? null : store.dataset(VectorDataset.class);
    }
}
