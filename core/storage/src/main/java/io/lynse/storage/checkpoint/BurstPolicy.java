package io.lynse.storage.checkpoint;

import java.time.Duration;

/**
 * Decides when a burst of writes has ended, so that an early checkpoint can trim the log. A
 * checkpoint writes a segment for each changed collection and stream, so neither a trickle nor a
 * steady load may cause an early one.
 *
 * @param period the time between two checks
 * @param bytesMin the payload bytes of the smallest burst
 */
record BurstPolicy(Duration period, long bytesMin) {
    private static final int CHECKS_PER_INTERVAL = 30;
    private static final int LOG_BYTES_DIVISOR = 32;

    /**
     * A steady load applies at least 1/60 of those bytes in each period, which is far above this.
     */
    private static final int QUIET_DIVISOR = 200;

    /** Returns the policy for the limits. The default limits give 1 s and 16 MiB. */
    static BurstPolicy of(Checkpoints.Limits limits) {
        return new BurstPolicy(
                Duration.ofMillis(Math.max(1, limits.interval().toMillis() / CHECKS_PER_INTERVAL)),
                Math.ceilDiv(limits.logBytesMax(), LOG_BYTES_DIVISOR));
    }

    /**
     * Returns whether a burst has ended.
     *
     * @param bytes the payload bytes that were applied since the checkpoint before the last
     * @param periodBytes the payload bytes that were applied in the last period
     */
    boolean hasEnded(long bytes, long periodBytes) {
        return bytes >= bytesMin && periodBytes <= bytes / QUIET_DIVISOR;
    }
}
