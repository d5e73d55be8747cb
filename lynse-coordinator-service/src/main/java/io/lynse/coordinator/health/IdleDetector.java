package io.lynse.coordinator.health;

import io.lynse.metadata.LeaseEpoch;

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

    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private @Nullable Poll last;
    private long polledAtNanos;
    private int unchangedPolls;

    /** Adds a listener that runs when a change ends an idle period. The listener must not block. */
    public void addListener(Runnable listener) {
        listeners.add(listener);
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
