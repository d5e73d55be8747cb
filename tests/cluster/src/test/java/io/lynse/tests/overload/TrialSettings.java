package io.lynse.tests.overload;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The options of a run, which ends after its requests or its duration. The module's README
 * describes their system properties.
 *
 * @param clientTimeout when the expensive key gives up a request, or null if it waits for the
 *     server's timeout
 */
record TrialSettings(
        long seed,
        int firstRequest,
        int requests,
        Duration duration,
        int connections,
        Set<Kind> kinds,
        @Nullable Duration clientTimeout) {

    /** Returns the given values, unless a system property overrides one. */
    static TrialSettings fromSystemProperties(
            long seed,
            int requests,
            int minutes,
            int connections,
            @Nullable Duration clientTimeout) {
        String kinds = System.getProperty("lynse.kinds");
        return new TrialSettings(
                Long.getLong("lynse.seed", seed),
                Integer.getInteger("lynse.first-request", 0),
                Integer.getInteger("lynse.requests", requests),
                Duration.ofMinutes(Integer.getInteger("lynse.minutes", minutes)),
                Integer.getInteger("lynse.connections", connections),
                kinds == null
                        ? EnumSet.allOf(Kind.class)
                        : Stream.of(kinds.split(",", -1))
                                .map(Kind::valueOf)
                                .collect(Collectors.toSet()),
                clientTimeout);
    }
}
