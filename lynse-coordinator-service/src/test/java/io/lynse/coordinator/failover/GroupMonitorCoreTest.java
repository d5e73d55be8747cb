package io.lynse.coordinator.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.coordinator.failover.FailoverDecision.FailureUnconfirmed;
import io.lynse.coordinator.failover.FailoverDecision.HandOver;
import io.lynse.coordinator.failover.FailoverDecision.Keep;
import io.lynse.coordinator.failover.FailoverDecision.Promote;
import io.lynse.coordinator.failover.GroupMonitorCore.Action;
import io.lynse.coordinator.failover.GroupMonitorCore.Event;
import io.lynse.coordinator.health.NodeBreaker;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ReplicaImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.DataIntegrity;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Uses group sg0 in epoch 7, with primary a and in-sync replica b. The probe interval is 1,000 ms,
 * and three failures open a breaker. Times are in milliseconds.
 */
class GroupMonitorCoreTest {

    private static final MemberImage A = new MemberImage("http://a:1", new NodeId("node-a"));
    private static final MemberImage B = new MemberImage("http://b:1", new NodeId("node-b"));
    private static final Optional<LeaseEpoch> LEADER = Optional.of(new LeaseEpoch(4));
    private static final Optional<LeaseEpoch> STANDBY = Optional.empty();
    private static final Observation REFUSED =
            new Observation.ConnectionRefused("connection refused");
    private static final Observation UNRESPONSIVE = new Observation.Unresponsive("no response");

    private final ShardGroupImage group = group(7, A, new ReplicaImage(B, ReplicaState.ACTIVE));
    private final GroupMonitorCore core = core(true);

    @Test
    void membersAreProbedEveryInterval() {
        probeHealthy(core, LEADER);
        assertThat(core.decision()).isEqualTo(new Keep(A));
        assertThat(tick(999, LEADER)).isEmpty();
        assertThat(tick(1000, LEADER)).containsExactly(new Action.Probe(A), new Action.Probe(B));
        assertThat(tick(2000, LEADER)).as("one at a time").isEmpty();
    }

    @Test
    void roundAlignsResponsiveMembersAndKeepsTheScheduleOfOthers() {
        tick(0, LEADER);
        probed(A, UNRESPONSIVE, 1, LEADER);
        probed(B, connectedReplica(), 1, LEADER);

        assertThat(core.onEvent(new Event.RoundStarted(), group, LEADER, at(400)))
                .containsExactly(new Action.Probe(B));
        probed(B, connectedReplica(), 401, LEADER);

        assertThat(tick(1000, LEADER)).containsExactly(new Action.Probe(A));
        assertThat(core.nextDue(at(1000))).isEqualTo(at(1400));
    }

    @Test
    void skippedRoundDelaysOnlyRoutineProbes() {
        probeHealthy(core, LEADER);
        core.skipRound(at(1000));

        assertThat(tick(1500, LEADER)).isEmpty();
        assertThat(core.onEvent(new Event.Suspected(A.uri()), group, LEADER, at(1600)))
                .containsExactly(new Action.Probe(A));
        assertThat(core.onEvent(new Event.RoundStarted(), group, LEADER, at(2000)))
                .containsExactly(new Action.Probe(B));
    }

    @Test
    void groupIsSettledOnlyWhileEveryMemberResponds() {
        assertThat(core.isSettled()).isFalse();
        probeHealthy(core, LEADER);
        assertThat(core.isSettled()).isTrue();

        tick(1000, LEADER);
        probed(B, UNRESPONSIVE, 1001, LEADER);
        assertThat(core.isSettled()).isFalse();
    }

