package io.lynse.coordinator.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Decision;
import io.lynse.metadata.Durability;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.LeaseImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.MetadataRecord;
import io.lynse.metadata.ReplicaImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.metadata.Topology;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

class ImageEventsTest {
    private static final ShardGroupId GROUP = new ShardGroupId("g01");
    private static final Epoch EPOCH = new Epoch(7);
    private static final MemberImage A = member("a");
    private static final MemberImage B = member("b");
    private static final MemberImage C = member("c");

    /** The primary is on node a, the replica on b is in sync, and the replica on c is stale. */
    private static final ClusterImage START = start();

    private static final ClusterImage FAILED_OVER =
            decided(new Command.Promote(GROUP, B, EPOCH, EPOCH, Lsn.NONE));
    private static final ClusterImage SWITCHED =
            decided(new Command.SwitchOver(GROUP, B, EPOCH, EPOCH));
    private static final ClusterImage DRAINING =
            START.apply(new MetadataRecord.HostChanged(host("c").withDraining(true)));
    private static final ClusterImage LED = START.apply(lease(1, 0));

    static final List<Arguments> TABLE =
            List.of(
                    arguments("no change", START, START, List.of()),
                    arguments("failover", START, FAILED_OVER, List.of("FAILOVER g01 b")),
                    arguments("switchover", START, SWITCHED, List.of("SWITCHOVER g01 b")),
                    arguments(
                            "forced promotion",
                            START,
                            decided(new Command.ForcePromote(GROUP, C, EPOCH, EPOCH)),
                            List.of("FAILOVER g01 c", "REPLICA_STALE g01 b")),
                    arguments(
                            "restarted primary",
                            START,
                            decided(new Command.Promote(GROUP, A, EPOCH, EPOCH, Lsn.NONE)),
                            List.of("PRIMARY_CHANGED g01 a")),
                    arguments(
                            "a failover and a recovery at once are not a switchover",
                            START,
                            FAILED_OVER.apply(marked(A, ReplicaState.ACTIVE)),
                            List.of("PRIMARY_CHANGED g01 b")),
                    arguments(
                            "a switchover and a failure at once are not a failover",
                            START,
                            SWITCHED.apply(marked(A, ReplicaState.STALE)),
                            List.of("PRIMARY_CHANGED g01 b", "REPLICA_STALE g01 a")),
                    arguments(
                            "stale replica",
                            START,
                            START.apply(marked(B, ReplicaState.STALE)),
                            List.of("REPLICA_STALE g01 b")),
                    arguments(
                            "replica caught up",
                            START,
                            START.apply(marked(C, ReplicaState.ACTIVE)),
                            List.of("REPLICA_IN_SYNC g01 c")),
                    arguments(
                            "binding a node id",
                            START,
                            START.apply(
                                    new MetadataRecord.NodeBound(
                                            GROUP, C.uri(), new NodeId("new"))),
                            List.of()),
                    arguments(
                            "a node joins and receives a replica",
                            START,
                            START.apply(new MetadataRecord.HostChanged(host("d")))
                                    .apply(
                                            new MetadataRecord.ReplicaPlaced(
                                                    GROUP, member("d").uri(), 9)),
                            List.of("NODE_JOINED null d", "REPLICA_ADDED g01 d")),
                    arguments("drain", START, DRAINING, List.of("NODE_DRAINING null c")),
                    arguments(
                            "cancelled drain",
                            DRAINING,
                            START,
                            List.of("NODE_DRAIN_CANCELLED null c")),
                    arguments(
                            "a removed node keeps its name",
                            START,
                            START.apply(
                                            new MetadataRecord.ReplicasChanged(
                                                    GROUP,
                                                    List.of(
                                                            new ReplicaImage(
                                                                    B, ReplicaState.ACTIVE))))
                                    .apply(new MetadataRecord.HostForgotten("c")),
                            List.of("REPLICA_REMOVED g01 c", "NODE_REMOVED null c")),
                    arguments(
                            "a shard node is named by its URI",
                            START,
                            START.apply(
                                    new MetadataRecord.GroupAdded(
                                            new ShardGroupImage(
                                                    new ShardGroupId("sg1"),
                                                    new MemberImage("http://e:1", null),
                                                    EPOCH,
                                                    1,
                                                    List.of()))),
                            List.of("GROUP_ADDED sg1 http://e:1")),
                    arguments("new leader", START, LED, List.of("LEADER_CHANGED null a")),
                    arguments("renewed lease", LED, LED.apply(lease(1, 1)), List.of()));

    @ParameterizedTest(name = "{0}")
    @FieldSource("TABLE")
    void derives(String when, ClusterImage before, ClusterImage after, List<String> expected) {
        assertThat(ImageEvents.between(before, after))
                .map(event -> event.type() + " " + event.group() + " " + event.node())
                .isEqualTo(expected);
    }

    private static ClusterImage start() {
        var replicas =
                List.of(
                        new ReplicaImage(B, ReplicaState.ACTIVE),
                        new ReplicaImage(C, ReplicaState.STALE));
        return new ClusterImage(
                "cluster",
                1,
                16,
                Durability.DEFAULT,
                new TreeSet<>(),
                new TreeMap<>(),
                Map.of(GROUP, new ShardGroupImage(GROUP, A, EPOCH, 1, replicas)),
                1,
                LeaseImage.NONE,
                Map.of(),
                Topology.of(3, List.of(), 9, List.of(host("a"), host("b"), host("c"))));
    }

    private static ClusterImage decided(Command command) {
        var accepted = (Decision.Accepted) Decision.decide(START, command);
        return START.apply(accepted.records().getFirst());
    }

    private static MetadataRecord marked(MemberImage member, ReplicaState state) {
        return new MetadataRecord.ReplicaMarked(GROUP, member, state, Lsn.NONE);
    }

    private static MetadataRecord lease(long epoch, long renewals) {
        return new MetadataRecord.LeaseChanged(
                new LeaseImage(new LeaseEpoch(epoch), new LeaseImage.Holder("a", "1"), renewals));
    }

    private static HostImage host(String name) {
        return new HostImage(
                name,
                new NodeId(name),
                "grpc://" + name + ":1",
                Set.of(HostRole.INGEST),
                "",
                false);
    }

    private static MemberImage member(String host) {
        return new MemberImage("grpc://" + host + ":1/g01-1", new NodeId("member-" + host));
    }
}
