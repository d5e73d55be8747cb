package io.lynse.tests.faults;

import java.time.Duration;
import java.util.List;

/**
 * A moment of a write at which its primary's death asks the most of a group. Each lasts a millisecond, and a kill at random all but never meets one.
 * So it is held open: what the primary sends to some nodes gets lost, and it dies before it can do anything about that.
 */
enum CrashWindow {
    /** The entry is in the primary's log alone: it must not have been acknowledged, and is cut off when that member returns. */
    BEFORE_REPLICATION,
    /** The entry is committed, and no coordinator knows: the successor must tell its result, and not do it again. */
    BEFORE_ANSWER;

    /** Enough for every writer to send a request; half of the time after which a primary goes on without a silent replica, which then cannot follow it. */
    static final Duration OPEN = Duration.ofMillis(500);

    /** Seeds that follow each other take turns. */
    static CrashWindow of(long seed) {
        return values()[Math.floorMod(seed, values().length)];
    }

    /** What holds it open at that primary. */
    Cut cut(LiveCluster cluster, Member primary) {
        List<Member> unreached = switch (this) {
            case BEFORE_REPLICATION -> cluster.group(cluster.groupOf(primary)).stream().filter(member -> !member.equals(primary)).toList();
            case BEFORE_ANSWER -> cluster.coordinators();
        };
        return new Cut(unreached.stream().map(Member::number).toList(), false, Cut.Way.OUT, false);
    }
}
