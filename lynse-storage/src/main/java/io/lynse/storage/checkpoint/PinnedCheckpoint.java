package io.lynse.storage.checkpoint;

import io.lynse.model.CollectionId;
import io.lynse.storage.apply.Applier;
import io.lynse.storage.dataset.CommitPin;
import io.lynse.storage.dataset.DatasetFiles;
import io.lynse.storage.log.WriteAheadLog;
import org.jspecify.annotations.Nullable;

/**
 * The checkpoint that a plain copy of the live directory finds complete, whatever is written or merged while it is copied: a
 * catalog of its own ({@code catalog.pinned}) and what this one stands on, as {@link HeldCheckpoint}. It holds until the next one is
 * taken, until it lapses by its age or for want of space, or until the node stops. {@link CopiedDirectory} is who finds it. Guarded by
 * whoever takes checkpoints.
 *
 * <p>A drop deletes the collection's files despite the pin, so that it frees the disk space. The collection stays in
 * the pinned catalog, because replaying the log must give the same results as on the original. A copy opens the
 * collection as unavailable and then replays the drop. If the log was copied before the drop and the files after it,
 * the collection stays unavailable in the copy until it is dropped there too. Other collections are not affected.
 *
 * <p>Costs: the files that merges have replaced, and the log, both from the pin on.
 */
public final class PinnedCheckpoint {

    public static final String FILE = "catalog.pinned";

    private final CatalogFile file;
    private final DatasetFiles files;
    private final WriteAheadLog wal;
    private @Nullable HeldCheckpoint held;

    public PinnedCheckpoint(CatalogFile file, DatasetFiles files, WriteAheadLog wal) {
        this.file = file;
        this.files = files;
        this.wal = wal;
    }

    /**
     * Pins what was committed just now, in place of what was pinned before. Before the log is trimmed.
     *
     * @param image the catalog that was written with the commits
     * @return false, and nothing is changed, if one of its collections was dropped meanwhile: then another checkpoint is due first
     */
    boolean take(Applier.Image image) {
        HeldCheckpoint taken = HeldCheckpoint.take(image, files, wal, "checkpoint", "files of a checkpoint may be copied", this::release);
        if (taken == null) return false;
        try {
            file.write(image, taken::folded, taken.log().from(), id -> generation(taken, id));
        } catch (RuntimeException failed) {
            taken.close();
            throw failed;
        }
        HeldCheckpoint before = held;
        held = taken;
        if (before != null) before.close();
        return true;
    }

    /** Lets everything go; the log at its next trim. */
    void release() {
        file.delete(); // first: without the files it would lead a copy astray
        if (held != null) held.close();
        held = null;
    }

    private static long generation(HeldCheckpoint taken, CollectionId id) {
        CommitPin pin = taken.commits().get(id);
        return pin == null ? 0 : pin.generation();
    }
}
