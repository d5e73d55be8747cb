package io.lynse.coordinator.health;

import io.lynse.metadata.MemberImage;
import io.lynse.model.cluster.Lsn;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Tracks how far each member of a shard group is behind its primary's log, based on probe reports.
 * An unresponsive member keeps its last reported position. Thread-safe.
 */
final class ReplicationLag {

    /**
     * With one probe per second and steady writes, this covers about 17 minutes of lag. A longer
     * lag is reported as that bound.
     */
    private static final int SAMPLES_MAX = 1024;

    private record Sample(Lsn lsn, long nanos) {}

    // The primary's last LSNs and when each was first seen, both ascending.
    private final ArrayDeque<Sample> samples = new ArrayDeque<>();
    private final Map<MemberImage, Lsn> members = new HashMap<>();

    /**
     * Records the last LSN of the primary.
     *
     * @param nanos the monotonic time of the report
     */
    synchronized void recordPrimary(Lsn last, long nanos) {
        // A new primary may have a shorter log. Samples beyond its end no longer apply.
        while (!samples.isEmpty() && samples.getLast().lsn().compareTo(last) > 0) {
            samples.removeLast();
        }
        if (!samples.isEmpty() && samples.getLast().lsn().equals(last)) return;
        samples.addLast(new Sample(last, nanos));
        if (samples.size() > SAMPLES_MAX) samples.removeFirst();
    }

    synchronized void recordMember(MemberImage member, Lsn last) {
        members.put(member, last);
    }

    /** Removes the positions of nodes that are no longer members. */
    synchronized void retainMembers(Iterable<MemberImage> current) {
        var kept = new HashMap<MemberImage, Lsn>();
        for (MemberImage member : current) {
            Lsn last = members.get(member);
            if (last != null) kept.put(member, last);
        }
        members.clear();
        members.putAll(kept);
    }

    /** Returns the member's lag, or empty until both it and the primary have reported. */
    synchronized Optional<MemberLag> lagOf(MemberImage member, long nanos) {
        Lsn position = members.get(member);
        if (position == null || samples.isEmpty()) return Optional.empty();
        long entries = Math.max(0, samples.getLast().lsn().value() - position.value());
        return Optional.of(new MemberLag(entries, timeBehind(position, nanos)));
    }

    /** Returns the time since the primary was first seen with an entry after this position. */
    synchronized Duration timeBehind(Lsn position, long nanos) {
        Duration time = Duration.ZERO;
        for (Sample sample : samples.reversed()) {
            if (sample.lsn().compareTo(position) <= 0) break;
            time = Duration.ofNanos(Math.max(0, nanos - sample.nanos()));
        }
        return time;
    }
}
