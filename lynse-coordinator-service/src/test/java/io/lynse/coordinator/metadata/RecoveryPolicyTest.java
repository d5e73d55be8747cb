package io.lynse.coordinator.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.coordinator.metadata.RecoveryPolicy.Member;
import io.lynse.coordinator.metadata.RecoveryPolicy.NodeResponse;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.control.OwnerState;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Durability;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.LeaseImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.MetadataRecord;
import io.lynse.metadata.ReplicaImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.RaftRole;
import io.lynse.model.cluster.ShardGroupId;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

class RecoveryPolicyTest {

    private static final NodeAddress A = NodeAddress.parse("http://a:1");
    private static final NodeAddress B = NodeAddress.parse("http://b:1");
    private static final ClusterImage CACHED =
            ClusterImage.initial(
                    "one",
                    8,
                    Durability.DEFAULT,
                    List.of(
                            new ShardGroupImage(
                                    new ShardGroupId("sg0"),
                                    new MemberImage(A.uri(), new NodeId("a")),
                                    new Epoch(3),
                                    5,
                                    List.of(
                                            new ReplicaImage(
                                                    new MemberImage(B.uri(), new NodeId("b")),
                                                    ReplicaState.ACTIVE)))));

    @Test
    void proceedsIfNoNodeHasMetadataOrANewerEpoch() {
        var plan = decide(empty("a", 3), empty("b", 2));
        assertThat(plan.problems()).isEmpty();
        assertThat(plan.owners())
                .containsExactly(new OwnerState.Owner(new NodeId("a"), A.grpcAddress()));
        assertThat(plan.joining()).containsExactly(A);
    }

    @Test
    void resumesAnInterruptedRecovery() {
        UUID group = decide(empty("a", 3), empty("b", 3)).group();
        var plan =
                decide(
                        new NodeResponse(state("a", group, null), new Member(new Epoch(3), 0)),
                        empty("b", 3));
        assertThat(plan.problems()).isEmpty();
        assertThat(plan.joining()).isEmpty();
    }

    @Test
    void stopsIfRecoveryIsAlreadyComplete() {
        UUID group = decide(empty("a", 3), empty("b", 3)).group();
        assertThat(
                        decide(
                                        new NodeResponse(
                                                state("a", group, "one"),
                                                new Member(new Epoch(3), 0)),
                                        empty("b", 3))
                                .problems())
                .singleElement()
                .asString()
                .contains(A + " already stores the metadata", "recovery is complete");
    }

    /** Leftovers of the first recovery must not be mistaken for part of the second. */
    @Test
    void aSecondRecoveryOnTheSameNodesFormsAnotherGroup() {
        Map<NodeAddress, NodeResponse> responses = Map.of(A, empty("a", 3), B, empty("b", 3));
        UUID first = RecoveryPolicy.decide(CACHED, List.of(A), responses).group();
        assertThat(RecoveryPolicy.decide(CACHED, List.of(A), responses).group()).isEqualTo(first);
        assertThat(RecoveryPolicy.decide(CACHED.recovered(), List.of(A), responses).group())
                .isNotEqualTo(first);
    }

    @Test
    void stopsIfAnyNodeMayStillHaveTheMetadata() {
        assertThat(
                        decide(empty("a", 3), new NodeResponse(null, null, "API key rejected"))
                                .problems())
                .as("must not advise replacing the node")
                .contains(B + ": API key rejected")
                .noneMatch(problem -> problem.contains("an empty node"));
        assertThat(decide(empty("a", 3), new NodeResponse(null, null)).problems())
                .anyMatch(problem ->
                        problem.contains(B + " did not respond")
                                && problem.contains("start an empty node at this address"));
        assertThat(
                        decide(
                                        empty("a", 3),
                                        new NodeResponse(
                                                state("b", new UUID(7, 7), "one"),
                                                new Member(new Epoch(3), 0)))
                                .problems())
                .singleElement()
                .asString()
                .contains(B + " still stores the metadata of cluster one");
        assertThat(
                        decide(
                                        new NodeResponse(
                                                state("a", new UUID(7, 7), null),
                                                new Member(new Epoch(3), 0)),
                                        empty("b", 3))
                                .problems())
                .singleElement()
                .asString()
                .contains(A + " still stores the metadata of an unknown cluster");
    }

