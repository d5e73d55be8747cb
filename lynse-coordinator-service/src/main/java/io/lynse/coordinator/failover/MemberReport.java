package io.lynse.coordinator.failover;

import io.lynse.coordinator.shardclient.NodeReport;
import io.lynse.model.CopyState;
import io.lynse.model.Epoch;
import io.lynse.model.Lsn;
import io.lynse.model.Role;
import java.time.Duration;

/**
 * What a member that counts as healthy last said of itself, after it was shown the group's current view.
 *
 * @param leads    whether it writes in the view's epoch, now
 * @param seen     highest epoch it has seen
 * @param led      highest epoch it has led
 * @param log      the state of its log
 * @param misses   whether it has itself heard nothing from its primary for the detection time, or was just refused a connection by it
 * @param copy     what it knows of its own copy
 * @param draining whether it is being stopped
 * @param full     whether it refuses writes for want of space on its disk
 * @param trouble  why it does not lead, for people; empty: nothing
 */
public record MemberReport(
        boolean leads, Epoch seen, Epoch led, LogReport log, boolean misses, CopyState copy, boolean draining, boolean full, String trouble) {

    private static final int FOLLOWER_PART = 3;

    /** Creates the report of a member that states only the end of its log. */
    public MemberReport(boolean leads, Epoch seen, Epoch led, Lsn lastLsn, boolean misses, CopyState copy, boolean draining, boolean full, String trouble) {
        this(leads, seen, led, new LogReport(Epoch.NONE, lastLsn, Lsn.NONE, false), misses, copy, draining, full, trouble);
    }

    /** Of a member with room on its disk. */
    public MemberReport(boolean leads, Epoch seen, Epoch led, Lsn lastLsn, boolean misses, CopyState copy, boolean draining, String trouble) {
        this(leads, seen, led, lastLsn, misses, copy, draining, false, trouble);
    }

    /** Of a member that stays. */
    public MemberReport(boolean leads, Epoch seen, Epoch led, Lsn lastLsn, boolean misses, CopyState copy, String trouble) {
        this(leads, seen, led, lastLsn, misses, copy, false, trouble);
    }

    /**
     * A member whose disk hangs can commit nothing, and nobody knows what it has: as if a force had failed, until it answers.
     * @param detection silence after which a member misses its primary, and a primary's disk counts as hanging
     */
    public static MemberReport of(NodeReport said, Epoch viewEpoch, Duration detection) {
        boolean isPrimary = said.role() == Role.PRIMARY;
        boolean leads = said.canLead() && isPrimary && said.seenEpoch().equals(viewEpoch);
        boolean misses = said.primaryRefuses() || said.primarySilence().compareTo(detection) >= 0;
        // Members may share a disk, and are not asked at the same moment: one that hangs, too, is not to follow.
        boolean hangs = said.diskSilence().compareTo(isPrimary ? detection : detection.dividedBy(FOLLOWER_PART)) >= 0;
        var log = new LogReport(said.lastEpoch(), said.lastLsn(), said.committedLsn(), said.unverified());
        if (!hangs || said.copy() != CopyState.WHOLE) {
            return new MemberReport(leads, said.seenEpoch(), said.ledEpoch(), log, misses, said.copy(), said.draining(), said.diskFull(), said.trouble());
        }
        String trouble = "its log has waited for the disk for " + said.diskSilence().toSeconds() + " s";
        return new MemberReport(false, said.seenEpoch(), said.ledEpoch(), log, misses, CopyState.UNCERTAIN, said.draining(), said.diskFull(), trouble);
    }

    public Lsn lastLsn() {
        return log.last();
    }

    public boolean isWhole() {
        return copy == CopyState.WHOLE;
    }

    /** Whether it may not lead this epoch but could lead a later one: it led this one before it was restarted, or knows a later one. */
    boolean needsNewEpoch(Epoch epoch) {
        return led.compareTo(epoch) >= 0 || seen.compareTo(epoch) > 0;
    }
}
