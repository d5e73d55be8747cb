package io.lynse.coordinator.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.coordinator.failover.FailoverDecision.Disputed;
import io.lynse.coordinator.failover.FailoverDecision.HandOver;
import io.lynse.coordinator.failover.FailoverDecision.Keep;
import io.lynse.coordinator.failover.FailoverDecision.NoSafeMember;
import io.lynse.coordinator.failover.FailoverDecision.Promote;
import io.lynse.coordinator.shardclient.NodeReport;
import io.lynse.coordinator.status.Problem;
import io.lynse.coordinator.status.ProblemCode;
import io.lynse.metadata.Command;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ReplicaImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.CopyState;
import io.lynse.model.Epoch;
import io.lynse.model.Lsn;
import io.lynse.model.NodeId;
import io.lynse.model.Role;
import io.lynse.model.ShardGroupId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

class FailoverPolicyTest {

    static final Duration DETECTION = Duration.ofSeconds(3);
    static final ShardGroupId SG0 = new ShardGroupId("sg0");
    static final MemberImage A = member("a");
    static final MemberImage B = member("b");
    static final MemberImage C = member("c");

    // Group sg0, epoch 7: a is primary, b and c are stale.
    static final ShardGroupImage IDLE = group(ReplicaState.STALE);
    // The same, but b and c are active.
    static final ShardGroupImage REPLICATED = group(ReplicaState.ACTIVE);


