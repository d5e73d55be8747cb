package io.lynse.coordinator.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.grpc.Context;
import io.grpc.Server;
import io.grpc.inprocess.InProcessServerBuilder;
import io.lynse.coordinator.metadata.InMemoryAuthority;
import io.lynse.coordinator.metadata.QuorumHealth;
import io.lynse.coordinator.shardclient.FakeShard;
import io.lynse.coordinator.shardclient.HostedClusters;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.data.EntryOutcome;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.error.ReasonCode;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Durability;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ReplicaImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.metadata.Topology;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.RaftRole;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;

class WriteAdmissionTest {

    private static final ShardGroupId G00 = new ShardGroupId("g00");
    private static final Duration LONG = Duration.ofSeconds(120);
    private static final Duration SHORT = Duration.ofMillis(300);
    private static final MemberImage A = new MemberImage("grpc://a:9400/g00-1", new NodeId("a"));
    private static final MemberImage B = new MemberImage("grpc://b:9400/g00-2", new NodeId("b"));
    private static final MemberImage C = new MemberImage("grpc://c:9400/g00-3", new NodeId("c"));
    private static final ClusterImage MANUAL =
            ClusterImage.initial(
                    "cluster",
                    64,
                    new Durability(true, 2),
                    List.of(
                            new ShardGroupImage(
                                    G00,
                                    A,
                                    new Epoch(1),
                                    1,
                                    List.of(
                                            new ReplicaImage(B, ReplicaState.ACTIVE),
                                            new ReplicaImage(C, ReplicaState.ACTIVE)))));

    private final List<Server> hosts = new ArrayList<>();
    private final FakeFailureReports reports = new FakeFailureReports();
    private final ShardClients shards = ShardClients.overChannels(FakeShard::channel);
    private final AtomicInteger attempts = new AtomicInteger();
    private QuorumHealth quorum = new QuorumHealth(List.of(), null);

    @BeforeEach
    void connect() throws IOException {
        for (MemberImage member : List.of(A, B, C)) {
            String host = shards.at(member.uri()).address().process().uri();
            hosts.add(InProcessServerBuilder.forName(host).build().start());
            await().atMost(LONG).until(shards.at(member.uri())::isConnected);
        }
    }

    @AfterEach
    void stop() {
        shards.close();
        hosts.forEach(Server::shutdownNow);
    }

    @Test
    void writeIsSentWithOneOfThreeHostsDown() {
        reports.unresponsive().add(C.uri());

        assertThat(write(hosted(), LONG, this::succeed)).isEqualTo(1);
    }

    @Test
    void writeFailsDefinitelyWithTwoOfThreeHostsUnresponsive() {
        reports.unresponsive().addAll(List.of(B.uri(), C.uri()));

        assertThat(failure(SHORT, this::succeed)).isInstanceOf(LynseError.Unavailable.class);
        assertThat(attempts).hasValue(0);
    }

    @Test
    void closedConnectionsCountBeforeAnyProbeFails() {
        hosts.subList(1, 3).forEach(Server::shutdownNow);
        await().atMost(LONG)
                .until(() ->
                        !shards.at(B.uri()).isConnected() && !shards.at(C.uri()).isConnected());

        assertThat(failure(SHORT, this::succeed)).isInstanceOf(LynseError.Unavailable.class);
        assertThat(attempts).hasValue(0);
    }

    @Test
    void writeInFlightIsCancelledAndKeepsItsUnknownOutcome() {
        LynseError error =
                failure(
                        Duration.ofSeconds(1),
                        () -> {
                            attempts.incrementAndGet();
                            reports.unresponsive().addAll(List.of(B.uri(), C.uri()));
                            await().atMost(LONG).until(Context.current()::isCancelled);
                            throw new LynseException(new LynseError.OutcomeUnknown("cancelled"));
                        });

        assertThat(error).isInstanceOf(LynseError.OutcomeUnknown.class);
        assertThat(error.code()).isEqualTo(ReasonCode.TOO_FEW_IN_SYNC_MEMBERS);
        assertThat(attempts).hasValue(1);
    }

