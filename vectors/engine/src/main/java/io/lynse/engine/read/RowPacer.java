package io.lynse.engine.read;

import io.lynse.compute.ComputePool;

/** Calls {@link ComputePool#checkpoint} in a loop over rows. Not thread-safe. */
final class RowPacer {

    /** Looking at the id or the stamp of a row takes about as long as copying this many bytes. */
    private static final int ROW_BYTES = 256;

    private static final int BYTES_PER_CHECKPOINT = 256 << 10;

    private long bytes;

    /** Counts a row whose contents are not read. */
    void visit() {
        read(0);
    }

    void read(long contentBytes) {
        bytes += ROW_BYTES + contentBytes;
        if (bytes < BYTES_PER_CHECKPOINT) return;
        bytes = 0;
        ComputePool.checkpoint();
    }
}