    static final List<Arguments> TABLE = List.of(
            arguments("the primary leads", IDLE, Map.of(A, leading(7, 41), B, following(7, 0)), new Keep(A)),
            arguments("a restarted primary is promoted anew", IDLE, Map.of(A, restarted(7, 41)), new Promote(SG0, A, new Epoch(7), new Epoch(7), false, PromotionCause.RESTARTED, Lsn.NONE)),
            arguments("above whatever it has seen", IDLE, Map.of(A, restarted(9, 41)), new Promote(SG0, A, new Epoch(7), new Epoch(9), false, PromotionCause.RESTARTED, Lsn.NONE)),
            arguments("a new epoch is no cure for another trouble", IDLE, Map.of(A, new MemberReport(false, new Epoch(7), new Epoch(6), new Lsn(41), false, CopyState.WHOLE, "its disk is full")),
                    unavailable(ProblemCode.PRIMARY_NOT_LEADING, "its disk is full")),
            arguments("only stale replicas are left", IDLE, Map.of(B, following(7, 99), C, following(7, 99)),
                    unavailable(ProblemCode.PRIMARY_UNAVAILABLE, "force-promote")),
            arguments("nobody is left", REPLICATED, Map.of(), unavailable(ProblemCode.PRIMARY_UNAVAILABLE, "force-promote")),
            arguments("a silent primary is not replaced on one coordinator's word", REPLICATED, Map.of(B, following(7, 41)),
                    new Disputed(SG0, new Problem(ProblemCode.PRIMARY_FAILURE_UNCONFIRMED, "http://a:1"))),
            arguments("a silent primary that the candidate misses too is replaced", REPLICATED, Map.of(B, missing(7, 41), C, missing(7, 40)),
                    new Promote(SG0, B, new Epoch(7), new Epoch(7), false, PromotionCause.SILENT, Lsn.NONE)),
            arguments("it is the candidate that must miss it", REPLICATED, Map.of(B, following(7, 41), C, missing(7, 40)),
                    new Disputed(SG0, new Problem(ProblemCode.PRIMARY_FAILURE_UNCONFIRMED, "http://a:1"))),
            arguments("a longer active log wins over a restarted primary's, which stays active", REPLICATED, Map.of(A, restarted(7, 40), B, following(7, 41)),
                    new Promote(SG0, B, new Epoch(7), new Epoch(7), true, PromotionCause.RESTARTED, Lsn.NONE)),
            arguments("over that of one that has not begun to lead, too", REPLICATED, Map.of(A, called(7, 40), B, following(7, 41)),
                    new Promote(SG0, B, new Epoch(7), new Epoch(7), true, PromotionCause.NOT_LEADING, Lsn.NONE)),
            arguments("on a tie the old primary stays", REPLICATED, Map.of(A, restarted(7, 41), B, following(7, 41), C, following(7, 41)),
                    new Promote(SG0, A, new Epoch(7), new Epoch(7), false, PromotionCause.RESTARTED, Lsn.NONE)),
            arguments("a damaged primary is followed by a whole member, however short its log, and does not stay active", REPLICATED,
                    Map.of(A, damaged(leading(7, 41)), B, following(7, 40)), new Promote(SG0, B, new Epoch(7), new Epoch(7), false, PromotionCause.DAMAGED, Lsn.NONE)),
            arguments("a damaged primary leads on while it is alone", IDLE, Map.of(A, damaged(leading(7, 41)), B, following(7, 41)), new Keep(A)),
            arguments("a damaged primary that was restarted is promoted anew while it is alone", IDLE, Map.of(A, damaged(restarted(7, 41))),
                    new Promote(SG0, A, new Epoch(7), new Epoch(7), false, PromotionCause.RESTARTED, Lsn.NONE)),
            arguments("and is followed by a whole active member where there is one", REPLICATED, Map.of(A, damaged(restarted(7, 41)), B, following(7, 40)),
                    new Promote(SG0, B, new Epoch(7), new Epoch(7), false, PromotionCause.DAMAGED, Lsn.NONE)),
            arguments("but not by one that takes no writes", REPLICATED, Map.of(A, damaged(leading(7, 41)), B, full(following(7, 41))), new Keep(A)),
            arguments("unless it is about to stop", REPLICATED, Map.of(A, stopping(damaged(leading(7, 41))), B, full(following(7, 41))),
                    new Promote(SG0, B, new Epoch(7), new Epoch(7), false, PromotionCause.DAMAGED, Lsn.NONE)),
            arguments("who lacks a collection takes over only where nobody has all", REPLICATED, Map.of(B, missing(7, 41), C, lacking(missing(7, 42))),
                    new Promote(SG0, B, new Epoch(7), new Epoch(7), false, PromotionCause.SILENT, Lsn.NONE)),
            arguments("a damaged primary leads on where the others do not answer", REPLICATED, Map.of(A, damaged(leading(7, 41))), new Keep(A)),
            arguments("a whole member goes before a damaged one with a longer log", REPLICATED, Map.of(B, damaged(missing(7, 42)), C, missing(7, 41)),
                    new Promote(SG0, C, new Epoch(7), new Epoch(7), false, PromotionCause.SILENT, Lsn.NONE)),
            arguments("a damaged replica is not promoted, even alone", REPLICATED, Map.of(B, damaged(missing(7, 41))),
                    unavailable(ProblemCode.NO_INTACT_MEMBER, "http://b:1 (node node-b): ")),
            arguments("a primary that is being stopped hands over to the longest log", REPLICATED, Map.of(A, stopping(leading(7, 41)), B, following(7, 40), C, following(7, 41)),
                    new HandOver(new Promote(SG0, C, new Epoch(7), new Epoch(7), true, PromotionCause.STOPPED, Lsn.NONE))),
            arguments("but to nobody who is stale", IDLE, Map.of(A, stopping(leading(7, 41)), B, following(7, 41)), new Keep(A)),
            arguments("nor to one that is being stopped, too, or damaged", REPLICATED,
                    Map.of(A, stopping(leading(7, 41)), B, stopping(following(7, 41)), C, damaged(following(7, 41))), new Keep(A)),
            arguments("nobody who is being stopped follows a silent primary", REPLICATED, Map.of(B, stopping(missing(7, 42)), C, missing(7, 41)),
                    new Promote(SG0, C, new Epoch(7), new Epoch(7), false, PromotionCause.SILENT, Lsn.NONE)),
            arguments("a primary with a full disk hands over to one that has room, however short its log", REPLICATED,
                    Map.of(A, full(leading(7, 41)), B, full(following(7, 41)), C, following(7, 40)), new HandOver(new Promote(SG0, C, new Epoch(7), new Epoch(7), true, PromotionCause.DISK_FULL, Lsn.NONE))),
            arguments("and leads on while none has", REPLICATED, Map.of(A, full(leading(7, 41)), B, full(following(7, 41))), new Keep(A)),
            arguments("a full disk is better than no primary", REPLICATED, Map.of(B, full(missing(7, 41))), new Promote(SG0, B, new Epoch(7), new Epoch(7), false, PromotionCause.SILENT, Lsn.NONE)),
            arguments("a primary whose disk hangs is followed by another, which need not miss it, and does not stay active", REPLICATED,
                    Map.of(A, hanging("primary", DETECTION), B, following(7, 40)), new Promote(SG0, B, new Epoch(7), new Epoch(7), false, PromotionCause.DISK_FAILED, Lsn.NONE)),
            arguments("not before the time after which any silence counts", REPLICATED, Map.of(A, hanging("primary", DETECTION.minusMillis(1)), B, following(7, 41)), new Keep(A)),
            arguments("nor by one whose disk hangs, too", REPLICATED, Map.of(A, hanging("primary", DETECTION), B, hanging("replica", DETECTION.dividedBy(2))),
                    unavailable(ProblemCode.NO_INTACT_MEMBER, "3 s; http://b:1 (node node-b): ")),
            arguments("a replica's disk may be busy for a moment", REPLICATED, Map.of(A, hanging("primary", DETECTION), B, hanging("replica", Duration.ofMillis(900))),
                    new Promote(SG0, B, new Epoch(7), new Epoch(7), false, PromotionCause.DISK_FAILED, new Lsn(41))),
            arguments("a lost copy is followed by another", REPLICATED, Map.of(A, lost(7), B, following(7, 40)),
                    new Promote(SG0, B, new Epoch(7), new Epoch(7), false, PromotionCause.DAMAGED, Lsn.NONE)),
            arguments("a restarted primary waits for a witness", REPLICATED, Map.of(A, restarted(7, 41)),
                    unavailable(ProblemCode.WAITING_FOR_WITNESS, "http://b:1 or http://c:1")),
            arguments("a lost copy leads nobody", REPLICATED, Map.of(A, lost(7)),
                    unavailable(ProblemCode.NO_INTACT_MEMBER, "http://a:1 (node node-a): ")));

