package io.lynse.storage.dataset;

import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionName;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.storage.entry.Operation;

import org.jspecify.annotations.Nullable;

import java.util.SortedMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The state machine on top of the log: a set of collections, each with its own directory, and a
 * catalog that lists them.
 *
 * <p>Storage owns the log, commit tracking, deduplication and the order of checkpoint steps. A
 * dataset owns the meaning of entries and the files of its collections. Each collection persists on
 * its own schedule, so after a restart it may be behind the catalog. Storage then passes the
 * missing entries to {@link #reapply}.
 *
 * <p>Methods are thread-safe unless they are documented to run on the apply thread. During
 * recovery, the thread that opens the store acts as the apply thread.
 */
public interface Dataset extends AutoCloseable {

    /**
     * The store operations that a running dataset may call. No call blocks.
     *
     * @param requestCheckpoint schedules a checkpoint
     * @param diskExhausted whether background writes should wait for free disk space
     * @param diskLow whether files that only make reads faster should not be written
     * @param hasPendingDrop whether a drop that this node has accepted is not applied yet
     */
    record Host(
            Runnable requestCheckpoint,
            BooleanSupplier diskExhausted,
            BooleanSupplier diskLow,
            BooleanSupplier hasPendingDrop) {}

    /** A consistent view of all rows, retained until it is closed. */
    interface ChecksumView extends AutoCloseable {

        /**
         * Computes the checksum on the process's checksum thread. Returns null if a collection
         * cannot be read.
         */
        @Nullable StateChecksum compute();

        @Override
        void close();
    }

    /** Returns whether the operation was decoded by this dataset's format. */
    boolean accepts(Operation operation);

    /**
     * Returns this dataset, or its part of the given type if it combines several.
     *
     * @throws ClassCastException if there is none
     */
    default <D extends Dataset> D as(Class<D> type) {
        return type.cast(this);
    }

    /** Starts background work. Storage calls this once, after log replay. */
    void start(Host host);

    /** Returns the current catalog. */
    DatasetCatalog catalog();

    /** Returns the operations on files that checkpoints and recovery use. */
    DatasetFiles files();

    /**
     * Applies a committed entry, on the apply thread and in LSN order. The result must depend only
     * on earlier entries. An entry that cannot take effect changes nothing and returns {@link
     * ApplyResult.Rejected}.
     *
     * @throws CollectionUnavailableException if the files of the target collection failed; the
     *     entry stays in the log
     */
    ApplyResult.Result apply(Lsn lsn, Operation operation);

    /**
     * Applies an entry that the catalog already includes, on the apply thread. Only a collection
     * that lacks the entry may change. Storage skips the entries that {@link #apply} has rejected
     * with {@code Sealed}.
     *
     * @throws CollectionUnavailableException as {@link #apply}
     */
    ApplyResult.Result reapply(Lsn lsn, Operation operation);

    /**
     * Returns whether a collection failed for lack of disk space or file descriptors and waits for
     * {@link #reopenAfterShortage}.
     */
    boolean failedOnShortage();

    /**
     * Reopens the collections that failed for lack of disk space or file descriptors, on the apply
     * thread and while no checkpoint runs.
     *
     * @param applied the last applied entry
     * @param replayAfter replays the entries after the given LSN, up to {@code applied}
     */
    void reopenAfterShortage(Lsn applied, Consumer<Lsn> replayAfter);

    /** Reads all stored data once at a limited rate. Returns whether all of it is intact. */
    boolean scrub(ScrubRateLimiter rateLimiter);

    /** Announces the final checkpoint, and verifies the files that it can rewrite from memory. */
    default void beforeFinalCheckpoint() {}

    /**
     * Retains the current rows for a checksum, on the apply thread. Returns null if a collection is
     * unavailable.
     */
    @Nullable ChecksumView checksumView();

    /**
     * Returns the collections that this replica has lost permanently, each with the reason, sorted
     * by name.
     */
    SortedMap<CollectionName, String> corruptCollections();

    /** Returns the corrupt collections and those that wait for disk space, each with the reason. */
    default SortedMap<CollectionName, String> unavailableCollections() {
        return corruptCollections();
    }

    /**
     * Returns why a collection stays unavailable until the process restarts, or null if there is no
     * such collection.
     */
    @Nullable String restartReason();

    /**
     * Returns why a collection is unavailable because the process may not access its files, or
     * null. The files are intact, so the collection is not among the {@link #corruptCollections}.
     */
    @Nullable String permissionFailure();

    /**
     * Closes all files without committing them, and returns the dataset's share of the process's
     * resources.
     */
    @Override
    void close();
}
