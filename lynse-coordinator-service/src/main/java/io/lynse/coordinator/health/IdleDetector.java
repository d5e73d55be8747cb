package io.lynse.coordinator.health;

import com.google.errorprone.annotations.concurrent.GuardedBy;

import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.Topology;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Detects that a cluster of equal nodes is healthy and unchanged, so that the host polls can
 * replace most probes. Other layouts have no host polls, and are never idle.
 *
 * <p>Times are {@link System#nanoTime} values. Thread-safe.
 */
public final class IdleDetector {

    /** The interval of the probes and placement decisions that an idle cluster otherwise omits. */
    public static final Duration REFRESH_INTERVAL = Duration.ofSeconds(10);

    static final int UNCHANGED_POLLS_MIN = 10;

    /** A poll that replaces probes must fail early, so that the probes of a hung host start. */
    private static final Duration IDLE_POLL_TIMEOUT = Duration.ofMillis(200);

    /** If the polls stop, the probes must resume. */
    private static final Duration POLL_AGE_MAX = Duration.ofMillis(1500);

    /**
     * The result of a poll that found every host up.
     *
     * @param digests the hash of the members' state, by host name
     */
    public record Poll(long metaEpoch, LeaseEpoch lease, Map<String, Long> digests) {
        public Poll {
            digests = Map.copyOf(digests);
        }
    }

    /** One call that polls a host. */
    public record Attempt(boolean replacesProbes, Duration timeout) {}

    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    @GuardedBy("this")
    private @Nullable Poll last;

    @GuardedBy("this")
    private long polledAtNanos;

    @GuardedBy("this")
    private int unchangedPolls;

    /** Adds a listener that runs when a change ends an idle period. The listener must not block. */
    public void addListener(Runnable listener) {
        listeners.add(listener);
    }

    /** Returns how to poll a host now. */
    public Attempt nextAttempt(Duration fullTimeout, long now) {
        return isIdle(now) ? new Attempt(true, IDLE_POLL_TIMEOUT) : new Attempt(false, fullTimeout);
    }

    /**
     * Records a failed call, and returns whether another attempt follows. A host that only misses
     * the short timeout has not failed its poll.
     */
    public boolean recordFailure(Attempt attempt) {
        reset();
        return attempt.replacesProbes();
    }

    /**
     * Records the polls of all hosts in the image.
     *
     * @param digests by host name, for the hosts that are up and have returned one
     */
    public void recordRound(
            ClusterImage image, Map<String, Long> digests, boolean hasQuorum, long now) {
        Topology topology = image.topology();
        if (hasQuorum && topology != null && digests.size() == topology.hosts().size()) {
            record(new Poll(image.metaEpoch(), image.lease().epoch(), digests), now);
        } else {
            reset();
        }
    }

    public synchronized void record(Poll poll, long now) {
        if (poll.equals(last)) {
            unchangedPolls = Math.min(unchangedPolls + 1, UNCHANGED_POLLS_MIN);
        } else {
            reset();
        }
        last = poll;
        polledAtNanos = now;
    }

    /** Records a change or a possible failure. */
    public synchronized void reset() {
        boolean wasIdle = unchangedPolls == UNCHANGED_POLLS_MIN;
        unchangedPolls = 0;
        if (wasIdle) listeners.forEach(Runnable::run);
    }

    public synchronized boolean isIdle(long now) {
        return unchangedPolls == UNCHANGED_POLLS_MIN
                && now - polledAtNanos < POLL_AGE_MAX.toNanos();
    }
}
