package io.lynse.coordinator.failover;

import io.lynse.coordinator.failover.FailoverDecision.Disputed;
import io.lynse.coordinator.failover.FailoverDecision.HandOver;
import io.lynse.coordinator.failover.FailoverDecision.Keep;
import io.lynse.coordinator.failover.FailoverDecision.NoSafeMember;
import io.lynse.coordinator.failover.FailoverDecision.Promote;
import io.lynse.coordinator.status.Problem;
import io.lynse.coordinator.status.ProblemCode;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.CopyState;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Who becomes primary, and when it is safe. One coordinator that cannot reach a primary proves nothing: the candidate must miss
 * it too. A primary that was restarted is promoted anew, into an epoch it has not led. One whose copy is damaged, or that is being stopped, is
 * followed by another active member, and leads as long as there is none. So is one whose disk hangs: its own word is enough, though the others
 * may still hear it. One whose disk is full hands over to one that has room. A restarted member must also pass {@link RestartCheck}.
 */
public final class FailoverPolicy {

    private FailoverPolicy() {}

    /**
     * @param reports        by member; only members that count as healthy, and are who the image says they are
     * @param requireWitness whether a restarted member is promoted only after another in-sync member has reported
     */
    public static FailoverDecision decide(ShardGroupImage group, Map<MemberImage, MemberReport> reports, boolean requireWitness) {
        MemberReport primary = reports.get(group.primary());
        if (primary != null && primary.leads() && primary.isWhole()) {
            if (!primary.draining() && !primary.full()) return new Keep(group.primary());
            Optional<Promote> next = primary.draining() ? follower(group, reports, PromotionCause.STOPPED) : heir(group, reports, PromotionCause.DISK_FULL);
            return next.<FailoverDecision>map(HandOver::new).orElse(new Keep(group.primary()));
        }
        var check = new RestartCheck(group, reports, requireWitness);
        List<Candidate> candidates = candidates(group, reports);
        Optional<Candidate> best = best(candidates.stream().filter(candidate -> check.objection(candidate.member()).isEmpty()));
        if (best.isEmpty()) {
            Optional<Problem> objection = best(candidates.stream()).flatMap(candidate -> check.objection(candidate.member()));
            return new NoSafeMember(group.id(), objection.orElseGet(() -> waitsFor(group, reports)));
        }
        Candidate chosen = best.get();
        if (chosen.wasPrimary() && chosen.report().leads()) return new Keep(group.primary());
        // It lacks one collection, or has wrong rows; the other one would take no writes of any.
        if (primary != null && primary.leads() && !primary.full() && !primary.draining() && chosen.report().full()) return new Keep(group.primary());
        if (primary == null && !chosen.report().misses()) return new Disputed(group.id(), new Problem(ProblemCode.PRIMARY_FAILURE_UNCONFIRMED, group.primary() + " is silent, and no member can confirm that it is gone"));
        if (chosen.wasPrimary() && !chosen.report().needsNewEpoch(group.epoch())) {
            return new NoSafeMember(group.id(), new Problem(ProblemCode.PRIMARY_NOT_LEADING, group.primary() + " does not lead: " + chosen.report().trouble()));
        }
        boolean oldStays = primary != null && primary.isWhole() && !chosen.wasPrimary();
        return chosen.promotion(group, oldStays, cause(group, primary, chosen));
    }

    private static PromotionCause cause(ShardGroupImage group, @Nullable MemberReport primary, Candidate chosen) {
        if (primary == null) return PromotionCause.SILENT;
        if (chosen.wasPrimary()) return PromotionCause.RESTARTED; // in whatever state its copy is
        return switch (primary.copy()) {
            case WHOLE -> primary.needsNewEpoch(group.epoch()) ? PromotionCause.RESTARTED : PromotionCause.NOT_LEADING;
            case DAMAGED, LOST -> PromotionCause.DAMAGED;
            case UNCERTAIN -> PromotionCause.DISK_FAILED;
        };
    }

    /** Who follows a primary that leads and could go on: one that takes writes, for two full disks would else hand over to each other for ever. */
    public static Optional<Promote> heir(ShardGroupImage group, Map<MemberImage, MemberReport> reports, PromotionCause cause) {
        var roomy = new HashMap<>(reports);
        roomy.values().removeIf(MemberReport::full);
        return follower(group, roomy, cause);
    }

    /** Any other active member has every acknowledged write, once the primary has verified its log. */
    private static Optional<Promote> follower(ShardGroupImage group, Map<MemberImage, MemberReport> reports, PromotionCause cause) {
        var others = new HashMap<>(reports);
        others.remove(group.primary());
        others.values().removeIf(report -> report.log().unverified());
        return best(candidates(group, others).stream()).map(heir -> heir.promotion(group, true, cause));
    }

    private static List<Candidate> candidates(ShardGroupImage group, Map<MemberImage, MemberReport> reports) {
        return group.activeMembers().stream() // any other member may lack an acknowledged write
                .filter(MemberImage::bound)
                .flatMap(member -> Stream.ofNullable(reports.get(member)).map(report -> new Candidate(member, report, member.equals(group.primary()))))
                .filter(Candidate::mayLead)
                .toList();
    }

    private static Optional<Candidate> best(Stream<Candidate> candidates) {
        return candidates
                // Each of them has all acknowledged writes; the longest log also keeps the most of those in doubt.
                .max(Comparator.comparing((Candidate candidate) -> candidate.report().isWhole())
                        .thenComparing(candidate -> !candidate.lacksSomething())
                        .thenComparing(candidate -> candidate.report().seen())
                        .thenComparing(candidate -> !candidate.report().full())
                        .thenComparing(candidate -> candidate.report().lastLsn())
                        .thenComparing(Candidate::wasPrimary)
                        .thenComparing(candidate -> candidate.member().uri()));
    }

    private static Problem waitsFor(ShardGroupImage group, Map<MemberImage, MemberReport> reports) {
        List<String> damaged = group.activeMembers().stream()
                .flatMap(member -> Stream.ofNullable(reports.get(member)).filter(report -> !report.isWhole()).map(report -> member + ": " + report.trouble()))
                .toList();
        if (!damaged.isEmpty()) return new Problem(ProblemCode.NO_INTACT_MEMBER, "no active member has a copy that may lead: " + String.join("; ", damaged));
        String others = group.replicas().isEmpty() ? "" : "no other active member answers, and only force-promote has one lead that may lack writes; ";
        return new Problem(ProblemCode.PRIMARY_UNAVAILABLE, others + "waits for " + group.primary());
    }

    private record Candidate(MemberImage member, MemberReport report, boolean wasPrimary) {

        Promote promotion(ShardGroupImage group, boolean oldStays, PromotionCause cause) {
            return new Promote(group.id(), member, group.epoch(), report.seen(), oldStays, cause, report.log().committed());
        }

        /** Who hears no primary calls a copy whole that lacks one collection: it may be the only one. */
        boolean lacksSomething() {
            return !wasPrimary && !report.trouble().isEmpty();
        }

        /** A damaged copy is not promoted, nor one that is about to stop; the primary's own leads on, because its log is whole and there may be no other. */
        boolean mayLead() {
            return report.isWhole() && !report.draining() || wasPrimary && report.copy() != CopyState.LOST && report.copy() != CopyState.UNCERTAIN;
        }
    }
}
