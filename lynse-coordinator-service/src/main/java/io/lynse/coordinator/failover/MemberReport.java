package io.lynse.coordinator.failover;

import io.lynse.coordinator.shardclient.NodeReport;
import io.lynse.model.CopyState;
import io.lynse.model.Epoch;
import io.lynse.model.Lsn;
import io.lynse.model.Role;
import java.time.Duration;

/**
 * The latest status of a healthy member, reported after it received the group's current assignment.
 *
 * @param leads whether the member is serving as the primary in the group's current epoch
 * @param seen the highest epoch that the member has seen
 * @param led the highest epoch in which the member has been the primary
 * @param log the state of its log
 * @param misses whether the member has lost contact with its primary: no message for the detection time, or a refused connection
 * @param copy the integrity of its data
 * @param draining whether it is shutting down
 * @param full whether it rejects writes because its disk is full
 * @param trouble why it cannot serve as the primary, for operators; empty if there is no problem
 */
public record MemberReport(
        boolean leads, Epoch seen, Epoch led, LogReport log, boolean misses, CopyState copy, boolean draining, boolean full, String trouble) {

    private static final int FOLLOWER_PART = 3;

    /** Creates the report of a member that reports only the last LSN of its log. */
    public MemberReport(boolean leads, Epoch seen, Epoch led, Lsn lastLsn, boolean misses, CopyState copy, boolean draining, boolean full, String trouble) {
        this(leads, seen, led, new LogReport(Epoch.NONE, lastLsn, Lsn.NONE, false), misses, copy, draining, full, trouble);
    }

    /** Creates the report of a member whose disk is not full. */
    public MemberReport(boolean leads, Epoch seen, Epoch led, Lsn lastLsn, boolean misses, CopyState copy, boolean draining, String trouble) {
        this(leads, seen, led, lastLsn, misses, copy, draining, false, trouble);
    }

    /** Creates the report of a member that is not shutting down. */
    public MemberReport(boolean leads, Epoch seen, Epoch led, Lsn lastLsn, boolean misses, CopyState copy, String trouble) {
        this(leads, seen, led, lastLsn, misses, copy, false, trouble);
    }

    /**
     * Converts a probe response. A member with a stalled disk cannot commit and its durable state is unknown, so it is treated as if an fsync had failed.
     *
     * @param detection the time after which an unresponsive primary, or a primary's stalled disk, counts as failed
     */
    public static MemberReport of(NodeReport said, Epoch viewEpoch, Duration detection) {
        boolean isPrimary = said.role() == Role.PRIMARY;
        boolean leads = said.canLead() && isPrimary && said.seenEpoch().equals(viewEpoch);
        boolean misses = said.primaryRefuses() || said.primarySilence().compareTo(detection) >= 0;
        // Replicas get a shorter limit. Members may share a disk and are probed at different times, and a replica on the same stalled disk must not be promoted.
        boolean hangs = said.diskSilence().compareTo(isPrimary ? detection : detection.dividedBy(FOLLOWER_PART)) >= 0;
        var log = new LogReport(said.lastEpoch(), said.lastLsn(), said.committedLsn(), said.unverified());
        if (!hangs || said.copy() != CopyState.WHOLE) {
            return new MemberReport(leads, said.seenEpoch(), said.ledEpoch(), log, misses, said.copy(), said.draining(), said.diskFull(), said.trouble());
        }
        String trouble = "log I/O has been stalled for " + said.diskSilence().toSeconds() + " s";
        return new MemberReport(false, said.seenEpoch(), said.ledEpoch(), log, misses, CopyState.UNCERTAIN, said.draining(), said.diskFull(), trouble);
    }

    public Lsn lastLsn() {
        return log.last();
    }

    public boolean isWhole() {
        return copy == CopyState.WHOLE;
    }

    /** Returns whether the member needs a later epoch to be the primary: it already served this epoch before a restart, or it has seen a later one. */
    boolean needsNewEpoch(Epoch epoch) {
        return led.compareTo(epoch) >= 0 || seen.compareTo(epoch) > 0;
    }
}
