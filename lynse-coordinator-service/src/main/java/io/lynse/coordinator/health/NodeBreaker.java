package io.lynse.coordinator.health;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;

import java.util.concurrent.TimeUnit;

/**
 * The circuit breaker of one node. Consecutive failed probes open it, and one successful probe
 * closes it.
 *
 * <p>There is no wait in the open state. Probes continue at their own interval, and each one is a
 * trial call.
 */
public final class NodeBreaker {

    private final CircuitBreaker breaker;

    private NodeBreaker(CircuitBreaker breaker) {
        this.breaker = breaker;
    }

    /**
     * Creates the registry of breakers.
     *
     * @param failures the number of consecutive failed probes that open a breaker, at least 1
     */
    public static CircuitBreakerRegistry registry(int failures) {
        return CircuitBreakerRegistry.of(
                CircuitBreakerConfig.custom()
                        .slidingWindowType(CircuitBreakerConfig.SlidingWindowType.COUNT_BASED)
                        .slidingWindowSize(failures)
                        .minimumNumberOfCalls(failures)
                        // With a window of that size, 100% means consecutive failures.
                        .failureRateThreshold(100)
                        .permittedNumberOfCallsInHalfOpenState(1)
                        .build());
    }

    public static NodeBreaker of(CircuitBreakerRegistry registry, String uri) {
        return new NodeBreaker(registry.circuitBreaker(uri));
    }

    /** Records a probe result and returns whether the node's health changed. */
    public boolean record(boolean success) {
        boolean wasOpen = isOpen();
        if (wasOpen) breaker.transitionToHalfOpenState();
        if (success) {
            breaker.onSuccess(0, TimeUnit.NANOSECONDS);
        } else {
            breaker.onError(0, TimeUnit.NANOSECONDS, new ProbeFailed());
        }
        return wasOpen != isOpen();
    }

    /** Returns whether the breaker is open, which means that the node is unhealthy. */
    public boolean isOpen() {
        return breaker.getState() == CircuitBreaker.State.OPEN;
    }

    private static final class ProbeFailed extends RuntimeException {
        ProbeFailed() {
            super("probe failed", null, false, false);
        }
    }
}
