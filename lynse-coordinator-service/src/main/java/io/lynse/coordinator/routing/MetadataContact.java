package io.lynse.coordinator.routing;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Optional;

/**
 * Tracks how long the metadata owners have not responded to this coordinator. Times are {@link
 * System#nanoTime} values.
 *
 * @param pendingSince the time of the oldest request since the last response, or null if there is
 *     none
 */
public record MetadataContact(@Nullable Long pendingSince) {

    public static final MetadataContact NONE_PENDING = new MetadataContact(null);

    /** Records that a command or a linearizable read was sent. */
    public MetadataContact onRequest(long now) {
        return pendingSince != null ? this : new MetadataContact(now);
    }

    /**
     * Records a response or a change from a quorum, which shows that a promotion can be committed.
     */
    public MetadataContact onResponse() {
        return NONE_PENDING;
    }

    /**
     * Returns why no promotion is possible, or empty if one may still happen.
     *
     * @param detectionTime how long the metadata owners may be unresponsive before they count as
     *     unavailable
     */
    public Optional<String> noPromotionReason(Duration detectionTime, long now) {
        if (pendingSince == null || now - pendingSince < detectionTime.toNanos()) {
            return Optional.empty();
        }
        return Optional.of(
                "the metadata owners have not responded for "
                        + Duration.ofNanos(now - pendingSince).toMillis()
                        + " ms, so no new primary can be promoted");
    }
}
