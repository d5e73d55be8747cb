package io.lynse.model.logs;

import org.jspecify.annotations.Nullable;

import java.time.Duration;

/**
 * The limits of each stream that a pattern matches.
 *
 * @param retention null if the default retention applies
 * @param rawBytesMax the limit on the lines of one stream, summed over the shard groups; null if
 *     there is none
 */
public record RetentionRule(
        StreamPattern pattern, @Nullable Duration retention, @Nullable Long rawBytesMax) {
    public RetentionRule {
        if (retention != null && !retention.isPositive())
            throw new IllegalArgumentException("retention must be above 0: " + retention);
        if (rawBytesMax != null && rawBytesMax < 1)
            throw new IllegalArgumentException("max_size must be above 0: " + rawBytesMax);
    }
}
