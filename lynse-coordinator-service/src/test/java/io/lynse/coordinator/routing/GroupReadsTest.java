package io.lynse.coordinator.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Context;
import io.lynse.coordinator.metadata.InMemoryAuthority;
import io.lynse.coordinator.search.GroupParts;
import io.lynse.coordinator.shardclient.FakeShard;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.data.ReadFence;
import io.lynse.coordinator.shardclient.data.ReadFence.ReadConsistency;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Durability;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ReplicaImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionPart;
import io.lynse.model.collection.CollectionPart.IndexPhase;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.ReadContext;
import io.lynse.model.request.ReadContext.Consistency;
import io.lynse.model.request.ReadContext.From;
import io.lynse.wire.IndexWire;
import io.lynse.wire.v1.CollectionState;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Tests which members a read tries, in which order, and what the caller gets. The nodes are
 * simulated.
 */
class GroupReadsTest {

    private static final ShardGroupId SG0 = new ShardGroupId("sg0");
    private static final MemberImage A = new MemberImage("http://127.0.0.1:1", new NodeId("a"));
    private static final MemberImage B = new MemberImage("http://127.0.0.1:2", new NodeId("b"));
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final Duration SHORT = Duration.ofMillis(300);
    private static final LynseError UNAVAILABLE =
            new LynseError.Unavailable("connection refused", Duration.ofSeconds(1));

    private final InMemoryAuthority authority =
            new InMemoryAuthority(
                    ClusterImage.initial(
                            "cluster",
                            64,
                            Durability.DEFAULT,
                            List.of(
                                    new ShardGroupImage(
                                            SG0,
                                            A,
                                            new Epoch(1),
                                            1,
                                            List.of(new ReplicaImage(B, ReplicaState.ACTIVE))))));
    private final FakeFailureReports failureReports = new FakeFailureReports();
    private final List<String> attempts = new CopyOnWriteArrayList<>();
    private final ShardClients shards = ShardClients.overChannels(FakeShard::channel);
    private GroupCalls calls =
            new GroupCalls(
                    authority, shards, failureReports, new RetryTimeouts(LONG, SHORT, LONG, LONG));

    @AfterEach
    void close() {
        calls.close();
        shards.close();
    }

    /** Makes the metadata count as unavailable if it does not respond within {@link #SHORT}. */
    private void useShortMetadataTimeout() {
        calls.close();
        calls =
                new GroupCalls(
                        authority,
                        shards,
                        failureReports,
                        new RetryTimeouts(SHORT, SHORT, LONG, LONG));
    }

    /** A simulated node. */
    private interface Node {
        String respond(ReadFence fence);
    }

    private String read(ReadContext context, Node a, Node b) {
        return calls.read(
                SG0,
                AttemptTimeouts.fixed(LONG),
                context,
                Deadline.after(LONG),
                (node, fence, deadline) -> {
                    boolean isA = node.address().uri().equals(A.uri());
                    attempts.add((isA ? "a " : "b ") + fence.consistency() + " " + fence.epoch());
                    return (isA ? a : b).respond(fence);
                });
    }

    private static String fails(LynseError error) {
        throw new LynseException(error);
    }

    @Test
    void serversOwnReadGoesToThePrimary() {
        ReadContext context = ReadContext.defaults();
        assertThat(read(context, _ -> "a", _ -> "b")).isEqualTo("a");
        assertThat(context.unconfirmed()).isEmpty();
        assertThat(calls.readCounts().byPrimary()).isEqualTo(1);
        assertThat(calls.readCounts().retries()).isZero();
    }

    @Test
    void anIndexIsReadyOnlyIfEveryInSyncMemberReportsIt() {
        assertThat(indexWithReplica(_ -> "ready, 88 of 90 rows"))
                .isEqualTo(new CollectionPart(90, 0, IndexPhase.READY, 5, null, false));
        assertThat(indexWithReplica(_ -> "building, scanning 70 rows"))
                .isEqualTo(new CollectionPart(90, 0, IndexPhase.BUILDING, 70, null, false));
        assertThat(indexWithReplica(_ -> "exact: disk full"))
                .isEqualTo(new CollectionPart(90, 0, IndexPhase.EXACT, 90, "disk full", false));
        assertThat(indexWithReplica(_ -> fails(UNAVAILABLE)).indexPhase())
                .isEqualTo(IndexPhase.BUILDING);
    }

