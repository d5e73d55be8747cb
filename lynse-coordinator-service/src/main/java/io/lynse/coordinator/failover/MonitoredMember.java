package io.lynse.coordinator.failover;

import io.lynse.coordinator.health.NodeBreaker;
import io.lynse.metadata.LeaseEpoch;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The probe schedule and results of one member address. Owned by one {@link GroupMonitorCore}. */
final class MonitoredMember {

    private final NodeBreaker breaker;
    private @Nullable Observation last;
    private Observation.@Nullable Reported lastReport; // cleared when the breaker opens
    private @Nullable LeaseEpoch healthyLeaseEpoch; // the lease epoch of the last report
    private boolean probing;
    private boolean outdated; // the running probe carries an earlier epoch
    // Coordinators that requested a probe, with the request time.
    private final Map<String, Long> requesters = new LinkedHashMap<>();
    private long sentAtNanos;
    private long dueAtNanos;
    // When another coordinator first reached the member during its current outage.
    private @Nullable Long reachedByPeerAtNanos;
    private boolean reachedOnlyByPeers;

    MonitoredMember(NodeBreaker breaker, long now) {
        this.breaker = breaker;
        dueAtNanos = now;
        sentAtNanos = now;
    }

    /** Returns the result of the last probe in this epoch. */
    @Nullable Observation last() {
        return last;
    }

    /**
     * Returns the last report in this epoch. It remains valid across failed probes until the
     * breaker opens.
     */
    Observation.@Nullable Reported lastReport() {
        return lastReport;
    }

    /** Returns the report from the last probe, or null if that probe brought none. */
    Observation.@Nullable Reported currentReport() {
        return last instanceof Observation.Reported reported ? reported : null;
    }

    boolean isUnhealthy() {
        return breaker.isOpen();
    }

    boolean probing() {
        return probing;
    }

    long dueAtNanos() {
        return dueAtNanos;
    }

    boolean isDue(long now) {
        return !probing && now - dueAtNanos >= 0;
    }

    /**
     * Records the start of a probe.
     *
     * @param intervalNanos nanoseconds until the next probe is due
     */
    void onProbeSent(long now, long intervalNanos) {
        probing = true;
        sentAtNanos = now;
        dueAtNanos = now + intervalNanos;
    }

    /**
     * Moves the next probe forward. If a probe is running, another one follows it.
     *
     * @param minGapNanos the minimum nanoseconds between the start of the last probe and the next
     */
    void expedite(long now, long minGapNanos) {
        long soon = later(now, sentAtNanos + minGapNanos);
        if (dueAtNanos - soon > 0) dueAtNanos = soon;
    }

    void postpone(long untilNanos) {
        if (!probing) dueAtNanos = untilNanos;
    }

    void requestProbe(String requester, long now) {
        requesters.put(requester, now);
        expedite(now, 0);
    }

    /**
     * Removes and returns the coordinators whose request preceded the probe that just completed.
     * Later requests need a newer probe.
     */
    List<String> takeRequesters() {
        List<String> satisfied =
                requesters.keySet().stream()
                        .filter(requester ->
                                sentAtNanos - Objects.requireNonNull(requesters.get(requester))
                                        >= 0)
                        .toList();
        satisfied.forEach(requesters::remove);
        return satisfied;
    }

    void onReachedByPeer(long now) {
        if (reachedByPeerAtNanos == null) reachedByPeerAtNanos = now;
    }

    /**
     * Returns whether a probe has failed that began after another coordinator reached the member.
     * An earlier failure proves no partition, because the member may have just restarted.
     */
    boolean isReachedOnlyByPeers() {
        return reachedOnlyByPeers;
    }

    /** Discards the results from the previous epoch. */
    void beginEpoch() {
        last = null;
        lastReport = null;
        outdated = probing;
    }

    void onProbeResult(Observation observation, @Nullable LeaseEpoch lease) {
        boolean wasOutdated = outdated;
        probing = false;
        outdated = false;
        breaker.record(observation.isAlive());
        if (observation.isAlive()) reachedByPeerAtNanos = null;
        reachedOnlyByPeers =
                reachedByPeerAtNanos != null && sentAtNanos - reachedByPeerAtNanos >= 0;
        if (wasOutdated) return;
        last = observation;
        if (observation instanceof Observation.Reported reported) {
            lastReport = reported;
            healthyLeaseEpoch = lease;
        } else if (breaker.isOpen()) {
            lastReport = null;
        }
    }

    boolean wasHealthyIn(@Nullable LeaseEpoch lease) {
        return lease != null && lease.equals(healthyLeaseEpoch);
    }

    private static long later(long a, long b) {
        return a - b > 0 ? a : b;
    }
}
