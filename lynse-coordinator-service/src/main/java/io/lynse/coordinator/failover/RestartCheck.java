package io.lynse.coordinator.failover;

import io.lynse.coordinator.status.Problem;
import io.lynse.coordinator.status.ProblemCode;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.DataIntegrity;
import io.lynse.model.cluster.Lsn;

import java.util.ArrayList;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Decides whether a restarted in-sync member may be promoted. Its data directory may have been
 * replaced by an old copy, which has the right identity but lacks acknowledged writes. The member
 * cannot detect that itself, so two rules apply:
 *
 * <ul>
 *   <li><b>Floor.</b> Its log must reach the group's floor, and every LSN that an in-sync member
 *       reports as committed. A stale member's report counts too if its last entry is from the
 *       current epoch.
 *   <li><b>Witness.</b> If the group has other in-sync members, at least one must have reported,
 *       and the restarted member's log must not be behind any reported log. A member with a corrupt
 *       replica is not a witness.
 * </ul>
 *
 * @param reports the latest report of each healthy member
 * @param requireWitness if false, the group does not wait for a witness that has not reported
 */
record RestartCheck(
        ShardGroupImage group, Map<MemberImage, CandidateReport> reports, boolean requireWitness) {

    /**
     * Returns why a member that has reported must not be promoted now, or empty if the rules allow
     * it.
     */
    Optional<Problem> objection(MemberImage member) {
        CandidateReport report = Objects.requireNonNull(reports.get(member));
        if (!isUnverified(member, report)) return Optional.empty();
        CandidateReport primary = reports.get(group.primary());
        if (primary != null && primary.isServingPrimary()) {
            return Optional.of(
                    new Problem(
                            ProblemCode.RESTARTED_MEMBER_BEHIND,
                            member + " was restarted and has not caught up with the primary yet"));
        }
        Lsn floorLsn = floorLsn();
        if (report.lastLsn().compareTo(floorLsn) < 0) {
            return Optional.of(
                    new Problem(
                            ProblemCode.RESTARTED_MEMBER_BEHIND,
                            "the log of "
                                    + member
                                    + " ends at LSN "
                                    + report.lastLsn()
                                    + ", but LSN "
                                    + floorLsn
                                    + " was committed: its data directory is an old copy. Put the"
                                    + " current data directory back, or use force-promote on the"
                                    + " member with the most data"));
        }
        return witnessObjection(member, report.log());
    }

    /**
     * A node of an older version does not report the flag, but a restarted primary is recognized by
     * its epochs.
     */
    private boolean isUnverified(MemberImage member, CandidateReport report) {
        if (report.isServingPrimary()) return false;
        return report.log().unverified()
                || (member.equals(group.primary()) && report.needsNewEpoch(group.epoch()));
    }

    private Lsn floorLsn() {
        Lsn floorLsn = group.floorLsn();
        for (MemberImage member : group.members()) {
            CandidateReport report = reports.get(member);
            if (report == null) continue;
            // A stale member's entries of earlier epochs may have been discarded by a forced
            // promotion.
            boolean counts =
                    group.activeMembers().contains(member)
                            || report.log().lastEpoch().equals(group.epoch());
            if (counts && report.log().committed().compareTo(floorLsn) > 0) {
                floorLsn = report.log().committed();
            }
        }
        return floorLsn;
    }

    private Optional<Problem> witnessObjection(MemberImage member, LogReport log) {
        var unresponsive = new ArrayList<String>();
        boolean witnessed = false;
        for (MemberImage other : group.activeMembers()) {
            if (other.equals(member)) continue;
            CandidateReport witness = reports.get(other);
            if (witness == null) {
                unresponsive.add(other.uri());
            } else if (witness.integrity() != DataIntegrity.CORRUPT
                    && witness.integrity() != DataIntegrity.LOST) {
                if (log.isBehind(witness.log())) {
                    return Optional.of(
                            new Problem(
                                    ProblemCode.RESTARTED_MEMBER_BEHIND,
                                    member
                                            + " was restarted, and its log is behind that of "
                                            + other
                                            + ", which cannot be promoted now. Restart that member,"
                                            + " or use force-promote"));
                }
                witnessed = true;
            }
        }
        if (witnessed || unresponsive.isEmpty() || !requireWitness) return Optional.empty();
        return Optional.of(
                new Problem(
                        ProblemCode.WAITING_FOR_WITNESS,
                        member
                                + " was restarted, and no other in-sync member has confirmed that"
                                + " its log is current. Start "
                                + String.join(" or ", unresponsive)
                                + ", or use force-promote"));
    }
}
