package io.lynse.shard.replica;

import io.lynse.model.request.Deadline;
import io.lynse.net.Retries;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Tracks a node's graceful shutdown. Coordinators learn of the shutdown from their probes. As long
 * as probes arrive, a coordinator can promote another member.
 *
 * <p>This class is thread-safe.
 */
final class ShutdownHandover {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

    /**
     * If no probe arrives for this long, or for twice the last probe interval if that is longer, no
     * coordinator is available to promote another member.
     */
    private static final long PROBE_TIMEOUT_NANOS_MIN = Duration.ofSeconds(2).toNanos();

    /**
     * If no probe arrives for this long, the whole cluster is stopped or abandoned. A restarting
     * coordinator would be back by then.
     */
    private static final long ABANDONED_NANOS = Duration.ofSeconds(30).toNanos();

    private final LongSupplier nanos;
    private volatile boolean begun;
    private volatile long probedAtNanos;
    private volatile long probeIntervalNanos;

    ShutdownHandover(LongSupplier nanos) {
        this.nanos = nanos;
        probedAtNanos = nanos.getAsLong();
    }

    /** Records a probe from a coordinator. */
    void onProbe() {
        long now = nanos.getAsLong();
        probeIntervalNanos = now - probedAtNanos;
        probedAtNanos = now;
    }

    /**
     * Returns whether coordinators have stopped probing this node, so that waiting for them is
     * pointless.
     */
    boolean isAbandoned() {
        return isUnprobedFor(probeTimeout(ABANDONED_NANOS));
    }

    private long probeTimeout(long minNanos) {
        return Math.max(minNanos, 2 * probeIntervalNanos);
    }

    private boolean isUnprobedFor(long durationNanos) {
        return nanos.getAsLong() - probedAtNanos >= durationNanos;
    }

    boolean begun() {
        return begun;
    }

    /**
     * Starts the shutdown. Waits while {@code isPrimary} is true and probes keep arriving, for at
     * most {@code maxWait}.
     */
    void begin(BooleanSupplier isPrimary, Duration maxWait) {
        probedAtNanos = nanos.getAsLong(); // only the next probe can learn of the shutdown
        // Use the interval measured so far, because the next one is shortened by the reset above.
        long timeoutNanos = probeTimeout(PROBE_TIMEOUT_NANOS_MIN);
        begun = true;
        awaitCondition(
                () -> !isPrimary.getAsBoolean() || isUnprobedFor(timeoutNanos),
                Deadline.after(maxWait));
    }

    /**
     * Polls a condition, and returns whether it became true before the deadline passed or the
     * thread was interrupted.
     */
    static boolean awaitCondition(BooleanSupplier done, Deadline deadline) {
        while (!done.getAsBoolean()) {
            if (deadline.passed()) return false;
            if (!Retries.backOff(POLL_INTERVAL)) return false;
        }
        return true;
    }
}