    @ParameterizedTest(name = "{0}")
    @FieldSource("TABLE")
    void decides(String when, ShardGroupImage group, Map<MemberImage, MemberReport> reports, FailoverDecision expected) {
        assertThat(FailoverPolicy.decide(group, reports, true))
                .usingRecursiveComparison()
                .withStrictTypeChecking()
                .withEqualsForType(
                        (Problem actual, Problem wanted) -> actual.code() == wanted.code() && actual.message().contains(wanted.message()), Problem.class)
                .isEqualTo(expected);
    }

    /** Expects no promotion, with the given code and with a message that contains {@code detail}. */
    private static FailoverDecision unavailable(ProblemCode code, String detail) {
        return new NoSafeMember(SG0, new Problem(code, detail));
    }

    @Test
    void aPromotionCarriesTheCommittedLsnOfTheCandidate() {
        var report = new MemberReport(false, new Epoch(7), Epoch.NONE, new LogReport(new Epoch(7), new Lsn(41), new Lsn(39), false),
                true, CopyState.WHOLE, false, false, "");

        var promote = (Promote) FailoverPolicy.decide(REPLICATED, Map.of(B, report), true);

        assertThat(promote.command()).isEqualTo(new Command.Promote(SG0, B, new Epoch(7), new Epoch(7), new Lsn(39)));
    }

    @Test
    void aStoppingPrimaryDoesNotHandOverToAnUnverifiedReplica() {
        var unverified = new MemberReport(false, new Epoch(7), Epoch.NONE, new LogReport(new Epoch(7), new Lsn(41), Lsn.NONE, true),
                false, CopyState.WHOLE, false, false, "");

        assertThat(FailoverPolicy.decide(REPLICATED, Map.of(A, stopping(leading(7, 41)), B, unverified), true)).isEqualTo(new Keep(A));
    }

    private static MemberReport leading(long epoch, long lsn) {
        return new MemberReport(true, new Epoch(epoch), new Epoch(epoch), new Lsn(lsn), false, CopyState.WHOLE, "");
    }

    private static MemberReport restarted(long epoch, long lsn) {
        return new MemberReport(false, new Epoch(epoch), new Epoch(epoch), new Lsn(lsn), false, CopyState.WHOLE, "it was restarted");
    }

    /** Of a primary that knows its epoch and has never led it. */
    private static MemberReport called(long epoch, long lsn) {
        return new MemberReport(false, new Epoch(epoch), new Epoch(epoch - 1), new Lsn(lsn), false, CopyState.WHOLE, "");
    }

    private static MemberReport damaged(MemberReport report) {
        return new MemberReport(report.leads(), report.seen(), report.led(), report.lastLsn(), report.misses(), CopyState.DAMAGED, "a row was altered");
    }

    private static MemberReport lacking(MemberReport report) {
        return new MemberReport(report.leads(), report.seen(), report.led(), report.lastLsn(), report.misses(), CopyState.WHOLE, "it lacks a collection");
    }

    private static MemberReport full(MemberReport report) {
        return new MemberReport(report.leads(), report.seen(), report.led(), report.lastLsn(), report.misses(), report.copy(), false, true, "");
    }

    /** Of a member whose log has waited for its disk for that long. */
    private static MemberReport hanging(String role, Duration silence) {
        return MemberReport.of(new NodeReport(new NodeId("node"), "1", "c", "sg0", new Epoch(7), new Epoch(7), true, Role.parse(role), new Lsn(41), new Lsn(41), 0, 0,
                CopyState.WHOLE, Duration.ZERO, false, false, silence, false, "", null, null, Map.of(), 0, new Epoch(7), false), new Epoch(7), DETECTION);
    }

    private static MemberReport stopping(MemberReport report) {
        return new MemberReport(report.leads(), report.seen(), report.led(), report.lastLsn(), report.misses(), report.copy(), true, report.trouble());
    }

    private static MemberReport lost(long epoch) {
        return new MemberReport(false, new Epoch(epoch), new Epoch(epoch), Lsn.NONE, false, CopyState.LOST, "its log is damaged");
    }

    private static MemberReport missing(long epoch, long lsn) {
        return new MemberReport(false, new Epoch(epoch), new Epoch(0), new Lsn(lsn), true, CopyState.WHOLE, "");
    }

    private static MemberReport following(long epoch, long lsn) {
        return new MemberReport(false, new Epoch(epoch), new Epoch(0), new Lsn(lsn), false, CopyState.WHOLE, "");
    }

    private static MemberImage member(String name) {
        return new MemberImage("http://" + name + ":1", new NodeId("node-" + name));
    }

    private static ShardGroupImage group(ReplicaState state) {
        return new ShardGroupImage(SG0, A, new Epoch(7), 1, List.of(new ReplicaImage(B, state), new ReplicaImage(C, state)));
    }
}
