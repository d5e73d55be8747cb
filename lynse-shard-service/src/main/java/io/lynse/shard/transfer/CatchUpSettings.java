package io.lynse.shard.transfer;

import java.time.Duration;

/**
 * The settings for rebuilding replicas from checkpoints. Defaults are defined only here.
 *
 * @param bytesPerSecond the total rate at which a node sends checkpoints to all receivers
 * @param leaseTimeout how long a checkpoint lease lasts without a request from its receiver
 * @param receiversMax the maximum number of concurrent checkpoint leases, one per receiver
 */
public record CatchUpSettings(long bytesPerSecond, Duration leaseTimeout, int receiversMax) {

    public static final CatchUpSettings DEFAULT =
            new CatchUpSettings(100_000_000, Duration.ofMinutes(2), 4);

    public CatchUpSettings {
        if (bytesPerSecond < 1) {
            throw new IllegalArgumentException(
                    "bytesPerSecond must be at least 1: " + bytesPerSecond);
        }
        if (!leaseTimeout.isPositive()) {
            throw new IllegalArgumentException("leaseTimeout must be positive: " + leaseTimeout);
        }
        if (receiversMax < 1) {
            throw new IllegalArgumentException("receiversMax must be at least 1: " + receiversMax);
        }
    }

    public CatchUpSettings withBytesPerSecond(long bytes) {
        return new CatchUpSettings(bytes, leaseTimeout, receiversMax);
    }
}