    @Test
    void clusterWithoutTopologyLeavesTheDecisionToThePrimary() {
        reports.unresponsive().addAll(List.of(B.uri(), C.uri()));

        assertThat(write(MANUAL, LONG, this::succeed)).isEqualTo(1);
    }

    @Test
    void writeDoesNotAwaitAPromotionWithoutTheOnlyOwner() {
        quorum = ownersWithoutLeader(RaftRole.NONE);
        reports.unresponsive().add(A.uri());

        assertThatThrownBy(() -> write(MANUAL, SHORT, this::succeed))
                .hasMessageStartingWith("the only metadata owner, http://owner0:7638,");
        assertThat(attempts).hasValue(0);
    }

    @Test
    void writeToAHungPrimaryIsCancelledWithoutAQuorum() {
        quorum = ownersWithoutLeader(RaftRole.NONE, RaftRole.NONE, RaftRole.CANDIDATE);

        LynseError error =
                failure(
                        Duration.ofSeconds(1),
                        () -> {
                            reports.unresponsive().add(A.uri());
                            await().until(Context.current()::isCancelled);
                            throw new LynseException(new LynseError.OutcomeUnknown("cancelled"));
                        });

        assertThat(error).isInstanceOf(LynseError.OutcomeUnknown.class);
        assertThat(error.message()).startsWith("the metadata has no quorum");
    }

    @Test
    void anElectionHoldsBackNoWrite() {
        quorum = ownersWithoutLeader(RaftRole.NONE, RaftRole.FOLLOWER, RaftRole.CANDIDATE);
        reports.unresponsive().add(A.uri());

        assertThat(write(MANUAL, LONG, this::succeed)).isEqualTo(1);
    }

    @Test
    void aRunningPrimaryNeedsNoQuorum() {
        quorum = ownersWithoutLeader(RaftRole.NONE);

        assertThat(write(MANUAL, LONG, this::succeed)).isEqualTo(1);
    }

    /** An owner without a role does not respond. */
    private static QuorumHealth ownersWithoutLeader(RaftRole... roles) {
        var owners = new ArrayList<QuorumHealth.Owner>();
        for (RaftRole role : roles) {
            var address = new NodeAddress("owner" + owners.size(), 7638);
            owners.add(new QuorumHealth.Owner(address, null, role, 0, 0, "unhealthy", false));
        }
        return new QuorumHealth(owners, null);
    }

    private EntryOutcome<Integer> succeed() {
        return new EntryOutcome.Done<>(attempts.incrementAndGet());
    }

    private LynseError failure(Duration timeout, Supplier<EntryOutcome<Integer>> attempt) {
        return catchThrowableOfType(LynseException.class, () -> write(hosted(), timeout, attempt))
                .error();
    }

    private int write(
            ClusterImage image, Duration timeout, Supplier<EntryOutcome<Integer>> attempt) {
        var authority = new InMemoryAuthority(image);
        authority.setQuorumHealth(quorum);
        try (var calls =
                new GroupCalls(
                        authority, shards, reports, new RetryTimeouts(LONG, LONG, LONG, LONG))) {
            return calls.write(G00, LONG, Deadline.after(timeout), (_, _, _) -> attempt.get());
        }
    }

    private static ClusterImage hosted() {
        Topology topology =
                Topology.of(
                        3,
                        List.of("a:9400"),
                        4,
                        Stream.of("a", "b", "c").map(HostedClusters::host).toList());
        return new ClusterImage(
                MANUAL.clusterId(),
                MANUAL.metaEpoch(),
                MANUAL.bucketCount(),
                MANUAL.durability(),
                MANUAL.databases(),
                MANUAL.collections(),
                MANUAL.groups(),
                MANUAL.nextCollectionId(),
                MANUAL.lease(),
                MANUAL.coordinators(),
                topology);
    }
}
