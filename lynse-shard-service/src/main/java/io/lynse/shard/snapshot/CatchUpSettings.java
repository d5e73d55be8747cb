package io.lynse.shard.snapshot;

import java.time.Duration;

/**
 * The settings for rebuilding replicas from snapshots. Defaults are defined only here.
 *
 * @param bytesPerSecond the total rate at which a node sends snapshots to all receivers
 * @param patience how long a snapshot lease lasts without a request from its receiver
 * @param takersMax the maximum number of concurrent snapshot leases, one per receiver
 */
public record CatchUpSettings(long bytesPerSecond, Duration patience, int takersMax) {

    public static final CatchUpSettings DEFAULT = new CatchUpSettings(100_000_000, Duration.ofMinutes(2), 4);

    public CatchUpSettings {
        if (bytesPerSecond < 1) throw new IllegalArgumentException("bytesPerSecond must be at least 1: " + bytesPerSecond);
        if (!patience.isPositive()) throw new IllegalArgumentException("leaseTimeout must be positive: " + patience);
        if (takersMax < 1) throw new IllegalArgumentException("receiversMax must be at least 1: " + takersMax);
    }

    public CatchUpSettings withBytesPerSecond(long bytes) {
        return new CatchUpSettings(bytes, patience, takersMax);
    }
}
