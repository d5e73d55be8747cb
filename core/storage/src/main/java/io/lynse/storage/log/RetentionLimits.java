package io.lynse.storage.log;

import java.time.Duration;

/**
 * Limits on log retention for followers and pins. Defaults are defined only here.
 *
 * @param followerBytesMax the maximum lag, in bytes of whole segments, for which the log is
 *     retained. A follower that is further behind is rebuilt from a checkpoint. With 0, nothing is
 *     retained for followers.
 * @param pinAgeMax the age at which a pin expires, so that a leaked pin cannot fill the disk. A
 *     copy of a live data directory must finish within this time.
 * @param erasureWaitMax how long followers and pins may keep deleted data on the disk
 */
public record RetentionLimits(long followerBytesMax, Duration pinAgeMax, Duration erasureWaitMax) {

    public static final RetentionLimits DEFAULT =
            new RetentionLimits(4L << 30, Duration.ofHours(24));

    public RetentionLimits {
        if (followerBytesMax < 0) {
            throw new IllegalArgumentException(
                    "followerBytesMax must not be negative: " + followerBytesMax);
        }
        if (!pinAgeMax.isPositive()) {
            throw new IllegalArgumentException("pinAgeMax must be positive: " + pinAgeMax);
        }
    }

    public RetentionLimits(long followerBytesMax, Duration pinAgeMax) {
        this(followerBytesMax, pinAgeMax, Duration.ofMinutes(5));
    }

    /** Returns the limits to use while disk space is low. */
    public RetentionLimits withoutFollowers() {
        return new RetentionLimits(0, pinAgeMax, erasureWaitMax);
    }
}
