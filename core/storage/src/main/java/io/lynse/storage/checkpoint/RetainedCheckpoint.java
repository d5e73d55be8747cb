package io.lynse.storage.checkpoint;

import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.storage.apply.Applier;
import io.lynse.storage.dataset.CommitPin;
import io.lynse.storage.dataset.DatasetFiles;
import io.lynse.storage.dataset.StoredCollection;
import io.lynse.storage.log.LogPin;
import io.lynse.storage.log.WriteAheadLog;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;

/**
 * Retains the files of a checkpoint despite later writes, merges and drops: the commits that its
 * catalog names, and the log after them. For a {@link Checkpoints.Lease}, the directories of
 * dropped collections are retained too.
 *
 * @param image the catalog that was written with the commits
 * @param flushedLsn for each collection, the LSN up to which its files contain all entries
 * @param commits the pinned commit of each collection that has one
 */
public record RetainedCheckpoint(
        Applier.Image image,
        Map<CollectionId, Lsn> flushedLsn,
        Map<CollectionId, CommitPin> commits,
        LogPin log)
        implements AutoCloseable {

    /**
     * Retains the checkpoint that was just committed. Call before the log is trimmed.
     *
     * @param owner a human-readable name of the holder
     * @param reason a human-readable purpose
     * @param onExpiry called when the pin expires, before any data is deleted. It must close the
     *     returned object.
     * @return null if a collection was dropped in the meantime. Nothing is retained then, and the
     *     caller must take another checkpoint.
     */
    public static @Nullable RetainedCheckpoint retain(
            Applier.Image image,
            DatasetFiles files,
            WriteAheadLog wal,
            String owner,
            String reason,
            Runnable onExpiry) {
        Lsn lsn = image.state().lsn();
        var commits = new HashMap<CollectionId, CommitPin>();
        var flushedLsns = new HashMap<CollectionId, Lsn>();
        try {
            Lsn needed = lsn;
            for (StoredCollection collection : image.state().catalog().storedCollections()) {
                CollectionId id = collection.id();
                Lsn flushed = files.pinCommit(id, lsn, commits);
                if (flushed == null) {
                    commits.values().forEach(CommitPin::close);
                    return null;
                }
                flushedLsns.put(id, flushed);
                flushed = collection.covered(flushed);
                if (flushed.compareTo(needed) < 0) needed = flushed;
            }
            Lsn from = needed.next();
            // This can be higher than required if a collection is unrecoverable.
            Lsn first = wal.firstLsn();
            LogPin log =
                    wal.retention()
                            .pin(from.compareTo(first) > 0 ? from : first, owner, reason, onExpiry);
            return new RetainedCheckpoint(image, Map.copyOf(flushedLsns), Map.copyOf(commits), log);
        } catch (RuntimeException failed) {
            commits.values().forEach(CommitPin::close);
            throw failed;
        }
    }

    public Lsn lsn() {
        return image.state().lsn();
    }

    /** Returns {@link Lsn#NONE} for a collection that the checkpoint does not contain. */
    public Lsn flushedLsn(CollectionId id) {
        return flushedLsn.getOrDefault(id, Lsn.NONE);
    }

    /** Releases all files. The next trim may delete the log entries. */
    @Override
    public void close() {
        log.close();
        commits.values().forEach(CommitPin::close);
    }
}
