package io.lynse.tests.faults;

import java.time.Duration;
import java.util.List;

/**
 * A point in a write at which a primary crash is hardest to handle. Each lasts about a millisecond,
 * so a random kill almost never hits one. The test therefore holds the window open: it drops the
 * primary's packets to some nodes, and kills the primary before it can react.
 */
enum CrashWindow {
    /**
     * The entry is only in the primary's log. It must not have been acknowledged, and it is
     * truncated when that member returns.
     */
    BEFORE_REPLICATION,
    /**
     * The entry is committed, but no coordinator has the response. The new primary must return its
     * cached result and must not apply it again.
     */
    BEFORE_RESPONSE;

    /**
     * Long enough for every writer to send a request. It is half the replication timeout, after
     * which the primary would remove the replica from the in-sync set and the replica could not be
     * promoted.
     */
    static final Duration OPEN_DURATION = Duration.ofMillis(500);

    /** Alternates between the windows for consecutive seeds. */
    static CrashWindow of(long seed) {
        return values()[Math.floorMod(seed, values().length)];
    }

    /** Returns the partition of the primary that holds this window open. */
    Partition partition(LiveCluster cluster, Member primary) {
        List<Member> unreachable =
                switch (this) {
                    case BEFORE_REPLICATION ->
                            cluster.group(cluster.groupOf(primary)).stream()
                                    .filter(member -> !member.equals(primary))
                                    .toList();
                    case BEFORE_RESPONSE -> cluster.coordinators();
                };
        return new Partition(
                unreachable.stream().map(Member::number).toList(),
                false,
                Partition.Direction.OUT,
                false);
    }
}
