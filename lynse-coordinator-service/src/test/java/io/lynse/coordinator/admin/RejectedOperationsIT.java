package io.lynse.coordinator.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.coordinator.failover.PromotionStats;
import io.lynse.coordinator.failover.Switchover;
import io.lynse.coordinator.lease.FixedLeadership;
import io.lynse.coordinator.lease.LeaderCommands;
import io.lynse.coordinator.metadata.InMemoryAuthority;
import io.lynse.coordinator.shardclient.FakeShard;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.control.GroupAssignment;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Durability;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ReplicaImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.DataIntegrity;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

/**
 * Tests that unsafe commands are rejected without changing anything. The group has a primary, an
 * in-sync replica and a stale replica.
 */
class RejectedOperationsIT {

    private static final ShardGroupId SG0 = new ShardGroupId("sg0");
    private static final NodeAddress PRIMARY = address(1);
    private static final NodeAddress ACTIVE = address(2);
    private static final NodeAddress STALE = address(3);
    private static final NodeAddress ELSEWHERE = address(4);

    private final FakeShard primary = new FakeShard(PRIMARY.uri(), "node-1");
    private final FakeShard active = new FakeShard(ACTIVE.uri(), "node-2");
    private final FakeShard stale = new FakeShard(STALE.uri(), "node-3");
    private final FakeShard outsider = new FakeShard(ELSEWHERE.uri(), "node-4");
    private final ShardClients shards = ShardClients.overChannels(FakeShard::channel);
    private final FixedLeadership leadership = FixedLeadership.alone();
    private InMemoryAuthority authority = cluster(Durability.DEFAULT);

    private static NodeAddress address(int port) {
        return new NodeAddress("127.0.0.1", 19100 + port);
    }

    private static InMemoryAuthority cluster(Durability durability) {
        var group =
                new ShardGroupImage(
                        SG0,
                        new MemberImage(PRIMARY.uri(), new NodeId("node-1")),
                        new Epoch(1),
                        1,
                        List.of(
                                new ReplicaImage(
                                        new MemberImage(ACTIVE.uri(), new NodeId("node-2")),
                                        ReplicaState.ACTIVE),
                                new ReplicaImage(
                                        new MemberImage(STALE.uri(), new NodeId("node-3")),
                                        ReplicaState.STALE)));
        return new InMemoryAuthority(
                ClusterImage.initial("cluster", 8, durability, List.of(group)));
    }

    @AfterEach
    void close() {
        shards.close();
        for (FakeShard node : List.of(primary, active, stale, outsider)) node.close();
    }

    /** The replica may be the only one that can take over. */
    @Test
    void rejectsRebuildWithoutAWorkingPrimary() {
        assertConflict(
                () -> replicaService().rebuild(SG0, ACTIVE, deadline()),
                "is not serving as the primary of shard group sg0");
    }

    /** The replica may be the only member with the data that the primary lacks. */
    @Test
    void rejectsRebuildFromACorruptPrimary() {
        sendAssignment(PRIMARY);
        sendAssignment(ACTIVE);
        primary.dataIntegrity(DataIntegrity.CORRUPT);
        assertConflict(
                () -> replicaService().rebuild(SG0, ACTIVE, deadline()),
                "has no intact data to rebuild from");
    }

    @Test
    void rejectsRebuildOfAnOutdatedOrUnresponsiveReplica() {
        sendAssignment(PRIMARY);
        assertRejected(
                () -> replicaService().rebuild(SG0, ACTIVE, deadline()),
                LynseError.Unavailable.class,
                "has not joined the current epoch of shard group sg0");
        active.stop();
        assertRejected(
                () -> replicaService().rebuild(SG0, ACTIVE, deadline()),
                LynseError.Unavailable.class,
                "does not respond: ");
    }

    @Test
    void keepsReplicaThatMinActiveMembersRequires() {
        authority = cluster(new Durability(true, 2));
        sendAssignment(PRIMARY);
        sendAssignment(ACTIVE);
        assertConflict(
                () -> replicaService().rebuild(SG0, ACTIVE, deadline()), "min_active_members is 2");
        assertConflict(
                () -> replicaService().markStale(SG0, ACTIVE, deadline()),
                "min_active_members is 2");
        assertConflict(
                () -> replicaService().remove(SG0, ACTIVE, deadline()), "min_active_members is 2");
    }

    /**
     * Otherwise no member could take over, and shutting down the removed node would leave the group
     * with none.
     */
    @Test
    void keepsReplicaIfThePrimaryIsUnresponsive() {
        primary.stop();
        assertConflict(
                () -> replicaService().remove(SG0, ACTIVE, deadline()),
                "depend on in-sync members that do not respond (" + PRIMARY.uri());
        assertConflict(() -> replicaService().markStale(SG0, ACTIVE, deadline()), "do not respond");
    }

    @Test
    void rejectsSwitchoverToAnIneligibleMember() {
        var switchovers =
                new SwitchoverService(
                        authority,
                        leadership,
                        shards,
                        new Switchover(authority, shards, new PromotionStats(), "http://c:7637"),
                        Duration.ofSeconds(3));
        assertConflict(
                () -> switchovers.run(SG0, STALE, deadline()), "it may lack acknowledged writes");
        assertRejected(
                () -> switchovers.run(SG0, PRIMARY, deadline()),
                LynseError.Unavailable.class,
                "but is not serving");
    }

    @Test
    void rejectsMoveToADifferentNode() {
        var moved =
                new AddressChangeService(
                        authority,
                        new LeaderCommands(authority, leadership),
                        shards,
                        new PromotionStats());
        assertConflict(
                () -> moved.move(SG0, STALE, ELSEWHERE, deadline()),
                "still responds at its old address: stop it first");
        stale.stop();
        assertConflict(
                () -> moved.move(SG0, STALE, ELSEWHERE, deadline()),
                "node node-4 responds at " + ELSEWHERE + ", but is not");
        assertRejected(
                () -> moved.move(SG0, ELSEWHERE, STALE, deadline()),
                LynseError.InvalidArgument.class,
                "is not a member");
    }

    @Test
    void rejectsReplicaFromAnotherCluster() {
        outsider.joinOtherCluster("other");
        assertConflict(
                () -> replicaService().add(SG0, ELSEWHERE, deadline()), "belongs to cluster other");
    }

    private ReplicaService replicaService() {
        return new ReplicaService(authority, new LeaderCommands(authority, leadership), shards);
    }

    private void sendAssignment(NodeAddress node) {
        shards.at(node.uri())
                .probe(
                        new GroupAssignment(
                                authority.image(), authority.image().group(SG0), "", List.of()),
                        deadline());
    }

    private void assertConflict(ThrowingCallable operation, String expectedMessage) {
        assertRejected(operation, LynseError.Conflict.class, expectedMessage);
    }

    private void assertRejected(
            ThrowingCallable operation, Class<? extends LynseError> kind, String expectedMessage) {
        ClusterImage before = authority.image();
        assertThatThrownBy(operation)
                .isInstanceOfSatisfying(
                        LynseException.class,
                        failure -> assertThat(failure.error()).isInstanceOf(kind))
                .hasMessageContaining(expectedMessage);
        assertThat(authority.image()).isEqualTo(before);
    }

    private static Deadline deadline() {
        return Deadline.after(Duration.ofSeconds(30));
    }
}
