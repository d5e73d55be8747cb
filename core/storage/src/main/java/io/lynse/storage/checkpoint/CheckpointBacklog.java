package io.lynse.storage.checkpoint;

import java.time.Duration;

/**
 * The work since the last checkpoint, which decides whether a periodic one is worth its cost.
 *
 * <p>A checkpoint has a fixed cost: it rewrites the deduplication table and the lists of files,
 * however little has changed. Waiting until the log has grown by as many bytes makes the total cost
 * proportional to the writes. The log has every entry, so waiting affects only the replay time.
 *
 * @param bytes the payload bytes of the applied entries
 * @param applyNanos the time that applying them took, which estimates their replay
 * @param intervals the checkpoint intervals that have ended since the first of them
 */
record CheckpointBacklog(long bytes, long applyNanos, int intervals) {
    static final CheckpointBacklog EMPTY = new CheckpointBacklog(0, 0, 0);

    /** The fixed cost that each interval allows without a matching growth of the log. */
    private static final long BYTES_PER_INTERVAL = 32 << 10;

    private static final int INTERVALS_MAX = 120;

    /** A small entry can be slow to replay, for example an update by filter. */
    private static final long APPLY_NANOS_MAX = Duration.ofSeconds(3).toNanos();

    CheckpointBacklog plusEntry(long payloadBytes, long nanos) {
        return new CheckpointBacklog(bytes + payloadBytes, applyNanos + nanos, intervals);
    }

    CheckpointBacklog plusInterval() {
        return bytes == 0 ? this : new CheckpointBacklog(bytes, applyNanos, intervals + 1);
    }

    /** Returns whether a periodic checkpoint with the given fixed cost is due. */
    boolean isDue(long fixedBytes) {
        return bytes > 0
                && (Math.max(bytes, intervals * BYTES_PER_INTERVAL) >= fixedBytes
                        || intervals >= INTERVALS_MAX
                        || applyNanos >= APPLY_NANOS_MAX);
    }
}
