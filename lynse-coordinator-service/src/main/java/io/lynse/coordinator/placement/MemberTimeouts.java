package io.lynse.coordinator.placement;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Measures how long members have been {@linkplain StallDetector stalled} while their hosts were up.
 *
 * @param sinceNanos the monotonic time at which each member was first seen stalled, by URI
 */
public record MemberTimeouts(Map<String, Long> sinceNanos) {

    public static final MemberTimeouts NONE = new MemberTimeouts(Map.of());

    /**
     * Allows for a slow recovery and several attempts to reopen the member. A replacement starts
     * its own timeout, so this also limits the rate of replacements on a full disk.
     */
    public static final Duration FAILED_AFTER = Duration.ofMinutes(5);

    public MemberTimeouts {
        sinceNanos = Map.copyOf(sinceNanos);
    }

    /** Starts or continues the timeouts of the given members, and cancels all others. */
    public MemberTimeouts observe(Set<String> stalled, long nowNanos) {
        return new MemberTimeouts(
                stalled.stream()
                        .collect(
                                Collectors.toMap(
                                        uri -> uri,
                                        uri -> sinceNanos.getOrDefault(uri, nowNanos))));
    }

    /** Returns the URIs of the members whose timeout has expired. */
    public Set<String> expired(long nowNanos) {
        return sinceNanos.entrySet().stream()
                .filter(since -> nowNanos - since.getValue() >= FAILED_AFTER.toNanos())
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
    }
}
