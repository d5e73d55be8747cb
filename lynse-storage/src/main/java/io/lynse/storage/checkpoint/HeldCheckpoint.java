package io.lynse.storage.checkpoint;

import io.lynse.model.CollectionId;
import io.lynse.model.Lsn;
import io.lynse.storage.apply.Applier;
import io.lynse.storage.dataset.CommitPin;
import io.lynse.storage.dataset.DatasetFiles;
import io.lynse.storage.dataset.StoredCollection;
import io.lynse.storage.log.LogPin;
import io.lynse.storage.log.WriteAheadLog;
import io.lynse.storage.snapshot.GivenCheckpoint;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The files of a checkpoint, kept whatever is written, merged or dropped since: those of the commits that its catalog names, the log from
 * there on, and (for a {@link GivenCheckpoint} only) the folders of collections that were dropped.
 *
 * @param image   the catalog that was written with the commits
 * @param folded  per collection: its files hold every entry up to here
 * @param commits of the collections that have one
 */
public record HeldCheckpoint(Applier.Image image, Map<CollectionId, Lsn> folded, Map<CollectionId, CommitPin> commits, LogPin log) implements AutoCloseable {

    /**
     * Holds what was committed just now, before the log is trimmed.
     *
     * @param owner  for whom, for people
     * @param reason what for, for people
     * @param lapse  told before anything goes, when it is kept no longer; it then closes this
     * @return null, and nothing is held, if one of the collections was dropped meanwhile: then another checkpoint is due first
     */
    public static @Nullable HeldCheckpoint take(
            Applier.Image image, DatasetFiles files, WriteAheadLog wal, String owner, String reason, Runnable lapse) {
        Lsn lsn = image.state().lsn();
        var commits = new HashMap<CollectionId, CommitPin>();
        var folded = new HashMap<CollectionId, Lsn>();
        try {
            Lsn needed = lsn;
            for (StoredCollection collection : image.state().catalog().storedCollections()) {
                CollectionId id = collection.id();
                Lsn held = files.pinCommit(id, lsn, commits);
                if (held == null) {
                    commits.values().forEach(CommitPin::close);
                    return null;
                }
                folded.put(id, held);
                held = collection.covered(held);
                if (held.compareTo(needed) < 0) needed = held;
            }
            Lsn from = needed.next();
            Lsn first = wal.firstLsn(); // later where a collection is broken beyond repair
            LogPin log = wal.retention().pin(from.compareTo(first) > 0 ? from : first, owner, reason, lapse);
            return new HeldCheckpoint(image, Map.copyOf(folded), Map.copyOf(commits), log);
        } catch (RuntimeException failed) {
            commits.values().forEach(CommitPin::close);
            throw failed;
        }
    }

    public Lsn lsn() {
        return image.state().lsn();
    }

    public Lsn folded(CollectionId id) {
        return folded.getOrDefault(id, Lsn.NONE);
    }

    /** Lets everything go; the log at its next trim. */
    @Override
    public void close() {
        log.close();
        commits.values().forEach(CommitPin::close);
    }
}
