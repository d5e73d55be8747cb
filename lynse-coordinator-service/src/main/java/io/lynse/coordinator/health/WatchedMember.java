package io.lynse.coordinator.health;

import io.lynse.metadata.LeaseEpoch;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The probe schedule and results of one member address. Owned by one {@link GroupWatch}. */
final class WatchedMember {

    private final NodeBreaker breaker;
    private @Nullable Sighting last;
    private Sighting.@Nullable Met lastMet; // cleared when the breaker opens
    private @Nullable LeaseEpoch healthyUnder; // the lease epoch of the last report
    private boolean probing;
    private boolean outdated; // the running probe carries an earlier epoch
    private final Map<String, Long> askers = new LinkedHashMap<>(); // coordinators that requested a probe, with the request time
    private long sentAt;
    private long dueAt;

    WatchedMember(NodeBreaker breaker, long now) {
        this.breaker = breaker;
        dueAt = now;
        sentAt = now;
    }

    /** Returns the result of the last probe in this epoch. */
    @Nullable Sighting last() {
        return last;
    }

    /** Returns the last report in this epoch. It remains valid across failed probes until the breaker opens. */
    Sighting.@Nullable Met lastMet() {
        return lastMet;
    }

    /** Returns the report from the last probe, or null if that probe brought none. */
    Sighting.@Nullable Met met() {
        return last instanceof Sighting.Met met ? met : null;
    }

    boolean unhealthy() {
        return breaker.open();
    }

    boolean probing() {
        return probing;
    }

    long dueAt() {
        return dueAt;
    }

    boolean isDue(long now) {
        return !probing && now - dueAt >= 0;
    }

    /**
     * Records the start of a probe.
     *
     * @param next nanoseconds until the next probe is due
     */
    void send(long now, long next) {
        probing = true;
        sentAt = now;
        dueAt = now + next;
    }

    /**
     * Moves the next probe forward. If a probe is running, another one follows it.
     *
     * @param within the minimum nanoseconds between the start of the last probe and the next
     */
    void hurry(long now, long within) {
        long soon = later(now, sentAt + within);
        if (dueAt - soon > 0) dueAt = soon;
    }

    void asked(String by, long now) {
        askers.put(by, now);
        hurry(now, 0);
    }

    /** Removes and returns the coordinators whose request preceded the probe that just completed. Later requests need a newer probe. */
    List<String> takeAskers() {
        List<String> answered = askers.keySet().stream().filter(by -> sentAt - Objects.requireNonNull(askers.get(by)) >= 0).toList();
        answered.forEach(askers::remove);
        return answered;
    }

    /** Discards the results from the previous epoch. */
    void beginEpoch() {
        last = null;
        lastMet = null;
        outdated = probing;
    }

    void saw(Sighting sighting, @Nullable LeaseEpoch lease) {
        boolean old = outdated;
        probing = false;
        outdated = false;
        breaker.record(sighting.alive());
        if (old) return;
        last = sighting;
        if (sighting instanceof Sighting.Met met) {
            lastMet = met;
            healthyUnder = lease;
        } else if (breaker.open()) {
            lastMet = null;
        }
    }

    boolean wasHealthyUnder(@Nullable LeaseEpoch lease) {
        return lease != null && lease.equals(healthyUnder);
    }

    private static long later(long a, long b) {
        return a - b > 0 ? a : b;
    }
}
