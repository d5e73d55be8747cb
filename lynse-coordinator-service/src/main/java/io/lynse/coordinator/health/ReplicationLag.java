package io.lynse.coordinator.health;

import io.lynse.metadata.MemberImage;
import io.lynse.model.Lsn;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Tracks how far each member of a shard group is behind its primary's log, based on probe reports. An unresponsive member keeps its last reported position. Thread-safe. */
final class ReplicationLag {

    /** With one probe per second and steady writes, this covers about 17 minutes of lag. A longer lag is reported as that bound. */
    private static final int ENDS_MAX = 1024;

    private record End(Lsn lsn, long nanos) {}

    private final ArrayDeque<End> ends = new ArrayDeque<>(); // the primary's last LSNs and when each was first seen, both ascending
    private final Map<MemberImage, Lsn> members = new HashMap<>();

    /**
     * Records the last LSN of the primary.
     *
     * @param nanos the monotonic time of the report
     */
    synchronized void primaryAt(Lsn last, long nanos) {
        // A new primary may have a shorter log. Samples beyond its end no longer apply.
        while (!ends.isEmpty() && ends.getLast().lsn().compareTo(last) > 0) ends.removeLast();
        if (!ends.isEmpty() && ends.getLast().lsn().equals(last)) return;
        ends.addLast(new End(last, nanos));
        if (ends.size() > ENDS_MAX) ends.removeFirst();
    }

    synchronized void memberAt(MemberImage member, Lsn last) {
        members.put(member, last);
    }

    /** Removes the positions of nodes that are no longer members. */
    synchronized void keepOnly(Iterable<MemberImage> current) {
        var kept = new HashMap<MemberImage, Lsn>();
        for (MemberImage member : current) {
            Lsn last = members.get(member);
            if (last != null) kept.put(member, last);
        }
        members.clear();
        members.putAll(kept);
    }

    /** Returns the member's lag, or empty until both it and the primary have reported. */
    synchronized Optional<Behind> of(MemberImage member, long nanos) {
        Lsn has = members.get(member);
        if (has == null || ends.isEmpty()) return Optional.empty();
        long entries = Math.max(0, ends.getLast().lsn().value() - has.value());
        Duration time = ends.stream()
                .filter(end -> end.lsn().compareTo(has) > 0)
                .findFirst()
                .map(end -> Duration.ofNanos(Math.max(0, nanos - end.nanos())))
                .orElse(Duration.ZERO);
        return Optional.of(new Behind(entries, time));
    }
}
