package io.lynse.coordinator.metadata;

import org.jspecify.annotations.Nullable;

import java.time.Duration;

/**
 * Decides when to log a loss of the metadata quorum. The owners briefly have no leader during each
 * planned handover, which is not an error. Not thread-safe.
 */
final class QuorumOutage {
    enum Change {
        NONE,
        LOST,
        RESTORED
    }

    private static final Duration HANDOVER_MAX = Duration.ofSeconds(2);

    private @Nullable Long lostAtNanos;
    private boolean reported;

    /** Records the result of a poll, and returns the change to log. */
    Change observe(boolean hasQuorum, long nowNanos) {
        if (hasQuorum) lostAtNanos = null;
        else if (lostAtNanos == null) lostAtNanos = nowNanos;
        boolean lasts = lostAtNanos != null && nowNanos - lostAtNanos >= HANDOVER_MAX.toNanos();
        if (lasts == reported) return Change.NONE;
        reported = lasts;
        return lasts ? Change.LOST : Change.RESTORED;
    }
}