    @Test
    void replacesDeadPrimaryAfterThreeRefusedConnections() {
        probeHealthy(core, LEADER);
        tick(1000, LEADER);
        probed(B, connectedReplica(), 1001, LEADER);
        probed(A, REFUSED, 1001, LEADER);
        for (long at = 1025; at <= 1050; at += 25) {
            assertThat(tick(at - 1, LEADER)).isEmpty();
            assertThat(tick(at, LEADER))
                    .as("the candidate is probed at the same rate")
                    .containsExactly(new Action.Probe(A), new Action.Probe(B));
            probed(B, replicaWithoutPrimary(), at + 1, LEADER);
            assertThat(core.decision()).isEqualTo(new Keep(A));
            if (at < 1050) probed(A, REFUSED, at + 1, LEADER);
        }
        assertThat(probed(A, REFUSED, 1051, LEADER))
                .contains(
                        new Action.ProposePromotion(
                                new Promote(
                                        group.id(),
                                        B,
                                        new Epoch(7),
                                        new Epoch(7),
                                        false,
                                        PromotionCause.SILENT,
                                        Lsn.NONE)));
    }

    @Test
    void reprobesCandidateThatHasNotLostADeadPrimary() {
        probeHealthy(core, LEADER);
        for (long at = 1000; at <= 1050; at += 25) {
            tick(at, LEADER);
            probed(B, connectedReplica(), at + 1, LEADER);
            probed(A, REFUSED, at + 1, LEADER);
        }
        assertThat(core.decision()).isInstanceOf(FailureUnconfirmed.class);
        assertThat(tick(1200, LEADER)).contains(new Action.Probe(B));
        assertThat(probed(B, replicaWithoutPrimary(), 1201, LEADER))
                .hasAtLeastOneElementOfType(Action.ProposePromotion.class);
    }

    /**
     * The replica lost the primary slightly later than the coordinator did. That must not delay
     * failover by a whole interval.
     */
    @Test
    void reprobesCandidateThatHasNotLostAnUnresponsivePrimary() {
        probeHealthy(core, LEADER);
        assertThat(failThreeProbes(A, UNRESPONSIVE, connectedReplica(), LEADER))
                .contains(new Action.Probe(B));
        assertThat(core.decision()).isInstanceOf(FailureUnconfirmed.class);
        probed(B, connectedReplica(), 3901, LEADER);
        assertThat(tick(4000, LEADER)).contains(new Action.Probe(B));
        assertThat(probed(B, replicaWithoutPrimary(), 4001, LEADER))
                .hasAtLeastOneElementOfType(Action.ProposePromotion.class);
    }

    /**
     * Otherwise its metrics would remain forever, and a new node at that address would inherit its
     * failures.
     */
    @Test
    void removesTheBreakerOfARemovedMember() {
        var breakers = NodeBreaker.registry(3);
        var shrinking =
                new GroupMonitorCore(
                        new GroupMonitorCore.Settings(Duration.ofSeconds(1), true), breakers);
        probeHealthy(shrinking, LEADER);
        assertThat(breakers.getAllCircuitBreakers()).hasSize(2);
        shrinking.onEvent(new Event.Tick(), group(7, A), LEADER, at(2));
        assertThat(breakers.getAllCircuitBreakers())
                .extracting(breaker -> breaker.getName())
                .containsExactly(A.uri());
    }

    @Test
    void unresponsivePrimaryIsProbedAtTheNormalInterval() {
        probeHealthy(core, LEADER);
        tick(1000, LEADER);
        probed(B, replicaWithoutPrimary(), 1001, LEADER);
        probed(A, UNRESPONSIVE, 1900, LEADER);
        assertThat(tick(1999, LEADER)).isEmpty();
        for (long at = 2000; at <= 3000; at += 1000) {
            tick(at, LEADER);
            probed(B, replicaWithoutPrimary(), at + 1, LEADER);
            assertThat(core.decision()).isEqualTo(new Keep(A));
            probed(A, UNRESPONSIVE, at + 900, LEADER);
        }
        assertThat(core.decision()).isInstanceOf(Promote.class);
    }

    @Test
    void fastPathRequiresAHealthyProbeInThisLeaseEpoch() {
        probeHealthy(core, Optional.of(new LeaseEpoch(3)));
        tick(1000, LEADER);
        probed(A, REFUSED, 1001, LEADER);
        assertThat(tick(1999, LEADER)).isEmpty();
    }

