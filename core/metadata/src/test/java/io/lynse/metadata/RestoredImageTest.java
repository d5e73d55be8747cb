package io.lynse.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

class RestoredImageTest {
    private static final ShardGroupId G00 = new ShardGroupId("g00");
    private static final ShardGroupId G01 = new ShardGroupId("g01");
    private static final ClusterImage SOURCE =
            equalNodes(3, 2).apply(new MetadataRecord.DatabaseCreated("db"));
    private static final ClusterImage RESTORED =
            RestoredImage.of("new", equalNodes(1, 16), SOURCE, Map.of(G00, new Epoch(9)));

    @Test
    void theSourcesGroupsArePlacedOnTheNewNodes() {
        assertThat(RESTORED.clusterId()).isEqualTo("new");
        assertThat(RESTORED.databases()).containsExactly("db");
        assertThat(RESTORED.groups().keySet()).containsExactly(G00, G01);
        assertThat(RESTORED.group(G00).members()).hasSize(1);
        assertThat(RESTORED.durability().minActiveMembers()).isOne();
        assertThat(RESTORED.nextCollectionId()).isGreaterThan(SOURCE.nextCollectionId());
    }

    @Test
    void onlyAGroupWithACheckpointAwaitsItsRestoreInAHigherEpoch() {
        assertThat(RESTORED.group(G00).awaitsRestore()).isTrue();
        assertThat(RESTORED.group(G00).epoch()).isEqualTo(new Epoch(10));
        assertThat(RESTORED.group(G01).awaitsRestore()).isFalse();
    }

    @Test
    void onlyAForcedPromotionBindsTheNodeAtThePrimarysAddress() {
        var node = new NodeId("restored");
        var member = new MemberImage(RESTORED.group(G00).primary().uri(), node);
        Epoch epoch = RESTORED.group(G00).epoch();
        assertThat(decide(new Command.BindNode(G00, member.uri(), node)))
                .isInstanceOf(Decision.Rejected.class);
        assertThat(decide(new Command.Promote(G00, member, epoch, epoch, Lsn.NONE)))
                .isInstanceOf(Decision.Rejected.class);
        assertThat(
                        decide(
                                new Command.ForcePromote(
                                        G00,
                                        new MemberImage("grpc://other:1/g00-9", node),
                                        epoch,
                                        epoch)))
                .isInstanceOf(Decision.Rejected.class);
        assertThat(decide(new Command.ForcePromote(G00, member, epoch, epoch)))
                .isEqualTo(
                        Decision.accepted(
                                new MetadataRecord.PrimaryPromoted(
                                        G00, member, epoch.next(), List.of(), Lsn.NONE)));
    }

    @Test
    void configuredGroupsMustHaveTheSourcesNames() {
        var other =
                new ShardGroupImage(
                        new ShardGroupId("sg0"),
                        new MemberImage("http://a:1", null),
                        new Epoch(1),
                        1,
                        List.of());
        ClusterImage fresh = ClusterImage.initial("fresh", 64, Durability.DEFAULT, List.of(other));
        assertThatThrownBy(() -> RestoredImage.of("new", fresh, SOURCE, Map.of()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("g00", "sg0");
    }

    private static Decision decide(Command command) {
        return Decision.decide(RESTORED, command);
    }

    private static ClusterImage equalNodes(int hosts, int groups) {
        return ClusterImage.initial(
                "cluster",
                64,
                groups,
                3,
                List.of("host0:9400"),
                IntStream.range(0, hosts)
                        .mapToObj(n ->
                                new HostImage(
                                        "host" + n,
                                        new NodeId("id" + n),
                                        "grpc://host" + n + ":9400",
                                        Set.of(HostRole.META, HostRole.INGEST),
                                        "",
                                        false))
                        .toList());
    }
}
