package io.lynse.coordinator.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.coordinator.failover.GroupMonitorCore.Action;
import io.lynse.coordinator.failover.GroupMonitorCore.Event;
import io.lynse.coordinator.health.NodeBreaker;
import io.lynse.coordinator.shardclient.HostedClusters;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.NodeId;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

/** Uses a new cluster of two equal nodes, whose replica is not in sync yet. */
class ProbeGateTest {
    private static final long FORMATION_END = Duration.ofSeconds(30).toNanos();

    private final ClusterImage image =
            ClusterImage.initial(
                    "cluster",
                    8,
                    1,
                    2,
                    List.of("a:9400", "b:9400"),
                    List.of(HostedClusters.host("a"), HostedClusters.host("b")));
    private final ShardGroupImage group = image.groups().values().iterator().next();
    private final MemberImage member = group.primary();
    private final Action probe = new Action.Probe(member);
    private final GroupMonitorCore.Settings settings =
            new GroupMonitorCore.Settings(Duration.ofSeconds(1), true);
    private final ProbeGate gate =
            new ProbeGate(new GroupMonitorCore(settings, NodeBreaker.registry(3)), 0);

    @BeforeEach
    void observeTheImage() {
        gate.observe(new Event.Tick(), image, group, 0);
    }

    @Test
    void leaderHoldsProbesUntilItsBindingCompletes() {
        var bind = new Action.Bind(member.uri(), new NodeId("node"));
        assertThat(gate.filter(List.of(bind, probe))).containsExactly(bind);
        assertThat(gate.takeProbes(group, true, false)).isEmpty();

        gate.observe(new Event.ProposalCompleted(), image, group, 1);
        assertThat(gate.takeProbes(group, true, false)).containsExactly(member);
    }

    @Test
    void standbyProbesOnlyInRoundsDuringAFormation() {
        gate.filter(List.of(probe));
        assertThat(gate.takeProbes(group, false, false)).isEmpty();
        assertThat(gate.takeProbes(group, false, true)).containsExactly(member);

        gate.observe(new Event.Tick(), image, group, FORMATION_END);
        gate.filter(List.of(probe));
        assertThat(gate.takeProbes(group, false, false)).containsExactly(member);
    }

    @Test
    void peersAreNotAskedToProbeAStartingMember() {
        List<Action> request = List.of(new Action.RequestPeerProbes(List.of(member.uri())));
        assertThat(gate.recordResult(member, true, 0)).isTrue();
        assertThat(gate.filter(request)).isEmpty();

        gate.observe(new Event.Tick(), image, group, FORMATION_END);
        assertThat(gate.recordResult(member, true, FORMATION_END)).isFalse();
        assertThat(gate.filter(request)).isEqualTo(request);
    }

    @Test
    void memberThatHasRespondedIsNotStarting() {
        gate.observe(new Event.Tick(), image, group, FORMATION_END);
        gate.recordResult(member, false, FORMATION_END);
        assertThat(gate.recordResult(member, true, FORMATION_END + 1)).isFalse();
    }
}