    @Test
    void theFastPathCanBeSwitchedOff() {
        GroupMonitorCore strict = core(false);
        probeHealthy(strict, LEADER);
        strict.onEvent(new Event.Tick(), group, LEADER, at(1000));
        strict.onEvent(new Event.Probed(A.uri(), REFUSED), group, LEADER, at(1001));
        assertThat(strict.onEvent(new Event.Suspected(A.uri()), group, LEADER, at(1500)))
                .as("failure reports are ignored")
                .isEmpty();
        assertThat(strict.onEvent(new Event.Tick(), group, LEADER, at(1999))).isEmpty();
    }

    @Test
    void failureReportTriggersAnEarlyProbe() {
        probeHealthy(core, LEADER);
        assertThat(core.onEvent(new Event.Suspected(A.uri()), group, LEADER, at(300)))
                .containsExactly(new Action.Probe(A));
        probed(A, servingPrimary(), 301, LEADER);
        assertThat(core.onEvent(new Event.Suspected(A.uri()), group, LEADER, at(302)))
                .as("probes of a suspected node are rate-limited")
                .isEmpty();
        assertThat(tick(400, LEADER)).containsExactly(new Action.Probe(A));
    }

    @Test
    void stoppingPrimaryHandsOverWithOneAttemptAtATime() {
        probeHealthy(core, LEADER);
        tick(1000, LEADER);
        var stopping =
                reported(
                        "node-a",
                        new CandidateReport(
                                true,
                                new Epoch(7),
                                new Epoch(7),
                                CandidateReports.logUpTo(new Lsn(41)),
                                false,
                                DataIntegrity.INTACT,
                                true,
                                false,
                                ""));
        var next =
                new Promote(
                        group.id(),
                        B,
                        new Epoch(7),
                        new Epoch(7),
                        true,
                        PromotionCause.STOPPED,
                        Lsn.NONE);
        assertThat(probed(A, stopping, 1001, LEADER)).contains(new Action.SwitchOver(next));
        assertThat(core.decision()).isEqualTo(new HandOver(next));
        assertThat(tick(1500, LEADER))
                .as("one at a time")
                .doesNotContain(new Action.SwitchOver(next));
        core.onEvent(new Event.ProposalCompleted(), group, LEADER, at(1600));
        assertThat(tick(2100, LEADER))
                .as("a failed switchover is retried")
                .contains(new Action.SwitchOver(next));
    }

    @Test
    void standbyDoesNotActOnDecisions() {
        probeHealthy(core, STANDBY);
        failThreeProbes(A, UNRESPONSIVE, replicaWithoutPrimary(), STANDBY);
        assertThat(core.decision()).isInstanceOf(Promote.class);
        assertThat(tick(5000, STANDBY))
                .doesNotHaveAnyElementsOfTypes(
                        Action.ProposePromotion.class,
                        Action.RequestPeerProbes.class,
                        Action.Bind.class);
    }

    @Test
    void leaderStepsDownIfOnlyAPeerReachesThePrimary() {
        probeHealthy(core, LEADER);
        assertThat(failThreeProbes(A, UNRESPONSIVE, connectedReplica(), LEADER))
                .contains(new Action.RequestPeerProbes(List.of(A.uri())));
        assertThat(tick(3901, LEADER)).as("at most once per interval").isEmpty();
        reachedByPeer(A, 3910);
        tick(4000, LEADER);
        probed(A, UNRESPONSIVE, 4900, LEADER);
        assertThat(reachedByPeer(A, 4910)).contains(new Action.StepDown(A.uri()));
    }

    @Test
    void leaderStepsDownIfOnlyAPeerReachesTheReplicaOfACorruptPrimary() {
        var corrupt =
                reported(
                        "node-a",
                        CandidateReports.of(
                                true,
                                new Epoch(7),
                                new Epoch(7),
                                new Lsn(41),
                                false,
                                DataIntegrity.CORRUPT,
                                "row checksum mismatch"));
        var actions = new ArrayList<Action>();
        for (long at = 0; at <= 3000; at += 1000) {
            tick(at, LEADER);
            actions.addAll(probed(A, corrupt, at + 1, LEADER));
            actions.addAll(probed(B, UNRESPONSIVE, at + 900, LEADER));
        }
        assertThat(core.decision()).isEqualTo(new Keep(A));
        assertThat(actions).contains(new Action.RequestPeerProbes(List.of(B.uri())));
        reachedByPeer(B, 3910);
        tick(4000, LEADER);
        probed(B, UNRESPONSIVE, 4900, LEADER);
        assertThat(reachedByPeer(B, 4910)).contains(new Action.StepDown(B.uri()));
    }

