package io.lynse.coordinator.failover;

import io.lynse.coordinator.health.IdleDetector;
import io.lynse.model.logs.AlignedTime;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;

/**
 * Decides when a coordinator starts a round of probes, and which groups take part. It uses no
 * threads, clocks or sockets. Times are {@link System#nanoTime} values. Not thread-safe.
 */
public final class ProbeRounds {
    private final Duration interval;
    private final IdleDetector idleDetector;
    private long nextFullRound;

    public ProbeRounds(Duration interval, IdleDetector idleDetector, long now) {
        this.interval = interval;
        this.idleDetector = idleDetector;
        nextFullRound = now;
    }

    /**
     * Aligns the rounds with the heartbeats and the host polls, at least half an interval apart.
     */
    public long roundAfter(long now) {
        return AlignedTime.next(now + interval.toNanos() / 2, interval);
    }

    /**
     * Starts a round, and returns the groups that probe in it. The host polls replace the probes of
     * the other groups.
     */
    public <G> List<G> start(
            Collection<G> groups, Function<G, ProbeGate> gateOf, boolean isLeader, long now) {
        var probing = new ArrayList<>(groups);
        if (!probing.stream().map(gateOf).allMatch(ProbeGate::isSettled)) idleDetector.reset();
        if (idleDetector.isIdle(now) && now - nextFullRound < 0) {
            probing.removeIf(group -> gateOf.apply(group).trySkipRound(isLeader, now));
        } else {
            nextFullRound = AlignedTime.next(now, IdleDetector.REFRESH_INTERVAL);
        }
        return probing;
    }
}
