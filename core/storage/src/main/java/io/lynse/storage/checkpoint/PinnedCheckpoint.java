package io.lynse.storage.checkpoint;

import io.lynse.model.collection.CollectionId;
import io.lynse.storage.apply.Applier;
import io.lynse.storage.dataset.CommitPin;
import io.lynse.storage.dataset.DatasetFiles;
import io.lynse.storage.log.WriteAheadLog;

import org.jspecify.annotations.Nullable;

/**
 * The checkpoint that makes a plain copy of a live data directory recoverable, despite writes and
 * merges during the copy. It consists of a separate catalog ({@code catalog.pinned}) and the files
 * that this catalog needs, retained as a {@link RetainedCheckpoint}. The pin lasts until the next
 * one is taken, it reaches its maximum age, disk space runs low, or the node stops. {@link
 * CopiedDirectory} recovers from it. Guarded by the checkpoint lock in {@link Checkpoints}.
 *
 * <p>A drop deletes the collection's files despite the pin, so that it frees the disk space. The
 * collection stays in the pinned catalog, because replaying the log must give the same results as
 * on the source node. A copy opens the collection as unavailable and then replays the drop. If the
 * log was copied before the drop and the files after it, the collection stays unavailable in the
 * copy until it is dropped there too. Other collections are not affected.
 *
 * <p>The pin costs disk space for the log written since, and for the files that merges have
 * replaced since.
 */
public final class PinnedCheckpoint {

    public static final String FILE = "catalog.pinned";

    private final CatalogFile file;
    private final DatasetFiles files;
    private final WriteAheadLog wal;
    private @Nullable RetainedCheckpoint retained;

    public PinnedCheckpoint(CatalogFile file, DatasetFiles files, WriteAheadLog wal) {
        this.file = file;
        this.files = files;
        this.wal = wal;
    }

    /**
     * Pins the checkpoint that was just committed, replacing any earlier pin. Call before the log
     * is trimmed.
     *
     * @param image the catalog that was written with the commits
     * @return false if a collection was dropped in the meantime. Nothing is changed then, and the
     *     caller must take another checkpoint.
     */
    boolean pin(Applier.Image image) {
        RetainedCheckpoint checkpoint =
                RetainedCheckpoint.retain(
                        image,
                        files,
                        wal,
                        "checkpoint",
                        "pinned for a file-level backup",
                        this::release);
        if (checkpoint == null) return false;
        try {
            file.write(
                    image,
                    checkpoint::flushedLsn,
                    checkpoint.log().from(),
                    id -> generation(checkpoint, id));
        } catch (RuntimeException failed) {
            checkpoint.close();
            throw failed;
        }
        RetainedCheckpoint previous = retained;
        retained = checkpoint;
        if (previous != null) previous.close();
        return true;
    }

    /** Releases the pin. The next trim may delete the log entries. */
    void release() {
        file.delete(); // Delete the catalog first, so that no copy contains it without its files.
        if (retained != null) retained.close();
        retained = null;
    }

    private static long generation(RetainedCheckpoint checkpoint, CollectionId id) {
        CommitPin pin = checkpoint.commits().get(id);
        return pin == null ? 0 : pin.generation();
    }
}