    @Test
    void leaderStaysIfThePrimaryIsIntactAndOnlyAReplicaIsUnreachable() {
        probeHealthy(core, LEADER);
        for (long at = 1000; at <= 4000; at += 1000) {
            tick(at, LEADER);
            probed(A, servingPrimary(), at + 1, LEADER);
            assertThat(probed(B, UNRESPONSIVE, at + 900, LEADER))
                    .doesNotHaveAnyElementsOfTypes(Action.RequestPeerProbes.class);
        }
        reachedByPeer(B, 4910);
        tick(5000, LEADER);
        probed(B, UNRESPONSIVE, 5900, LEADER);
        assertThat(reachedByPeer(B, 5910)).doesNotHaveAnyElementsOfTypes(Action.StepDown.class);
    }

    @Test
    void leaderStaysIfPeersAreOnlyTheFirstToReachARestartedPrimary() {
        probeHealthy(core, LEADER);
        failThreeProbes(A, UNRESPONSIVE, connectedReplica(), LEADER);
        assertThat(tick(4000, LEADER)).contains(new Action.Probe(A));
        var actions = new ArrayList<>(reachedByPeer(A, 4800));
        // This probe began before the primary was back.
        actions.addAll(probed(A, UNRESPONSIVE, 4900, LEADER));
        actions.addAll(reachedByPeer(A, 4910));
        actions.addAll(tick(5000, LEADER));
        actions.addAll(probed(A, servingPrimary(), 5001, LEADER));

        // The reports do not count for the next outage.
        for (long at = 6000; at <= 8000; at += 1000) {
            tick(at, LEADER);
            probed(B, connectedReplica(), at + 1, LEADER);
            probed(A, UNRESPONSIVE, at + 900, LEADER);
        }
        assertThat(core.isUnhealthy(A.uri())).isTrue();
        actions.addAll(reachedByPeer(A, 8910));
        assertThat(actions).doesNotHaveAnyElementsOfTypes(Action.StepDown.class);
    }

    private List<Action> reachedByPeer(MemberImage member, long millis) {
        return core.onEvent(new Event.ReachedByPeer(member.uri()), group, LEADER, at(millis));
    }

    @Test
    void leaderStaysIfThePrimaryRespondsAgain() {
        probeHealthy(core, LEADER);
        failThreeProbes(A, UNRESPONSIVE, connectedReplica(), LEADER);
        tick(4000, LEADER);
        probed(A, servingPrimary(), 4001, LEADER);
        assertThat(core.onEvent(new Event.ReachedByPeer(A.uri()), group, LEADER, at(4002)))
                .isEmpty();
    }

    @Test
    void peerRequestNeedsAProbeSentAfterIt() {
        probeHealthy(core, STANDBY);
        tick(1000, STANDBY);
        core.onEvent(new Event.ProbeRequested("c2", List.of(A.uri())), group, STANDBY, at(1001));
        assertThat(probed(A, servingPrimary(), 1002, STANDBY)).containsExactly(new Action.Probe(A));
        assertThat(probed(A, servingPrimary(), 1003, STANDBY))
                .containsExactly(new Action.ReportReachable("c2", A.uri()));
        core.onEvent(new Event.ProbeRequested("c2", List.of(A.uri())), group, STANDBY, at(1500));
        assertThat(probed(A, UNRESPONSIVE, 1501, STANDBY)).isEmpty();
    }

