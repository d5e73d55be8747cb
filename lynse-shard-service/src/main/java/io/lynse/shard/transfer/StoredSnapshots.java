package io.lynse.shard.transfer;

import io.lynse.storage.transfer.SnapshotContents;
import io.lynse.storage.transfer.SnapshotReceiver;

import org.jspecify.annotations.Nullable;

import java.util.function.BooleanSupplier;

/** Provides snapshots from the object store. */
public interface StoredSnapshots {
    /**
     * The checkpoint to install.
     *
     * @param lossReportKey null if a lost object is an error; otherwise where to list what is left
     *     out
     */
    record RestoreRequest(String manifestKey, @Nullable String lossReportKey) {}

    /** The source of a node without an object store. */
    StoredSnapshots NONE =
            (_, _, _) -> {
                throw new IllegalStateException(
                        "this node has no object store; start it with the same storage settings as"
                                + " the other nodes");
            };

    /**
     * Fetches and verifies the snapshot that a manifest describes. Blocks.
     *
     * @return the snapshot's contents, or null if {@code cancelled} returned true
     * @throws RuntimeException with a message for the operator
     */
    @Nullable SnapshotContents stage(
            RestoreRequest request, SnapshotReceiver receiver, BooleanSupplier cancelled);
}
