package io.lynse.http.app;

import org.springframework.boot.health.actuate.endpoint.HttpCodeStatusMapper;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Combines the {@link HealthIndicator} beans. The node is ready unless one of them is down or out
 * of service. An indicator runs on every probe, so it must be fast and must not contact a peer.
 */
public final class HealthChecks {

    /** The name of the indicator whose details are the body of {@code /healthz}. */
    static final String LIVENESS = "livenessHealthIndicator";

    /**
     * The name of the indicator whose details are the body of {@code /readyz} if no other indicator
     * fails.
     */
    static final String SERVICE = "serviceHealthIndicator";

    /**
     * The detail that explains a failure. The other details of a failed indicator are not
     * published.
     */
    static final String TROUBLE = "trouble";

    private final Map<String, HealthIndicator> indicators;

    HealthChecks(Map<String, HealthIndicator> indicatorsByName) {
        indicators = new TreeMap<>(indicatorsByName);
    }

    /** Returns whether {@code /readyz} returns 200. */
    public boolean isReady() {
        return passes(readiness());
    }

    Health liveness() {
        return check(LIVENESS);
    }

    Health readiness() {
        return failureOutsideService().orElseGet(() -> check(SERVICE));
    }

    /** Returns the first failure, by name, of an indicator other than {@link #SERVICE}. */
    Optional<Health> failureOutsideService() {
        for (String name : indicators.keySet()) {
            if (name.equals(SERVICE)) continue;
            Health health = check(name);
            if (passes(health)) continue;
            Object trouble =
                    health.getDetails().getOrDefault(TROUBLE, "health check " + name + " failed");
            return Optional.of(
                    Health.down()
                            .withDetail("status", "not_ready")
                            .withDetail(TROUBLE, trouble.toString())
                            .build());
        }
        return Optional.empty();
    }

    static int statusCode(Health health) {
        return HttpCodeStatusMapper.getDefault().getStatusCode(health.getStatus());
    }

    private static boolean passes(Health health) {
        return statusCode(health) == 200;
    }

    private Health check(String name) {
        Health health = Objects.requireNonNull(indicators.get(name), name).health();
        return health == null ? Health.unknown().build() : health;
    }
}