    @Test
    void bindsNewNodeAtAReplicaAddressAndBacksOffAfterRejection() {
        tick(0, LEADER);
        probed(A, servingPrimary(), 1, LEADER);
        assertThat(probed(B, reported("node-x", connectedReport()), 2, LEADER))
                .containsExactly(new Action.Bind(B.uri(), new NodeId("node-x")));
        assertThat(tick(3, LEADER)).isEmpty();
        assertThat(core.onEvent(new Event.ProposalCompleted(), group, LEADER, at(4))).isEmpty();
        assertThat(tick(1002, LEADER)).contains(new Action.Bind(B.uri(), new NodeId("node-x")));
    }

    @Test
    void anotherNodeAtThePrimarysAddressIsNotThePrimary() {
        tick(0, LEADER);
        probed(A, reported("node-x", connectedReport()), 1, LEADER);
        assertThat(probed(B, replicaWithoutPrimary(), 2, LEADER))
                .containsExactly(
                        new Action.ProposePromotion(
                                new Promote(
                                        group.id(),
                                        B,
                                        new Epoch(7),
                                        new Epoch(7),
                                        false,
                                        PromotionCause.SILENT,
                                        Lsn.NONE)));
    }

    @Test
    void bindsNodeThatOnlyAPeerReaches() {
        tick(0, STANDBY);
        assertThat(probed(B, reported("node-x", connectedReport()), 1, STANDBY))
                .containsExactly(new Action.ReportNewNode(B.uri(), new NodeId("node-x")));
        GroupMonitorCore leader = core(true);
        leader.onEvent(new Event.Tick(), group, LEADER, at(0));
        assertThat(
                        leader.onEvent(
                                new Event.NodeSeenByPeer(B.uri(), new NodeId("node-x")),
                                group,
                                LEADER,
                                at(2)))
                .containsExactly(new Action.Bind(B.uri(), new NodeId("node-x")));
    }

    @Test
    void rejectedNodeDoesNotBlockOtherBindings() {
        MemberImage c = new MemberImage("http://c:1", null);
        ShardGroupImage three =
                group(
                        7,
                        A,
                        new ReplicaImage(B, ReplicaState.ACTIVE),
                        new ReplicaImage(c, ReplicaState.STALE));
        core.onEvent(new Event.Tick(), three, LEADER, at(0));
        core.onEvent(new Event.Probed(A.uri(), servingPrimary()), three, LEADER, at(1));
        var copied = new Event.Probed(B.uri(), reported("node-x", connectedReport()));
        assertThat(core.onEvent(copied, three, LEADER, at(1)))
                .containsExactly(new Action.Bind(B.uri(), new NodeId("node-x")));
        core.onEvent(
                new Event.Probed(c.uri(), reported("node-c", connectedReport())),
                three,
                LEADER,
                at(2));
        // Rejected as a clone of another node.
        core.onEvent(new Event.ProposalCompleted(), three, LEADER, at(10));
        assertThat(core.onEvent(new Event.Tick(), three, LEADER, at(1001)))
                .contains(new Action.Bind(c.uri(), new NodeId("node-c")))
                .doesNotContain(new Action.Bind(B.uri(), new NodeId("node-x")));
    }

    @Test
    void aPromotionComesBeforeTheBindingOfANode() {
        MemberImage c = new MemberImage("http://c:1", null);
        ShardGroupImage three =
                group(
                        7,
                        A,
                        new ReplicaImage(c, ReplicaState.STALE),
                        new ReplicaImage(B, ReplicaState.ACTIVE));
        var newNode = new Event.Probed(c.uri(), reported("node-c", connectedReport()));
        core.onEvent(new Event.Tick(), three, STANDBY, at(0));
        core.onEvent(newNode, three, STANDBY, at(1));
        core.onEvent(
                new Event.Probed(A.uri(), reported("node-x", connectedReport())),
                three,
                STANDBY,
                at(1));
        core.onEvent(new Event.Probed(B.uri(), replicaWithoutPrimary()), three, STANDBY, at(1));
        assertThat(core.onEvent(new Event.Tick(), three, LEADER, at(2)))
                .containsExactly(
                        new Action.ProposePromotion(
                                new Promote(
                                        group.id(),
                                        B,
                                        new Epoch(7),
                                        new Epoch(7),
                                        false,
                                        PromotionCause.SILENT,
                                        Lsn.NONE)));
    }

