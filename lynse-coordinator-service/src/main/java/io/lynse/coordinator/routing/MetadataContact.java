package io.lynse.coordinator.routing;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how long the metadata owners have not responded to this coordinator. Times are {@link System#nanoTime} values.
 *
 * @param askedAt the time of the oldest request since the last response, or null if there is none
 */
public record MetadataContact(@Nullable Long askedAt) {

    public static final MetadataContact NONE_ASKED = new MetadataContact(null);

    /** Records that a command or a linearizable read was sent. */
    public MetadataContact asked(long now) {
        return askedAt != null ? this : new MetadataContact(now);
    }

    /** Records a response or a change from a quorum, which shows that a promotion can be committed. */
    public MetadataContact heard() {
        return NONE_ASKED;
    }

    /**
     * Returns why no promotion is possible, or empty if one may still happen.
     *
     * @param detection how long the metadata owners may be unresponsive before they count as unavailable
     */
    public Optional<String> whyNoPromotion(Duration detection, long now) {
        if (askedAt == null || now - askedAt < detection.toNanos()) return Optional.empty();
        return Optional.of("the metadata owners have not responded for " + Duration.ofNanos(now - askedAt).toMillis() + " ms, so no new primary can be promoted");
    }
}
