package io.lynse.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.error.LynseError;
import io.lynse.metadata.Command.DrainHost;
import io.lynse.metadata.Command.ForgetHost;
import io.lynse.metadata.Command.PlaceReplica;
import io.lynse.metadata.Command.RegisterHost;
import io.lynse.metadata.Command.RetireReplica;
import io.lynse.metadata.MetadataRecord.HostChanged;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.row.ElementType;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.util.List;
import java.util.Objects;
import java.util.Set;

class HostRulesTest {

    static final ShardGroupId G00 = new ShardGroupId("g00");
    static final String ON_A = "grpc://a:9400/g00-1";
    static final String ON_B = "grpc://b:9400/g00-2";
    static final String ON_C = "grpc://c:9400/g00-3";
    static final HostImage QUERY_ONLY =
            new HostImage(
                    "q", new NodeId("id-q"), "grpc://q:9400", Set.of(HostRole.QUERY), "", false);
    static final long VERSION = 3;

    // In g00, a is the primary, b is active and c is stale. The hosts d, e and q are empty, and e
    // is draining.
    static final ClusterImage IMAGE =
            after(
                    ClusterImage.initial(
                            "cluster-1",
                            8,
                            1,
                            3,
                            List.of("a:9400"),
                            List.of(host("a"), host("b"), host("c"), QUERY_ONLY)),
                    new Command.BindNode(G00, ON_B, new NodeId("member-b")),
                    new Command.MarkActive(
                            G00, new MemberImage(ON_B, new NodeId("member-b")), new Epoch(1), 2),
                    new RegisterHost(host("d")),
                    new RegisterHost(host("e")),
                    new DrainHost("e", true));

    static final List<Arguments> ACCEPTED =
            List.of(
                    arguments(
                            "a new host joins",
                            new RegisterHost(host("f")),
                            List.of(new HostChanged(host("f")))),
                    arguments("a host registers again", new RegisterHost(host("a")), List.of()),
                    arguments(
                            "a draining host registers again",
                            new RegisterHost(host("e")),
                            List.of()),
                    arguments(
                            "a wiped host keeps draining",
                            new RegisterHost(host("e", "new", "e")),
                            List.of(new HostChanged(host("e", "new", "e").withDraining(true)))),
                    arguments(
                            "a host with members is wiped",
                            new RegisterHost(host("a", "new", "a")),
                            List.of(new HostChanged(host("a", "new", "a")))),
                    arguments(
                            "an empty host moves",
                            new RegisterHost(host("d", "id-d", "x")),
                            List.of(new HostChanged(host("d", "id-d", "x")))),
                    arguments(
                            "a drain starts",
                            new DrainHost("a", true),
                            List.of(new HostChanged(host("a").withDraining(true)))),
                    arguments("a drain is repeated", new DrainHost("e", true), List.of()),
                    arguments(
                            "a drain is cancelled",
                            new DrainHost("e", false),
                            List.of(new HostChanged(host("e")))),
                    arguments(
                            "an empty host is forgotten",
                            new ForgetHost("d"),
                            List.of(new MetadataRecord.HostForgotten("d"))),
                    arguments(
                            "a replica is placed",
                            new PlaceReplica(G00, "d", VERSION),
                            List.of(
                                    new MetadataRecord.ReplicaPlaced(
                                            G00, "grpc://d:9400/g00-4", 4))),
                    arguments(
                            "a stale replica is retired",
                            new RetireReplica(G00, ON_C, VERSION),
                            List.of(
                                    new MetadataRecord.ReplicasChanged(
                                            G00, IMAGE.group(G00).replicas().subList(0, 1)))));

    static final List<Arguments> CONFLICTS =
            List.of(
                    arguments("the name is taken", new RegisterHost(host("d", "new", "x"))),
                    arguments("the address is taken", new RegisterHost(host("x", "new", "d"))),
                    arguments(
                            "the data directory has another name",
                            new RegisterHost(host("x", "id-d", "x"))),
                    arguments(
                            "two hosts swap their disks", new RegisterHost(host("a", "id-b", "a"))),
                    arguments(
                            "a host with members moves", new RegisterHost(host("a", "id-a", "x"))),
                    arguments("a host with a member is forgotten", new ForgetHost("c")),
                    arguments(
                            "a second member on the primary's host",
                            new PlaceReplica(G00, "a", VERSION)),
                    arguments(
                            "a second member on a replica's host",
                            new PlaceReplica(G00, "c", VERSION)),
                    arguments("a replica on a draining host", new PlaceReplica(G00, "e", VERSION)),
                    arguments("a replica on a query host", new PlaceReplica(G00, "q", VERSION)),
                    arguments(
                            "a placement for an old version",
                            new PlaceReplica(G00, "d", VERSION - 1)),
                    arguments(
                            "a retirement for an old version",
                            new RetireReplica(G00, ON_C, VERSION - 1)),
                    arguments("the primary is retired", new RetireReplica(G00, ON_A, VERSION)),
                    arguments(
                            "too few members would be in sync",
                            new RetireReplica(G00, ON_B, VERSION)),
                    arguments(
                            "a group is added by address",
                            new Command.AddGroup(new ShardGroupId("x"), "http://x:1", List.of())),
                    arguments(
                            "a replica is added by address",
                            new Command.AddReplica(G00, "http://x:1")),
                    arguments(
                            "a member is moved",
                            new Command.MoveMember(
                                    G00,
                                    IMAGE.group(G00).replicas().getFirst().member(),
                                    "http://x:1",
                                    new Epoch(1),
                                    new Epoch(1))));