    @Test
    void ignoresReportsFromThePreviousEpoch() {
        probeHealthy(core, LEADER);
        failThreeProbes(A, UNRESPONSIVE, replicaWithoutPrimary(), LEADER);
        core.onEvent(new Event.ProposalCompleted(), group, LEADER, at(3905));
        ShardGroupImage promoted = group(8, B, new ReplicaImage(A, ReplicaState.STALE));
        assertThat(core.onEvent(new Event.Tick(), promoted, LEADER, at(3906)))
                .as("the new primary receives its assignment and is not promoted again")
                .contains(new Action.Probe(B))
                .doesNotHaveAnyElementsOfTypes(Action.ProposePromotion.class);
        assertThat(core.decision()).isNull();
    }

    @Test
    void unusablePrimaryIsNotReplaced() {
        probeHealthy(core, LEADER);
        failThreeProbes(
                A, new Observation.Unusable("API key rejected"), replicaWithoutPrimary(), LEADER);
        assertThat(tick(5000, LEADER)).doesNotHaveAnyElementsOfTypes(Action.ProposePromotion.class);
        assertThat(core.decision())
                .as("the primary does not count as working either")
                .isInstanceOf(FailureUnconfirmed.class);
        assertThat(core.isUnhealthy(A.uri())).isFalse();
    }

    /**
     * Fails three consecutive probes of one member while B keeps responding. Returns the actions
     * after the last probe.
     */
    private List<Action> failThreeProbes(
            MemberImage member,
            Observation failure,
            Observation replicaResult,
            Optional<LeaseEpoch> lease) {
        List<Action> last = List.of();
        for (long at = 1000; at <= 3000; at += 1000) {
            tick(at, lease);
            probed(B, replicaResult, at + 1, lease);
            last = probed(member, failure, at + 900, lease);
        }
        return last;
    }

    private void probeHealthy(GroupMonitorCore monitor, Optional<LeaseEpoch> lease) {
        monitor.onEvent(new Event.Tick(), group, lease, at(0));
        monitor.onEvent(new Event.Probed(A.uri(), servingPrimary()), group, lease, at(1));
        monitor.onEvent(new Event.Probed(B.uri(), connectedReplica()), group, lease, at(1));
    }

    private List<Action> tick(long millis, Optional<LeaseEpoch> lease) {
        return core.onEvent(new Event.Tick(), group, lease, at(millis));
    }

    private List<Action> probed(
            MemberImage member, Observation observation, long millis, Optional<LeaseEpoch> lease) {
        return core.onEvent(new Event.Probed(member.uri(), observation), group, lease, at(millis));
    }

    private static GroupMonitorCore core(boolean fast) {
        return new GroupMonitorCore(
                new GroupMonitorCore.Settings(Duration.ofSeconds(1), fast),
                NodeBreaker.registry(3));
    }

    private static ShardGroupImage group(
            long epoch, MemberImage primary, ReplicaImage... replicas) {
        return new ShardGroupImage(
                new ShardGroupId("sg0"), primary, new Epoch(epoch), epoch, List.of(replicas));
    }

    private static Observation servingPrimary() {
        return reported(
                "node-a",
                CandidateReports.of(
                        true,
                        new Epoch(7),
                        new Epoch(7),
                        new Lsn(41),
                        false,
                        DataIntegrity.INTACT,
                        ""));
    }

    private static Observation connectedReplica() {
        return reported("node-b", connectedReport());
    }

    private static Observation replicaWithoutPrimary() {
        return reported(
                "node-b",
                CandidateReports.of(
                        false,
                        new Epoch(7),
                        Epoch.NONE,
                        new Lsn(41),
                        true,
                        DataIntegrity.INTACT,
                        ""));
    }

    private static CandidateReport connectedReport() {
        return CandidateReports.of(
                false, new Epoch(7), Epoch.NONE, new Lsn(41), false, DataIntegrity.INTACT, "");
    }

    private static Observation reported(String node, CandidateReport report) {
        return new Observation.Reported(new NodeId(node), report, true);
    }

    private static long at(long millis) {
        return Duration.ofMillis(millis).toNanos();
    }
}