    /** A removed owner keeps its old metadata on disk. */
    @Test
    void removedOwnerBlocksOnlyIfItsSuccessorsMayHaveTheMetadata() {
        var removed =
                new OwnerState(
                        new NodeId("b"),
                        new UUID(7, 7),
                        "one",
                        RaftRole.FOLLOWER,
                        List.of(new OwnerState.Owner(new NodeId("lost"), A.grpcAddress())),
                        null,
                        9,
                        9,
                        1,
                        true,
                        null,
                        "");
        var former = new NodeResponse(removed, new Member(new Epoch(3), 0));
        assertThat(decide(empty("a", 3), former).problems()).isEmpty();
        assertThat(decide(new NodeResponse(null, new Member(new Epoch(3), 0)), former).problems())
                .anyMatch(problem -> problem.contains(B + " still stores the metadata"));
    }

    @Test
    void stopsWhenTheCacheIsOlderThanAPromotion() {
        assertThat(decide(empty("a", 3), empty("b", 4)).problems())
                .singleElement()
                .asString()
                .contains(B + " has seen epoch 4", "the cache has epoch 3");
    }

    /** Otherwise that collection would be treated as dropped, and its rows deleted. */
    @Test
    void stopsWhenTheCacheIsOlderThanAStoredCollection() {
        long next = CACHED.nextCollectionId();
        assertThat(
                        decide(
                                        empty("a", 3),
                                        new NodeResponse(
                                                state("b", null, null),
                                                new Member(new Epoch(3), next - 1)))
                                .problems())
                .isEmpty();
        assertThat(
                        decide(
                                        empty("a", 3),
                                        new NodeResponse(
                                                state("b", null, null),
                                                new Member(new Epoch(3), next)))
                                .problems())
                .singleElement()
                .asString()
                .contains(B + " has collection " + next);
    }

    @Test
    void stopsWhenAMemberDoesNotReport() {
        assertThat(decide(empty("a", 3), new NodeResponse(state("b", null, null), null)).problems())
                .singleElement()
                .asString()
                .contains(B + " did not report its state");
    }

    @Test
    void recoveredImageSkipsIdsAndEpochsThatMayHaveBeenUsed() {
        ClusterImage withLease =
                CACHED.apply(
                        new MetadataRecord.LeaseChanged(
                                new LeaseImage(new LeaseEpoch(4), null, 0)));
        ClusterImage recovered = withLease.recovered();
        assertThat(recovered.clusterId()).isEqualTo("one");
        assertThat(recovered.metaEpoch()).isGreaterThan(CACHED.metaEpoch() + 100_000);
        assertThat(recovered.nextCollectionId()).isGreaterThan(CACHED.nextCollectionId() + 100_000);
        assertThat(recovered.lease().epoch().value()).isGreaterThan(100_000);
        assertThat(CACHED.recovered().lease())
                .as("a lease that was never acquired stays unset")
                .isEqualTo(LeaseImage.NONE);
        ShardGroupImage group = recovered.group(new ShardGroupId("sg0"));
        assertThat(group.epoch()).isEqualTo(new Epoch(3));
        assertThat(group.version()).isGreaterThan(100_000);
        assertThat(group.replicas())
                .extracting(ReplicaImage::state)
                .containsExactly(ReplicaState.STALE);
    }

    private static RecoveryPolicy.Plan decide(NodeResponse a, NodeResponse b) {
        Map<NodeAddress, NodeResponse> responses = new LinkedHashMap<>();
        responses.put(A, a);
        responses.put(B, b);
        return RecoveryPolicy.decide(CACHED, List.of(A), responses);
    }

    private static NodeResponse empty(String node, long seen) {
        return new NodeResponse(state(node, null, null), new Member(new Epoch(seen), 0));
    }

    private static OwnerState state(String node, @Nullable UUID group, @Nullable String clusterId) {
        return new OwnerState(
                new NodeId(node),
                group,
                clusterId,
                RaftRole.NONE,
                List.of(),
                null,
                0,
                0,
                1,
                false,
                null,
                "");
    }
}