    static final List<Command> UNKNOWN_NAMES =
            List.of(
                    new DrainHost("x", true),
                    new ForgetHost("x"),
                    new PlaceReplica(G00, "x", VERSION),
                    new PlaceReplica(new ShardGroupId("x"), "d", VERSION),
                    new RetireReplica(new ShardGroupId("x"), ON_C, VERSION));

    static final List<Command> LEADER_COMMANDS =
            List.of(
                    new DrainHost("a", true),
                    new ForgetHost("d"),
                    new PlaceReplica(G00, "d", VERSION),
                    new RetireReplica(G00, ON_C, VERSION));

    static final ClusterImage LEASED =
            after(
                    IMAGE,
                    new Command.AcquireLease(
                            new LeaseImage.Holder("c1", "first"), LeaseEpoch.NONE, 0));

    @ParameterizedTest(name = "{0}")
    @FieldSource("ACCEPTED")
    void accepts(String when, Command command, List<MetadataRecord> records) {
        assertThat(Decision.decide(IMAGE, command)).isEqualTo(new Decision.Accepted(records));
    }

    @ParameterizedTest(name = "{0}")
    @FieldSource("CONFLICTS")
    void rejectsConflict(String when, Command command) {
        assertRejected(IMAGE, command, LynseError.Conflict.class);
    }

    @ParameterizedTest
    @FieldSource("UNKNOWN_NAMES")
    void rejectsUnknownName(Command command) {
        assertRejected(IMAGE, command, LynseError.NotFound.class);
    }

    @ParameterizedTest
    @FieldSource("LEADER_COMMANDS")
    void requiresTheLease(Command command) {
        assertRejected(LEASED, command, LynseError.Conflict.class);
        assertThat(
                        after(LEASED, new Command.UnderLease(LEASED.lease().epoch(), command))
                                .metaEpoch())
                .isEqualTo(LEASED.metaEpoch() + 1);
    }

    @Test
    void aHostRegistersWithoutTheLease() {
        assertThat(topology(after(LEASED, new RegisterHost(host("f")))).hosts()).containsKey("f");
    }

    @Test
    void aClusterWithoutATopologyRejectsHosts() {
        var image =
                ClusterImage.initial("cluster-1", 8, Durability.DEFAULT, List.of(IMAGE.group(G00)));
        assertRejected(image, new RegisterHost(host("f")), LynseError.Conflict.class);
        assertRejected(image, new PlaceReplica(G00, "d", VERSION), LynseError.Conflict.class);
    }

    @Test
    void aReplicaThatReturnsToItsHostGetsANewName() {
        ClusterImage image =
                after(
                        IMAGE,
                        new RetireReplica(G00, ON_C, VERSION),
                        new PlaceReplica(G00, "c", VERSION + 1));
        assertThat(image.group(G00).replicas().getLast())
                .isEqualTo(
                        new ReplicaImage(
                                new MemberImage("grpc://c:9400/g00-4", null), ReplicaState.STALE));
        assertThat(topology(image).nextSerial()).isEqualTo(5);
    }

    @Test
    void otherCommandsKeepTheTopology() {
        ClusterImage image =
                after(
                        LEASED,
                        new Command.UnderLease(
                                LEASED.lease().epoch(), new Command.CreateDatabase("db")),
                        new Command.UnderLease(
                                LEASED.lease().epoch(),
                                new Command.DeclareCollection(
                                        new CollectionName("db", "c"),
                                        new CollectionSpec(4, ElementType.FLOAT32, null),
                                        null)),
                        new Command.UnderLease(
                                LEASED.lease().epoch(), new Command.SetMinActiveMembers(1)));
        assertThat(image.topology()).isEqualTo(topology(IMAGE));
    }

    @Test
    void recoveryKeepsTheHostsAndSkipsSerials() {
        assertThat(IMAGE.recovered().topology())
                .isEqualTo(topology(IMAGE).withNextSerial(1_000_004));
    }

    @Test
    void aMemberIsNotFoundOnAHostWhosePortIsAPrefix() {
        assertThat(topology(IMAGE).hostOf(ON_A)).contains(host("a"));
        assertThat(topology(IMAGE).hostOf("grpc://a:94001/g00-1")).isEmpty();
    }

    private static void assertRejected(
            ClusterImage image, Command command, Class<? extends LynseError> error) {
        assertThat(Decision.decide(image, command))
                .isInstanceOfSatisfying(
                        Decision.Rejected.class,
                        rejected -> assertThat(rejected.error()).isInstanceOf(error));
    }

    static ClusterImage after(ClusterImage image, Command... commands) {
        for (Command command : commands) {
            Decision decision = Decision.decide(image, command);
            assertThat(decision).isInstanceOf(Decision.Accepted.class);
            for (MetadataRecord record : ((Decision.Accepted) decision).records()) {
                image = image.apply(record);
            }
        }
        return image;
    }

    static Topology topology(ClusterImage image) {
        return Objects.requireNonNull(image.topology());
    }

    private static HostImage host(String name) {
        return host(name, "id-" + name, name);
    }

    private static HostImage host(String name, String nodeId, String machine) {
        return new HostImage(
                name,
                new NodeId(nodeId),
                "grpc://" + machine + ":9400",
                Set.of(HostRole.values()),
                "",
                false);
    }
}