    @Test
    void aReplicaThatServesNoSearchesDoesNotDelayTheIndex() {
        failureReports.unresponsive().add(B.uri());

        assertThat(indexWithReplica(_ -> fails(UNAVAILABLE)).indexPhase())
                .isEqualTo(IndexPhase.READY);
    }

    @Test
    void aReplicasFieldIndexesCountWithoutAVectorIndex() {
        String building = "building, scanning 90 rows, field indexes are incomplete";
        assertThat(index("exact", _ -> building + ": disk full"))
                .isEqualTo(new CollectionPart(90, 0, IndexPhase.BUILDING, 90, "disk full", true));
        assertThat(index("exact", _ -> fails(UNAVAILABLE)).indexPhase())
                .isEqualTo(IndexPhase.BUILDING);
        assertThat(index("exact", _ -> "exact").indexPhase()).isEqualTo(IndexPhase.EXACT);
    }

    private CollectionPart indexWithReplica(Node b) {
        return index("ready, 85 of 90 rows", b);
    }

    private CollectionPart index(String primary, Node b) {
        var parts =
                GroupParts.read(
                        calls,
                        SG0,
                        AttemptTimeouts.fixed(LONG),
                        false,
                        Deadline.after(LONG),
                        (node, fence, _) -> {
                            String state =
                                    node.address().uri().equals(A.uri())
                                            ? primary
                                            : b.respond(fence);
                            var reply =
                                    CollectionState.newBuilder().setRows(90).setIndexState(state);
                            return Map.of(
                                    new CollectionId(1),
                                    IndexWire.part(reply.build()).orElseThrow());
                        });
        return parts.values().iterator().next();
    }

