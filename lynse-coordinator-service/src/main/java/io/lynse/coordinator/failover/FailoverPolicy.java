package io.lynse.coordinator.failover;

import io.lynse.coordinator.failover.FailoverDecision.FailureUnconfirmed;
import io.lynse.coordinator.failover.FailoverDecision.HandOver;
import io.lynse.coordinator.failover.FailoverDecision.Keep;
import io.lynse.coordinator.failover.FailoverDecision.NoSafeMember;
import io.lynse.coordinator.failover.FailoverDecision.Promote;
import io.lynse.coordinator.status.Problem;
import io.lynse.coordinator.status.ProblemCode;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.DataIntegrity;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides which member becomes the primary, and when a promotion is safe.
 *
 * <ul>
 *   <li>If the primary is unreachable, the candidate must have lost contact with it too. The view
 *       of one coordinator is not enough.
 *   <li>A restarted primary can be promoted again, but only into a new epoch.
 *   <li>A primary that is corrupt or shutting down is replaced by another in-sync member. It stays
 *       the primary if there is none.
 *   <li>A primary that reports a stalled disk is replaced, even if its replicas are still in
 *       contact with it.
 *   <li>A primary with a full disk hands over to a member that has free space.
 *   <li>A restarted member must also pass {@link RestartCheck}.
 * </ul>
 */
public final class FailoverPolicy {

    /**
     * Ranks eligible in-sync members by, in order: intact data, no missing collection, highest
     * epoch seen, a disk that is not full, longest log, being the current primary, and highest URI.
     * The greatest candidate wins.
     *
     * <p>Every candidate has all acknowledged writes. A longer log only preserves more
     * unacknowledged ones.
     */
    private static final Comparator<Candidate> CANDIDATE_RANKING =
            Comparator.comparing((Candidate candidate) -> candidate.report().isIntact())
                    .thenComparing(candidate -> !candidate.isReplicaWithProblem())
                    .thenComparing(candidate -> candidate.report().seenEpoch())
                    .thenComparing(candidate -> !candidate.report().diskFull())
                    .thenComparing(candidate -> candidate.report().lastLsn())
                    .thenComparing(Candidate::wasPrimary)
                    .thenComparing(candidate -> candidate.member().uri());

    private FailoverPolicy() {}

    /**
     * Decides what to do for one group.
     *
     * @param reports the latest report of each member that is healthy and has the expected identity
     * @param requireWitness whether a restarted member is promoted only after another in-sync
     *     member has reported
     */
    public static FailoverDecision decide(
            ShardGroupImage group,
            Map<MemberImage, CandidateReport> reports,
            boolean requireWitness) {
        CandidateReport primary = reports.get(group.primary());
        if (primary != null && primary.isServingPrimary() && primary.isIntact()) {
            if (!primary.draining() && !primary.diskFull()) return new Keep(group.primary());
            Optional<Promote> next =
                    primary.draining()
                            ? selectSuccessor(group, reports, PromotionCause.STOPPED)
                            : selectWritableSuccessor(group, reports, PromotionCause.DISK_FULL);
            return next.<FailoverDecision>map(HandOver::new).orElse(new Keep(group.primary()));
        }
        var check = new RestartCheck(group, reports, requireWitness);
        List<Candidate> candidates = candidates(group, reports);
        Optional<Candidate> best =
                best(
                        candidates.stream()
                                .filter(candidate ->
                                        check.objection(candidate.member()).isEmpty()));
        if (best.isEmpty()) {
            Optional<Problem> objection =
                    best(candidates.stream())
                            .flatMap(candidate -> check.objection(candidate.member()));
            return new NoSafeMember(
                    group.id(), objection.orElseGet(() -> unavailableReason(group, reports)));
        }
        Candidate chosen = best.get();
        if (chosen.wasPrimary() && chosen.report().isServingPrimary()) {
            return new Keep(group.primary());
        }
        // Keep the corrupt primary. It fails for only some data, whereas a candidate with a full
        // disk would reject all writes.
        if (primary != null
                && primary.isServingPrimary()
                && !primary.diskFull()
                && !primary.draining()
                && chosen.report().diskFull()) {
            return new Keep(group.primary());
        }
        if (primary == null && !chosen.report().lostPrimary()) {
            return new FailureUnconfirmed(
                    group.id(),
                    new Problem(
                            ProblemCode.PRIMARY_FAILURE_UNCONFIRMED,
                            group.primary()
                                    + " is unresponsive, but the candidate replica has not"
                                    + " confirmed the failure"));
        }
        if (chosen.wasPrimary() && !chosen.report().needsNewEpoch(group.epoch())) {
            return new NoSafeMember(
                    group.id(),
                    new Problem(
                            ProblemCode.PRIMARY_NOT_LEADING,
                            group.primary()
                                    + " is not serving as the primary: "
                                    + chosen.report().problem()));
        }
        boolean keepOldPrimaryInSync =
                primary != null && primary.isIntact() && !chosen.wasPrimary();
        return chosen.promotion(group, keepOldPrimaryInSync, cause(group, primary, chosen));
    }

