package io.lynse.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.error.LynseError;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.util.List;

class MinActiveMembersRulesTest {

    // Each group has a primary and one replica. The replica of sg0 is active, or stale in the LOST
    // images.
    static final ClusterImage ONE = image(Durability.DEFAULT, ReplicaState.ACTIVE);
    static final ClusterImage ONE_LOST = image(Durability.DEFAULT, ReplicaState.STALE);
    static final ClusterImage TWO = image(new Durability(true, 2), ReplicaState.ACTIVE);
    static final ClusterImage TWO_LOST = image(new Durability(true, 2), ReplicaState.STALE);
    static final ClusterImage FOUR_LOST = image(new Durability(true, 4), ReplicaState.STALE);
    static final ClusterImage ASYNC = image(new Durability(false, 1), ReplicaState.STALE);

    static final List<Arguments> TABLE =
            List.of(
                    arguments("raising when all groups have enough active members", ONE, 2, set(2)),
                    arguments("lowering", TWO, 1, set(1)),
                    arguments("lowering after a replica is lost", TWO_LOST, 1, set(1)),
                    arguments(
                            "lowering to a value that still exceeds a group's size",
                            FOUR_LOST,
                            3,
                            set(3)),
                    arguments("keeping the same value", TWO, 2, Decision.noChange()),
                    arguments(
                            "keeping a value that would be rejected as a raise",
                            FOUR_LOST,
                            4,
                            Decision.noChange()),
                    arguments("zero", TWO, 0, invalid("min_active_members must be at least 1: 0")),
                    arguments(
                            "a value that overflows on the wire",
                            ONE,
                            -1,
                            invalid("min_active_members must be at least 1: -1")),
                    arguments(
                            "raising above a group's size",
                            ONE_LOST,
                            3,
                            invalid(
                                    "min_active_members is 3, but shard group sg0 has 2 members: it"
                                            + " could never accept a write")),
                    arguments(
                            "raising above a group's active members",
                            ONE_LOST,
                            2,
                            Decision.rejected(
                                    new LynseError.Conflict(
                                            "shard group sg0 has 1 active members, so with"
                                                + " min_active_members 2 it would accept no writes:"
                                                + " wait until its replicas are active"))),
                    arguments(
                            "raising with asynchronous replication",
                            ASYNC,
                            2,
                            invalid(
                                    "min_active_members is 2, but with write_mirror_replicas false"
                                            + " no replica is ever active")));

    @ParameterizedTest(name = "{0}")
    @FieldSource("TABLE")
    void decides(String description, ClusterImage image, int minimum, Decision expected) {
        assertThat(Decision.decide(image, new Command.SetMinActiveMembers(minimum)))
                .isEqualTo(expected);
        if (!(expected instanceof Decision.Accepted(var records)) || records.isEmpty()) return;
        ClusterImage next = image.apply(records.getFirst());
        assertThat(next.durability()).isEqualTo(new Durability(true, minimum));
        assertThat(next.metaEpoch())
                .as("members adopt the next view")
                .isEqualTo(image.metaEpoch() + 1);
        assertThat(next.groups().values())
                .containsExactlyElementsOf(
                        image.groups().values().stream()
                                .map(group ->
                                        new ShardGroupImage(
                                                group.id(),
                                                group.primary(),
                                                group.epoch(),
                                                group.version() + 1,
                                                group.replicas()))
                                .toList());
    }

    /**
     * A removal that was decided under the old minimum could leave fewer members than the new one
     * requires.
     */
    @Test
    void changingMinimumInvalidatesPendingMarkStale() {
        var pending = new Command.MarkStale(new ShardGroupId("sg0"), member("b"), new Epoch(1), 1);
        assertThat(Decision.decide(ONE, pending)).isInstanceOf(Decision.Accepted.class);
        assertThat(Decision.decide(ONE.apply(new MetadataRecord.MinActiveMembersSet(2)), pending))
                .isEqualTo(
                        Decision.rejected(
                                new LynseError.Conflict("shard group sg0 is at version 2, not 1")));
    }

    private static Decision set(int minimum) {
        return Decision.accepted(new MetadataRecord.MinActiveMembersSet(minimum));
    }

    private static Decision invalid(String reason) {
        return Decision.rejected(LynseError.invalid("min_active_members", reason));
    }

    private static ClusterImage image(Durability durability, ReplicaState ofB) {
        return ClusterImage.initial(
                "cluster-1",
                8,
                durability,
                List.of(group("sg0", "a", "b", ofB), group("sg1", "c", "d", ReplicaState.ACTIVE)));
    }

    private static ShardGroupImage group(
            String name, String primary, String replica, ReplicaState state) {
        return new ShardGroupImage(
                new ShardGroupId(name),
                member(primary),
                new Epoch(1),
                1,
                List.of(new ReplicaImage(member(replica), state)));
    }

    private static MemberImage member(String name) {
        return new MemberImage("http://" + name + ":1", new NodeId(name));
    }
}
