package io.lynse.coordinator.shardclient.control;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Optional;

/**
 * The owner state that came with the latest poll of a host. It saves the monitors of the metadata
 * owners their own calls while the host responds. Thread-safe.
 */
public final class PolledOwnerState {
    /**
     * Slightly longer than the poll interval, so that a late poll causes a direct call promptly.
     */
    private static final long AGE_MAX_NANOS = Duration.ofMillis(1100).toNanos();

    /** A state, and the monotonic time until which it may be used. */
    public record Recent(OwnerState state, long expiresAtNanos) {}

    private @Nullable Recent latest;
    private long discardedAtNanos;

    public PolledOwnerState(long now) {
        discardedAtNanos = now;
    }

    synchronized void record(OwnerState state, long requestedAtNanos) {
        if (requestedAtNanos - discardedAtNanos >= 0)
            latest = new Recent(state, requestedAtNanos + AGE_MAX_NANOS);
    }

    /** Discards the states of all polls that have started, because a direct call is newer. */
    synchronized void discard(long now) {
        latest = null;
        discardedAtNanos = now;
    }

    synchronized Optional<Recent> get(long now) {
        return Optional.ofNullable(latest).filter(recent -> recent.expiresAtNanos() - now > 0);
    }
}