    private static PromotionCause cause(
            ShardGroupImage group, @Nullable CandidateReport primary, Candidate chosen) {
        if (primary == null) return PromotionCause.SILENT;
        // Regardless of its data integrity.
        if (chosen.wasPrimary()) return PromotionCause.RESTARTED;
        return switch (primary.integrity()) {
            case INTACT ->
                    primary.needsNewEpoch(group.epoch())
                            ? PromotionCause.RESTARTED
                            : PromotionCause.NOT_LEADING;
            case CORRUPT, LOST -> PromotionCause.CORRUPT;
            case UNCERTAIN -> PromotionCause.DISK_FAILED;
        };
    }

    /**
     * Selects the successor of a primary that could keep serving. The successor must have free
     * space, or two members with full disks would hand over to each other forever.
     */
    public static Optional<Promote> selectWritableSuccessor(
            ShardGroupImage group,
            Map<MemberImage, CandidateReport> reports,
            PromotionCause cause) {
        var withFreeSpace = new HashMap<>(reports);
        withFreeSpace.values().removeIf(CandidateReport::diskFull);
        return selectSuccessor(group, withFreeSpace, cause);
    }

    /**
     * Selects the best other in-sync member. Such a member has every acknowledged write once the
     * primary has verified its log.
     */
    private static Optional<Promote> selectSuccessor(
            ShardGroupImage group,
            Map<MemberImage, CandidateReport> reports,
            PromotionCause cause) {
        var others = new HashMap<>(reports);
        others.remove(group.primary());
        others.values().removeIf(report -> report.log().unverified());
        return best(candidates(group, others).stream())
                .map(successor -> successor.promotion(group, true, cause));
    }

    private static List<Candidate> candidates(
            ShardGroupImage group, Map<MemberImage, CandidateReport> reports) {
        return group.activeMembers().stream() // any other member may lack an acknowledged write
                .filter(MemberImage::bound)
                .flatMap(member ->
                        Stream.ofNullable(reports.get(member))
                                .map(report ->
                                        new Candidate(
                                                member, report, member.equals(group.primary()))))
                .filter(Candidate::isEligible)
                .toList();
    }

    private static Optional<Candidate> best(Stream<Candidate> candidates) {
        return candidates.max(CANDIDATE_RANKING);
    }

    private static Problem unavailableReason(
            ShardGroupImage group, Map<MemberImage, CandidateReport> reports) {
        List<String> corrupt =
                group.activeMembers().stream()
                        .flatMap(member ->
                                Stream.ofNullable(reports.get(member))
                                        .filter(report -> !report.isIntact())
                                        .map(report -> member + ": " + report.problem()))
                        .toList();
        if (!corrupt.isEmpty()) {
            return new Problem(
                    ProblemCode.NO_INTACT_MEMBER,
                    "no in-sync member has intact data: " + String.join("; ", corrupt));
        }
        String others =
                group.replicas().isEmpty()
                        ? ""
                        : "no in-sync replica is responding, and force-promote of a stale replica"
                                + " may lose acknowledged writes; ";
        return new Problem(
                ProblemCode.PRIMARY_UNAVAILABLE, others + "waiting for " + group.primary());
    }

    private record Candidate(MemberImage member, CandidateReport report, boolean wasPrimary) {

        Promote promotion(
                ShardGroupImage group, boolean keepOldPrimaryInSync, PromotionCause cause) {
            return new Promote(
                    group.id(),
                    member,
                    group.epoch(),
                    report.seenEpoch(),
                    keepOldPrimaryInSync,
                    cause,
                    report.log().committed());
        }

        /**
         * Returns whether this candidate is a replica that reports a problem. If its data is
         * reported as intact, the problem is typically a missing collection: a replica without a
         * primary does not mark its data as corrupt for that, because it may be the only member
         * left.
         */
        boolean isReplicaWithProblem() {
            return !wasPrimary && !report.problem().isEmpty();
        }

        /**
         * A corrupt or draining replica is never promoted. The current primary stays eligible while
         * its log is intact, because there may be no alternative.
         */
        boolean isEligible() {
            return report.isIntact() && !report.draining()
                    || wasPrimary
                            && report.integrity() != DataIntegrity.LOST
                            && report.integrity() != DataIntegrity.UNCERTAIN;
        }
    }
}
