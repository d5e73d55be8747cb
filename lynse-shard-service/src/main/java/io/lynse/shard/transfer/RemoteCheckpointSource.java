package io.lynse.shard.transfer;

import io.lynse.storage.transfer.CheckpointManifest;
import io.lynse.storage.transfer.IncomingFiles.MissingRange;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * Another member from which this node fetches a checkpoint. All methods block and fail with
 * LynseException, which is NotFound if the lease no longer exists.
 */
public interface RemoteCheckpointSource {

    /**
     * A checkpoint that the source holds for this node.
     *
     * @param id the id of the lease
     */
    record Lease(String id, CheckpointManifest manifest) {}

    /** Receives the chunks of files in order. */
    interface ChunkConsumer {
        /**
         * Accepts one chunk.
         *
         * @param chunk the bytes from position to limit, valid only until this method returns
         */
        void accept(int file, long offset, ByteBuffer chunk);
    }

    /**
     * Acquires a lease on a checkpoint.
     *
     * @param forceNew whether to replace an existing lease with a new checkpoint
     * @throws IllegalArgumentException if the source returns an invalid manifest
     */
    Lease acquireLease(boolean forceNew);

    /**
     * Fetches ranges of files. The call may end early, and the chunks delivered until then remain
     * valid.
     *
     * @param ranges the ranges, at most {@link CheckpointFetch#BYTES_PER_CALL_MAX} bytes in total
     */
    void fetch(String id, List<MissingRange> ranges, ChunkConsumer consumer);

    /** Renews a lease. */
    void renewLease(String id);

    /** Releases a lease. */
    void releaseLease(String id);
}
