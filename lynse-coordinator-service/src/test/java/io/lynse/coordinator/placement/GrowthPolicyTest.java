package io.lynse.coordinator.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.coordinator.placement.PlacementAction.ConfirmGroups;
import io.lynse.coordinator.placement.PlacementAction.OpenGroups;
import io.lynse.coordinator.placement.PlacementAction.PlaceGroup;
import io.lynse.metadata.Command;
import io.lynse.metadata.GroupLayout;
import io.lynse.model.cluster.HostRole;
import io.lynse.query.source.StreamSummary;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

class GrowthPolicyTest {
    private static final long GIB = 1L << 30;

    private static ModelCluster threeNodes() {
        return new ModelCluster(3, 3, "a", "b", "c").growing();
    }

    private static int confirmedGroups(ModelCluster cluster) {
        assertThat(cluster.view().image().formingGroups()).isEmpty();
        assertThat(cluster.view().image().unconfirmedGroupIds()).isEmpty();
        return cluster.view().image().groups().size();
    }

    @Test
    void eachNodeLeadsOneGroupAndHoldsThreeMembers() {
        var cluster = new ModelCluster(1, 3, "n1").growing();
        for (int nodes = 2; nodes <= 10; nodes++) {
            cluster.join("n" + nodes).converge();

            PlacementView view = cluster.view();
            int members = Math.min(3, nodes);
            assertThat(confirmedGroups(cluster)).isEqualTo(nodes);
            assertThat(view.hosts())
                    .allSatisfy(host ->
                            assertThat(view.membersOn(host))
                                    .hasSize(members)
                                    .filteredOn(PlacedMember::primary)
                                    .hasSize(1));
        }
        assertThat(cluster.view().image().durability().minActiveMembers()).isEqualTo(2);
    }

    @Test
    void aGroupIsOpenedWithItsReplicasAndBeforeAnyMove() {
        ModelCluster cluster = threeNodes().join("d");

        assertThat(cluster.decide())
                .containsExactly(new PlaceGroup(GroupLayout.groupId(3), "d", 0));
        cluster.step().step().step();
        assertThat(cluster.view().fills()).hasSize(2);
        assertThat(cluster.decide()).isEmpty();
        assertThat(cluster.catchUp().decide()).containsExactly(new OpenGroups(4));
        assertThat(cluster.step().decide()).first().isEqualTo(new ConfirmGroups(4));
    }

    @Test
    void aFixedClusterKeepsItsGroups() {
        assertThat(confirmedGroups(new ModelCluster(2, 3, "a", "b", "c").join("d").converge()))
                .isEqualTo(2);
    }

    @Test
    void aNodeWithoutTheIngestRoleAddsNoGroup() {
        assertThat(threeNodes().join("q", HostRole.QUERY).decide()).isEmpty();
    }

    @Test
    void replacingAllNodesOneByOneAddsOneGroup() {
        ModelCluster cluster = threeNodes();
        for (String old : List.of("a", "b", "c")) {
            cluster.join("new" + old).converge().drain(old).converge();
            cluster.apply(new Command.ForgetHost(old));
        }
        assertThat(confirmedGroups(cluster)).isEqualTo(4);
    }

    @Test
    void replacingAFailedNodeAddsNoGroup() {
        ModelCluster cluster = threeNodes().set("c", HostLiveness.OUT).failOver();

        assertThat(confirmedGroups(cluster.join("d").converge())).isEqualTo(3);
    }

    @Test
    void aFormingGroupIsFormedAgainIfItsOnlyMemberIsDown() {
        ModelCluster cluster = threeNodes().join("d").step().set("d", HostLiveness.OUT).converge();

        assertThat(confirmedGroups(cluster)).isEqualTo(4);
        assertThat(cluster.view().membersOn(cluster.host("d"))).isEmpty();
    }

    @Test
    void aFormingGroupDoesNotDegradeTheCluster() {
        PlacementView view = threeNodes().join("d").step().view();

        assertThat(ClusterCondition.of(view, true, group -> !view.image().isForming(group)))
                .isEqualTo(ClusterCondition.HEALTHY);
    }

    @Test
    void aRequestAddsGroupsWhileANodeIsDown() {
        ModelCluster cluster = threeNodes().set("c", HostLiveness.DOWN).failOver();

        cluster.apply(new Command.RequestGroups(12)).converge();

        assertThat(confirmedGroups(cluster)).isEqualTo(12);
    }

    @Test
    void onlyARequestOpensAGroupDuringTheCopiesOfOtherGroups() {
        ModelCluster cluster = new ModelCluster(1, 3, "a").growing().join("b").step().step();
        PlacementView view = cluster.view();
        view.fills().stream()
                .filter(fill -> view.image().isForming(fill.group()))
                .forEach(cluster::catchUp);

        assertThat(cluster.decide()).isEmpty();
        assertThat(cluster.apply(new Command.RequestGroups(2)).decide())
                .containsExactly(new OpenGroups(2));
    }

    @Test
    void aGroupWithoutRoomForReplicasDoesNotBlockTheMovesThatMakeRoom() {
        ModelCluster cluster = threeNodes().sizes(10 * GIB).disks(30 * GIB - 1, "a", "b", "c");
        cluster.join("d").disks(100 * GIB, "d").step();

        assertThat(cluster.decide())
                .isNotEmpty()
                .allSatisfy(action ->
                        assertThat(action)
                                .isInstanceOfSatisfying(
                                        PlacementAction.Place.class,
                                        place -> assertThat(place.host()).isEqualTo("d")));
    }

    @Test
    void lokiEntriesMoveOnlyAfterTheTimesOfASenderWhoseClockIsAhead() {
        Instant now = Instant.parse("2027-01-01T00:00:00Z");
        StreamSummary past = streamUntil(now.minusSeconds(5));
        StreamSummary ahead = streamUntil(now.plus(Duration.ofHours(2)));
        StreamSummary invalid = streamUntil(now.plus(Duration.ofDays(400)));

        assertThat(GroupOpener.start(now, List.of(past, invalid))).isEqualTo(now.plusSeconds(60));
        assertThat(GroupOpener.start(now, List.of(past, ahead, invalid)))
                .isEqualTo(now.plus(Duration.ofMinutes(121)));
    }

    private static StreamSummary streamUntil(Instant newest) {
        long nanos = newest.toEpochMilli() * 1_000_000;
        return new StreamSummary("main", 1, 0, 1, 1, 1, 1, nanos, nanos, 0);
    }
}
