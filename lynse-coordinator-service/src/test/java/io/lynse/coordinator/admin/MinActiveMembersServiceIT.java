package io.lynse.coordinator.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.coordinator.lease.FixedLeadership;
import io.lynse.coordinator.lease.LeaderCommands;
import io.lynse.coordinator.metadata.InMemoryAuthority;
import io.lynse.coordinator.shardclient.FakeShard;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Durability;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ReplicaImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

/** Uses two groups, each with a primary and an in-sync replica. */
class MinActiveMembersServiceIT {

    private static final String FIRST = "http://127.0.0.1:19001";
    private static final String SECOND = "http://127.0.0.1:19002";
    private static final String FIRST_REPLICA = "http://127.0.0.1:19003";
    private static final String SECOND_REPLICA = "http://127.0.0.1:19004";

    private final FakeShard first = new FakeShard(FIRST, "node-first");
    private final FakeShard second = new FakeShard(SECOND, "node-second");
    private final FakeShard firstReplica = new FakeShard(FIRST_REPLICA, "node-first-replica");
    private final FakeShard secondReplica = new FakeShard(SECOND_REPLICA, "node-second-replica");
    private final ShardClients shards = ShardClients.overChannels(FakeShard::channel);
    private final InMemoryAuthority authority =
            new InMemoryAuthority(
                    ClusterImage.initial(
                            "cluster",
                            8,
                            Durability.DEFAULT,
                            List.of(
                                    group("sg0", FIRST, FIRST_REPLICA, "node-first"),
                                    group("sg1", SECOND, SECOND_REPLICA, "node-second"))));
    private final FixedLeadership leadership = FixedLeadership.alone();
    private final MinActiveMembersService minimum =
            new MinActiveMembersService(
                    authority, new LeaderCommands(authority, leadership), shards, "http://c:7637");

    @AfterEach
    void close() {
        shards.close();
        first.close();
        second.close();
        firstReplica.close();
        secondReplica.close();
    }

    @Test
    void notifiesPrimariesBeforeReturning() {
        assertThat(minimum.change(2, deadline()))
                .isEqualTo(new MinActiveMembersService.Result(2, List.of()));
        assertThat(first.minActiveMembers()).isEqualTo(2);
        assertThat(second.minActiveMembers()).isEqualTo(2);
    }

    @Test
    void reportsUnconfirmedPrimaries() {
        minimum.change(2, deadline());
        first.stop();
        assertThat(minimum.change(1, deadline()))
                .isEqualTo(new MinActiveMembersService.Result(1, List.of(FIRST)));
        ClusterImage changed = authority.image();
        assertThat(minimum.change(1, deadline()).unconfirmed()).containsExactly(FIRST);
        assertThat(authority.image())
                .as("repeating the command changes nothing")
                .isEqualTo(changed);
    }

    /** The members died while the groups were idle, so the metadata still lists them as in sync. */
    @Test
    void rejectsIncreaseIfWritesWouldBlockOnUnresponsiveMembers() {
        ClusterImage before = authority.image();
        firstReplica.stop();
        assertConflict("in shard group sg0 (" + FIRST_REPLICA + "): start them first");
        second.stop();
        assertConflict(
                "in shard group sg0 ("
                        + FIRST_REPLICA
                        + "), shard group sg1 ("
                        + SECOND
                        + "): start them first");
        assertThat(authority.image()).isEqualTo(before);
        assertThat(first.minActiveMembers()).isZero();
    }

    @Test
    void replacedNodeCountsAsUnresponsive() {
        firstReplica.wipe("another");
        assertConflict(FIRST_REPLICA);
    }

    private void assertConflict(String expectedMessage) {
        assertThatThrownBy(() -> minimum.change(2, deadline()))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        failure ->
                                assertThat(failure.error()).isInstanceOf(LynseError.Conflict.class))
                .hasMessageContaining(expectedMessage);
    }

    @Test
    void rejectedChangeHasNoEffect() {
        ClusterImage before = authority.image();
        assertThatThrownBy(() -> minimum.change(3, deadline()))
                .isInstanceOf(LynseException.class)
                .hasMessageContaining("could never accept a write");
        leadership.set(new LeaseEpoch(7)); // differs from the lease epoch in the metadata
        assertThatThrownBy(() -> minimum.change(2, deadline()))
                .isInstanceOf(LynseException.class)
                .hasMessageContaining("no active coordinator leader");
        assertThat(authority.image()).isEqualTo(before);
        assertThat(first.minActiveMembers()).isZero();
    }

    @Test
    void rejectsNewGroupWithTooFewMembers() {
        minimum.change(2, deadline());
        ClusterImage before = authority.image();
        var groups = new GroupService(authority, new LeaderCommands(authority, leadership), shards);
        assertThatThrownBy(() ->
                        groups.add(
                                new ShardGroupId("sg2"),
                                NodeAddress.parse("http://127.0.0.1:19005"),
                                List.of(),
                                deadline()))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        failure ->
                                assertThat(failure.error())
                                        .isInstanceOf(LynseError.InvalidArgument.class))
                .hasMessageContaining(
                        "min_active_members is 2, but shard group sg2 would have 1 member");
        assertThat(authority.image()).isEqualTo(before);
    }

    private static ShardGroupImage group(String name, String primary, String replica, String node) {
        return new ShardGroupImage(
                new ShardGroupId(name),
                new MemberImage(primary, new NodeId(node)),
                new Epoch(1),
                1,
                List.of(
                        new ReplicaImage(
                                new MemberImage(replica, new NodeId(node + "-replica")),
                                ReplicaState.ACTIVE)));
    }

    private static Deadline deadline() {
        return Deadline.after(Duration.ofSeconds(30));
    }
}
