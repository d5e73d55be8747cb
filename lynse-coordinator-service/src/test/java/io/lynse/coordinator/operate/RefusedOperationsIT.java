package io.lynse.coordinator.operate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.coordinator.failover.Promotions;
import io.lynse.coordinator.failover.Switchover;
import io.lynse.coordinator.lease.FixedLeadership;
import io.lynse.coordinator.lease.LedCommands;
import io.lynse.coordinator.metadata.MemoryAuthority;
import io.lynse.coordinator.shardclient.FakeShard;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.View;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Durability;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ReplicaImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.CopyState;
import io.lynse.model.Deadline;
import io.lynse.model.Epoch;
import io.lynse.model.NodeId;
import io.lynse.model.ShardGroupId;
import java.time.Duration;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that unsafe commands are rejected without changing anything. The group has a primary, an in-sync replica and a stale replica. */
class RefusedOperationsIT {

    private static final ShardGroupId SG0 = new ShardGroupId("sg0");
    private static final NodeAddress PRIMARY = address(1);
    private static final NodeAddress ACTIVE = address(2);
    private static final NodeAddress STALE = address(3);
    private static final NodeAddress ELSEWHERE = address(4);

    private final FakeShard primary = new FakeShard(PRIMARY.uri(), "node-1");
    private final FakeShard active = new FakeShard(ACTIVE.uri(), "node-2");
    private final FakeShard stale = new FakeShard(STALE.uri(), "node-3");
    private final FakeShard stranger = new FakeShard(ELSEWHERE.uri(), "node-4");
    private final ShardClients shards = ShardClients.over(FakeShard::channel);
    private final FixedLeadership leadership = FixedLeadership.alone();
    private MemoryAuthority authority = cluster(Durability.DEFAULT);

    private static NodeAddress address(int port) {
        return new NodeAddress("127.0.0.1", 19100 + port);
    }

    private static MemoryAuthority cluster(Durability durability) {
        var group = new ShardGroupImage(SG0, new MemberImage(PRIMARY.uri(), new NodeId("node-1")), new Epoch(1), 1, List.of(
                new ReplicaImage(new MemberImage(ACTIVE.uri(), new NodeId("node-2")), ReplicaState.ACTIVE),
                new ReplicaImage(new MemberImage(STALE.uri(), new NodeId("node-3")), ReplicaState.STALE)));
        return new MemoryAuthority(ClusterImage.initial("cluster", 8, durability, List.of(group)));
    }

    @AfterEach
    void close() {
        shards.close();
        for (FakeShard node : List.of(primary, active, stale, stranger)) node.close();
    }

    /** The replica may be the only one that can take over. */
    @Test
    void aCopyIsNotThrownAwayWhileNoPrimaryLeads() {
        assertConflict(() -> members().rebuild(SG0, ACTIVE, soon()), "is not serving as the primary of shard group sg0");
    }

    /** The replica may be the only member with the data that the primary lacks. */
    @Test
    void aCopyIsNotThrownAwayWhileThePrimarysIsDamaged() {
        show(PRIMARY);
        show(ACTIVE);
        primary.copy(CopyState.DAMAGED);
        assertConflict(() -> members().rebuild(SG0, ACTIVE, soon()), "has no intact data to rebuild from");
    }

    @Test
    void aCopyIsNotThrownAwayWhereItsNodeWouldNotHearOfIt() {
        show(PRIMARY);
        assertRefused(() -> members().rebuild(SG0, ACTIVE, soon()), LynseError.Unavailable.class, "has not joined the current epoch of shard group sg0");
        active.stop();
        assertRefused(() -> members().rebuild(SG0, ACTIVE, soon()), LynseError.Unavailable.class, "does not respond: ");
    }

    @Test
    void noReplicaIsTakenFromWritesThatNeedIt() {
        authority = cluster(new Durability(true, 2));
        show(PRIMARY);
        show(ACTIVE);
        assertConflict(() -> members().rebuild(SG0, ACTIVE, soon()), "min_active_members is 2");
        assertConflict(() -> members().markStale(SG0, ACTIVE, soon()), "min_active_members is 2");
        assertConflict(() -> members().remove(SG0, ACTIVE, soon()), "min_active_members is 2");
    }

    /** Otherwise no member could take over, and shutting down the removed node would leave the group with none. */
    @Test
    void noReplicaIsTakenFromAGroupWhosePrimaryIsSilent() {
        primary.stop();
        assertConflict(() -> members().remove(SG0, ACTIVE, soon()), "depend on in-sync members that do not respond (" + PRIMARY.uri());
        assertConflict(() -> members().markStale(SG0, ACTIVE, soon()), "do not respond");
    }

    @Test
    void whoMayLackWritesDoesNotLead() {
        var switchovers = new PlannedSwitchover(
                authority, leadership, shards, new Switchover(authority, shards, new Promotions(), "http://c:7637"), Duration.ofSeconds(3));
        assertConflict(() -> switchovers.run(SG0, STALE, soon()), "it may lack acknowledged writes");
        assertRefused(() -> switchovers.run(SG0, PRIMARY, soon()), LynseError.Unavailable.class, "but is not serving");
    }

    @Test
    void anotherNodeIsNotTakenForOneThatMoved() {
        var moved = new MovedMembers(authority, new LedCommands(authority, leadership), shards, new Promotions());
        assertConflict(() -> moved.move(SG0, STALE, ELSEWHERE, soon()), "still responds at its old address: stop it first");
        stale.stop();
        assertConflict(() -> moved.move(SG0, STALE, ELSEWHERE, soon()), "node node-4 responds at " + ELSEWHERE + ", but is not");
        assertRefused(() -> moved.move(SG0, ELSEWHERE, STALE, soon()), LynseError.InvalidArgument.class, "is not a member");
    }

    @Test
    void aNodeOfAnotherClusterIsNoReplica() {
        stranger.joinedElsewhere("other");
        assertConflict(() -> members().add(SG0, ELSEWHERE, soon()), "belongs to cluster other");
    }

    private GroupMembers members() {
        return new GroupMembers(authority, new LedCommands(authority, leadership), shards);
    }

    private void show(NodeAddress node) {
        shards.at(node.uri()).probe(new View(authority.image(), authority.image().group(SG0), "", List.of()), soon());
    }

    private void assertConflict(ThrowingCallable operation, String told) {
        assertRefused(operation, LynseError.Conflict.class, told);
    }

    private void assertRefused(ThrowingCallable operation, Class<? extends LynseError> kind, String told) {
        ClusterImage before = authority.image();
        assertThatThrownBy(operation).isInstanceOfSatisfying(LynseException.class, refused -> assertThat(refused.error()).isInstanceOf(kind)).hasMessageContaining(told);
        assertThat(authority.image()).isEqualTo(before);
    }

    private static Deadline soon() {
        return Deadline.after(Duration.ofSeconds(30));
    }
}
