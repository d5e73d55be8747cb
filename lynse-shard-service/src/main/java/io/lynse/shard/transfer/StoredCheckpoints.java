package io.lynse.shard.transfer;

import io.lynse.storage.transfer.CheckpointContents;
import io.lynse.storage.transfer.CheckpointReceiver;

import org.jspecify.annotations.Nullable;

import java.util.function.BooleanSupplier;

/** Provides checkpoints from the object store. */
public interface StoredCheckpoints {
    /**
     * The checkpoint to install.
     *
     * @param lossReportKey null if a lost object is an error; otherwise where to list what is left
     *     out
     */
    record RestoreRequest(String manifestKey, @Nullable String lossReportKey) {}

    /** The source of a node without an object store. */
    StoredCheckpoints NONE =
            (_, _, _) -> {
                throw new IllegalStateException(
                        "this node has no object store; start it with the same storage settings as"
                                + " the other nodes");
            };

    /**
     * Fetches and verifies the checkpoint that a manifest describes. Blocks.
     *
     * @return the checkpoint's contents, or null if {@code cancelled} returned true
     * @throws RuntimeException with a message for the operator
     */
    @Nullable CheckpointContents stage(
            RestoreRequest request, CheckpointReceiver receiver, BooleanSupplier cancelled);
}
