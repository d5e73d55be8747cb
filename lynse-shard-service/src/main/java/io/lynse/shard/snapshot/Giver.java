package io.lynse.shard.snapshot;

import io.lynse.storage.snapshot.CheckpointList;
import io.lynse.storage.snapshot.IncomingFiles.Missing;
import java.nio.ByteBuffer;
import java.util.List;

/** Another member from which this node fetches a snapshot. All methods block and fail with LynseException, which is NotFound if the lease no longer exists. */
public interface Giver {

    /**
     * A snapshot that the source holds for this node.
     *
     * @param id the id of the lease
     */
    record Held(String id, CheckpointList list) {}

    /** Receives the chunks of files in order. */
    interface Pieces {
        /**
         * Accepts one chunk.
         *
         * @param piece the bytes from position to limit, valid only until this method returns
         */
        void take(int file, long offset, ByteBuffer piece);
    }

    /**
     * Acquires a lease on a snapshot.
     *
     * @param anew whether to replace an existing lease with a new snapshot
     * @throws IllegalArgumentException if the source returns an invalid manifest
     */
    Held hold(boolean anew);

    /**
     * Fetches ranges of files. The call may end early, and the chunks delivered until then remain valid.
     *
     * @param wanted the ranges, at most {@link FileFetch#BYTES_AT_ONCE} bytes in total
     */
    void fetch(String id, List<Missing> wanted, Pieces pieces);

    /** Renews a lease. */
    void keep(String id);

    /** Releases a lease. */
    void release(String id);
}