    @Test
    void triesAnotherMemberBeforeFailing() {
        assertThat(read(ReadContext.defaults(), _ -> fails(UNAVAILABLE), _ -> "b")).isEqualTo("b");
        assertThat(
                        read(
                                ReadContext.defaults(),
                                _ -> fails(new LynseError.Internal("a file is corrupt")),
                                _ -> "b"))
                .isEqualTo("b");
        assertThat(calls.readCounts().byReplica()).isEqualTo(2);
        assertThat(calls.readCounts().retries()).isEqualTo(2);
        LynseError busy = new LynseError.Overloaded("too many", Duration.ofSeconds(1));
        attempts.clear();
        assertThatThrownBy(() -> read(ReadContext.defaults(), _ -> fails(busy), _ -> fails(busy)))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        failure -> assertThat(failure.error()).isEqualTo(busy));
        assertThat(attempts).containsExactly("a DEFAULT 1", "b DEFAULT 1");
        attempts.clear();
        LynseError clientError = LynseError.invalid("ids", "external id 5 does not exist");
        assertThatThrownBy(() -> read(ReadContext.defaults(), _ -> fails(clientError), _ -> "b"))
                .hasMessageContaining("external id 5");
        assertThat(attempts).containsExactly("a DEFAULT 1");
    }

    @Test
    void onlyAReadFromAnyMemberAllowsALease() {
        read(new ReadContext(Consistency.DEFAULT, From.ANY), _ -> fails(UNAVAILABLE), _ -> "b");
        assertThat(attempts).endsWith("b LEASED 1");

        read(new ReadContext(Consistency.DEFAULT, From.PRIMARY), _ -> fails(UNAVAILABLE), _ -> "b");
        assertThat(attempts).endsWith("b DEFAULT 1");
    }

    @Test
    void unresponsiveMemberIsTriedLast() {
        failureReports.unresponsive().add(A.uri());
        assertThat(read(ReadContext.defaults(), _ -> "a", _ -> "b")).isEqualTo("b");
    }

    @Test
    void readFromAnyUsesAllMembers() {
        var results = new HashSet<String>();
        var deadline = Deadline.after(LONG);
        // A pause of this JVM can make a member count as slow for a second.
        while (results.size() < 2 && !deadline.passed()) {
            results.add(read(new ReadContext(Consistency.DEFAULT, From.ANY), _ -> "a", _ -> "b"));
        }
        assertThat(results).containsExactlyInAnyOrder("a", "b");
    }

    /** Without a hedge, a read on the hung member would never return. */
    @Test
    void hungMemberDelaysNoRead() {
        while (calls.readCounts().byPrimary() < 10) lookUp(_ -> "b");
        long before = calls.readCounts().hedges();
        Node hung =
                _ -> {
                    var cancelled = new CompletableFuture<Boolean>();
                    Context.current().addListener(_ -> cancelled.complete(true), Runnable::run);
                    cancelled.join();
                    return fails(UNAVAILABLE);
                };
        while (calls.readCounts().hedges() == before) assertThat(lookUp(hung)).isEqualTo("a");
        assertThat(calls.readCounts().retries()).isZero();
    }

    private String lookUp(Node b) {
        return calls.read(
                SG0,
                ReadKind.lookup(1),
                AttemptTimeouts.fixed(LONG),
                new ReadContext(Consistency.DEFAULT, From.UNSPECIFIED),
                Deadline.after(LONG),
                (node, fence, _) -> node.address().uri().equals(A.uri()) ? "a" : b.respond(fence));
    }

    @Test
    void strongReadUsesOnlyThePrimaryAndWaitsForFailover() {
        var strong = new ReadContext(Consistency.STRONG, From.ANY);
        assertThat(
                        read(
                                strong,
                                _ -> {
                                    if (attempts.size() == 2) {
                                        authority.propose(
                                                new Command.Promote(
                                                        SG0, B, new Epoch(1), new Epoch(1)),
                                                Deadline.after(LONG));
                                    }
                                    return fails(UNAVAILABLE);
                                },
                                _ -> "b"))
                .isEqualTo("b");
        assertThat(attempts)
                .startsWith("a STRONG 1", "a STRONG 1")
                .endsWith("b STRONG 2")
                .doesNotContain("b STRONG 1");
        assertThat(strong.unconfirmed()).isEmpty();
    }

    /**
     * The old primary is now stale, and the timeout for a group without replicas has long passed.
     */
    @Test
    void waitsForNewPrimaryEvenIfItIsTheOnlyInSyncMember() {
        long start = System.nanoTime();
        Node hanging =
                _ -> {
                    if (System.nanoTime() - start > 2 * SHORT.toNanos()
                            && authority.image().group(SG0).epoch().equals(new Epoch(1))) {
                        authority.propose(
                                new Command.Promote(SG0, B, new Epoch(1), new Epoch(1)),
                                Deadline.after(LONG));
                    }
                    return fails(UNAVAILABLE);
                };
        Node promoted =
                fence ->
                        attempts.stream().filter("b DEFAULT 2"::equals).count() > 1
                                ? "b"
                                : fails(UNAVAILABLE);
        assertThat(read(ReadContext.defaults(), hanging, promoted)).isEqualTo("b");
    }

    /** The node may be hung, and its next regular probe is much later. */
    @Test
    void slowCallTriggersAProbe() {
        Node slow =
                _ -> {
                    await().atMost(LONG).until(() -> failureReports.suspected().contains(A.uri()));
                    return "a";
                };
        assertThat(read(ReadContext.defaults(), slow, _ -> "b")).isEqualTo("a");
        assertThat(failureReports.suspected()).containsExactly(A.uri());
    }

    @Test
    void fallsBackToUnconfirmedReadIfNoPromotionIsPossible() {
        useShortMetadataTimeout();
        authority.failConfirmedReads();
        ReadContext context = ReadContext.defaults();
        Node follower =
                fence ->
                        fence.consistency() == ReadConsistency.UNCONFIRMED
                                ? "b"
                                : fails(UNAVAILABLE);
        assertThat(read(context, _ -> fails(UNAVAILABLE), follower)).isEqualTo("b");
        assertThat(context.unconfirmed().orElseThrow())
                .startsWith("shard group sg0: the metadata owners have not responded for ");
        assertThat(calls.readCounts().unconfirmedReads()).isEqualTo(1);
    }

    @Test
    @Tag("long")
    @Tag("timing") // fails if the metadata takes more than 300 ms to respond
    void neverReadsUnconfirmedWhileTheMetadataResponds() {
        useShortMetadataTimeout();
        long start = System.nanoTime();
        Node follower =
                _ -> System.nanoTime() - start > 4 * SHORT.toNanos() ? "b" : fails(UNAVAILABLE);
        ReadContext context = ReadContext.defaults();
        assertThat(read(context, _ -> fails(UNAVAILABLE), follower)).isEqualTo("b");
        assertThat(context.unconfirmed()).isEmpty();
        assertThat(attempts).noneMatch(call -> call.contains("UNCONFIRMED"));
    }
}
