package io.lynse.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.logs.GroupCounts;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Set;

class GrowthRulesTest {
    private static final ShardGroupId G00 = GroupLayout.groupId(0);
    private static final ShardGroupId G01 = GroupLayout.groupId(1);

    private static final ClusterImage FIXED =
            ClusterImage.initial("cluster", 256, 1, 1, List.of("a:9400"), List.of(host("a")));
    private static final ClusterImage FORMING =
            after(
                    FIXED.growing(),
                    new Command.RegisterHost(host("b")),
                    new Command.PlaceGroup(G01, "b", 0));
    private static final ClusterImage OPEN =
            after(
                    FORMING,
                    new Command.BindNode(G01, "grpc://b:9400/g01-2", new NodeId("member")),
                    new Command.OpenGroups(2, 5_000));

    private static HostImage host(String name) {
        return new HostImage(
                name,
                new NodeId(name),
                "grpc://" + name + ":9400",
                Set.of(HostRole.INGEST),
                "",
                false);
    }

    private static ClusterImage after(ClusterImage image, Command... commands) {
        for (Command command : commands)
            image = image.applyAll(((Decision.Accepted) Decision.decide(image, command)).records());
        return image;
    }

    private static void assertRejected(ClusterImage image, Command command) {
        assertThat(Decision.decide(image, command)).isInstanceOf(Decision.Rejected.class);
    }

    @Test
    void noRequestUsesAFormingGroup() {
        assertThat(FORMING.groups()).containsOnlyKeys(G00, G01);
        assertThat(FORMING.openGroupIds()).containsExactly(G00);
        assertThat(FORMING.shardsMax()).isEqualTo(1);
        assertThat(GroupLayout.groupsForNewCollection(FORMING, 0)).containsExactly(G00);
        assertThat(GroupLayout.groupsForNewCollection(OPEN, 0)).containsExactly(G00, G01);
    }

    @Test
    void openingStartsANewEpochInTheEarlierGroups() {
        assertThat(OPEN.group(G00).epoch()).isEqualTo(new Epoch(2));
        assertThat(OPEN.group(G00).members()).isEqualTo(FORMING.group(G00).members());
        assertThat(OPEN.group(G01).epoch()).isEqualTo(new Epoch(1));
        assertThat(after(OPEN, new Command.OpenGroups(2, 9_000))).isEqualTo(OPEN);
    }

    @Test
    void entriesBeforeTheStartKeepTheEarlierNumberOfGroups() {
        GroupCounts counts = OPEN.groupCounts();

        assertThat(counts.at(4_999_999_999L)).isEqualTo(1);
        assertThat(counts.at(5_000_000_000L)).isEqualTo(2);
        assertThat(counts.initial()).isEqualTo(1);
        // A later leader's clock is behind.
        assertThat(counts.grownTo(3, 1_000).at(4_999_999_999L)).isEqualTo(1);
    }

    @Test
    void aGroupPassesItsStagesInOrder() {
        assertRejected(FORMING, new Command.OpenGroups(2, 0));
        assertRejected(FORMING, new Command.OpenGroups(3, 0));
        assertRejected(FORMING, new Command.ConfirmGroups(2));
        assertThat(OPEN.unconfirmedGroupIds()).containsExactly(G01);
        assertThat(after(OPEN, new Command.ConfirmGroups(2)).unconfirmedGroupIds()).isEmpty();
    }

    @Test
    void onlyAFormingGroupIsFormedAgain() {
        ClusterImage again = after(FORMING, new Command.PlaceGroup(G01, "a", 1));

        assertThat(again.group(G01).members())
                .containsExactly(new MemberImage("grpc://a:9400/g01-3", null));
        assertThat(again.group(G01).epoch()).isEqualTo(new Epoch(2));
        assertRejected(again, new Command.PlaceGroup(G01, "b", 1));
        assertRejected(FORMING, new Command.PlaceGroup(G01, "a", 0));
        assertRejected(OPEN, new Command.PlaceGroup(G01, "a", OPEN.group(G01).version()));
        assertRejected(OPEN, new Command.PlaceGroup(GroupLayout.groupId(3), "a", 0));
    }

    @Test
    void aFixedClusterGainsNoGroup() {
        assertRejected(FIXED, new Command.PlaceGroup(G01, "a", 0));
        assertRejected(FIXED, new Command.RequestGroups(2));
        assertThat(FIXED.requestableShardsMax()).isEqualTo(1);
        assertThat(OPEN.requestableShardsMax()).isEqualTo(12);
    }

    @Test
    void aRestoredGroupThatWasFormingTakesOnlyLaterEntries() {
        ClusterImage restored =
                RestoredImage.of("restored", FIXED, FORMING.withAllGroupsOpen(5_000), Map.of());

        assertThat(restored.groupCounts()).isEqualTo(OPEN.groupCounts());
        assertThat(restored.openGroupIds()).containsExactly(G00, G01);
        assertThat(restored.unconfirmedGroupIds()).isEmpty();
    }

    @Test
    void aRestoreKeepsTheRoutingOfItsSource() {
        assertThat(RestoredImage.of("restored", FIXED, OPEN, Map.of()).groupCounts())
                .isEqualTo(OPEN.groupCounts());
        assertThat(RestoredImage.of("restored", FIXED.growing(), FIXED, Map.of()).growth())
                .isNull();
    }
}
