package io.lynse.storage.dataset;

import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/**
 * The files of a {@link Dataset}, as checkpoints and recovery use them. One checkpoint runs at a
 * time, concurrently with the apply thread. It calls {@link #prepareCommits}, writes the catalog
 * file, and then calls {@link #finishCommits}, so that no collection is ever ahead of the catalog
 * on disk.
 */
public interface DatasetFiles {

    /**
     * Flushes and fsyncs every changed collection. A restart ignores these files until the commit
     * is finished.
     */
    void prepareCommits(Lsn applied);

    /** Makes the prepared commits the ones that a restart opens. */
    void finishCommits();

    /**
     * Returns the LSN up to which the committed files of a collection contain every entry that
     * concerns it.
     *
     * @param applied every entry up to this LSN is applied
     */
    Lsn flushedLsn(CollectionId id, Lsn applied);

    /**
     * Returns the LSN that the last commit of a collection records, or {@link Lsn#NONE} if it has
     * none or has failed.
     */
    Lsn committedLsn(CollectionId id);

    /** Returns the last entry that a collection contains, in memory or in its files. */
    Lsn appliedLsn(CollectionId id);

    /**
     * Pins the last commit of a collection and adds the pin to {@code pins}. Adds nothing if there
     * is no commit.
     *
     * @return the {@link #flushedLsn}, or null if the collection was dropped
     */
    @Nullable Lsn pinCommit(CollectionId id, Lsn applied, Map<CollectionId, CommitPin> pins);

    /** Returns why a collection is unavailable, or null if it is available or does not exist. */
    @Nullable String unavailableReason(CollectionId id);

    /** Closes a collection that cannot be recovered and keeps its files. */
    void markUnavailable(CollectionId id, Lsn flushed, CollectionUnavailableException cause);

    /**
     * Returns whether a merge, an upload or an expiry has replaced files that only a new commit
     * releases. A dataset that requests a checkpoint after each merge need not report them.
     */
    default boolean hasReplacedFiles() {
        return false;
    }

    /**
     * Returns whether a replay would be slow, however small the entries since the last checkpoint
     * are.
     */
    default boolean hasSlowReplay() {
        return false;
    }

    /**
     * Opens a closed collection before an entry for it is appended, so that the apply thread need
     * not. {@link #unavailableReason} reports a lasting failure. Blocks.
     *
     * @throws io.lynse.error.LynseException Unavailable after a temporary failure
     */
    default void prepareWrite(CollectionId id) {}

    /**
     * Returns the cost of a commit that does not depend on the size of the changes, in bytes. Does
     * not block.
     */
    default long fixedCommitBytes() {
        return 0;
    }

    /** Returns whether the directory of a dropped collection still exists. */
    boolean hasDroppedDirectories();

    /**
     * Deletes the directories of dropped collections that are no longer needed.
     *
     * @param persisted the LSN of the catalog on disk. The directory of a later drop is kept,
     *     because a crash would restore the collection without its files.
     * @param retained the LSNs of retained checkpoints, which may still contain dropped collections
     */
    void deleteDroppedDirectories(Lsn persisted, List<Lsn> retained);

    /**
     * Returns the progress of erasing deleted data. The dataset requests a checkpoint when it
     * advances.
     */
    default Erasure erasure() {
        return Erasure.NONE;
    }
}
