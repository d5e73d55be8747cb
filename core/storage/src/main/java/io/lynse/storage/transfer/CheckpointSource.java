package io.lynse.storage.transfer;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.storage.apply.Applier;
import io.lynse.storage.checkpoint.Checkpoints;
import io.lynse.storage.checkpoint.RetainedCheckpoint;
import io.lynse.storage.dataset.DatasetFiles;
import io.lynse.storage.dataset.StoredCollection;
import io.lynse.storage.directory.DataDirectory;
import io.lynse.storage.log.WriteAheadLog;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/** Takes checkpoints of one store and leases them to the replicas that copy them. Thread-safe. */
public final class CheckpointSource {

    private static final Duration RETRY_AFTER = Duration.ofSeconds(10);

    private final DataDirectory directory;
    private final Checkpoints checkpoints;
    private final DatasetFiles files;
    private final WriteAheadLog wal;

    public CheckpointSource(
            DataDirectory directory,
            Checkpoints checkpoints,
            DatasetFiles files,
            WriteAheadLog wal) {
        this.directory = directory;
        this.checkpoints = checkpoints;
        this.files = files;
        this.wal = wal;
    }

    /**
     * Takes a checkpoint and leases it to another node.
     *
     * @param owner a human-readable name of the receiving node
     * @throws LynseException Unavailable if the disk is full, or if a collection is unavailable and
     *     the checkpoint would be incomplete
     */
    public CheckpointLease lease(String owner) {
        if (checkpoints.isDiskExhausted()) throw unavailable("the disk is full");
        var taken = new AtomicReference<@Nullable CheckpointLease>();
        checkpoints.takeAndPin(image -> pin(owner, image, taken));
        CheckpointLease checkpoint = Objects.requireNonNull(taken.get());
        try {
            checkpoint.buildManifest(wal);
            return checkpoint;
        } catch (RuntimeException failed) {
            checkpoint.close();
            throw failed;
        }
    }

    private boolean pin(
            String owner, Applier.Image image, AtomicReference<@Nullable CheckpointLease> taken) {
        RetainedCheckpoint retained =
                RetainedCheckpoint.retain(
                        image, files, wal, owner, "snapshot transfer", () -> expire(taken.get()));
        if (retained == null) return false;
        var checkpoint = new CheckpointLease(directory, retained, checkpoints::removeLease);
        taken.set(checkpoint);
        checkpoints.addLease(checkpoint);
        for (StoredCollection collection : image.state().catalog().storedCollections()) {
            String reason = files.unavailableReason(collection.id());
            if (reason == null) continue;
            checkpoint.close();
            throw unavailable(reason);
        }
        return true;
    }

    private static void expire(@Nullable CheckpointLease checkpoint) {
        if (checkpoint != null) checkpoint.expire();
    }

    private static LynseException unavailable(String reason) {
        return new LynseException(
                new LynseError.Unavailable(
                        "this node cannot provide a snapshot: " + reason, RETRY_AFTER));
    }
}
