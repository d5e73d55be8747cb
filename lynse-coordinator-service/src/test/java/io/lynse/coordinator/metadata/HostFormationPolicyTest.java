package io.lynse.coordinator.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.coordinator.config.ClusterConfig;
import io.lynse.coordinator.config.HostLayout;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.control.OwnerState;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.HostImage;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.RaftRole;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** Tests {@link FormationPolicy} with the host URIs of an equal-nodes cluster. */
class HostFormationPolicyTest {

    private static final NodeAddress A = address("a");
    private static final ClusterImage IMAGE =
            ClusterImage.initial(
                    "one",
                    64,
                    2,
                    2,
                    List.of("a:9400"),
                    List.of(host("a", "id-a", "a"), host("b", "id-b", "b")));

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a new node,        d, id-d,  d, a,",
        "a wiped disk,      b, wiped, b, a,",
        "a registered node, b, id-b,  x, a,",
        "a duplicate name,  b, id-d,  d, a, cluster.node_id",
        "a foreign cluster, d, id-d,  d, x, cluster.seeds"
    })
    void checksTheDiscoveredCluster(
            String when,
            String name,
            String nodeId,
            String host,
            String seed,
            @Nullable String named) {
        var layout =
                new HostLayout.ExistingCluster(
                        host(name, nodeId, host), "one", List.of(address(seed)));
        String mismatch = FormationPolicy.clusterMismatch(IMAGE, ClusterConfig.of(layout));
        if (named == null) {
            assertThat(mismatch).isNull();
        } else {
            assertThat(mismatch).contains(named);
        }
    }

    @Test
    void doesNotFormOnMembersOfAClusterWhoseMetadataIsLost() {
        Map<NodeAddress, @Nullable OwnerState> states = Map.of(A, state(null, List.of()));
        assertThat(
                        List.of(
                                FormationPolicy.decide(List.of(A), states, null),
                                FormationPolicy.decide(List.of(A), states, "one")))
                .allSatisfy(decision ->
                        assertThat(decision)
                                .isInstanceOfSatisfying(
                                        FormationDecision.Fail.class,
                                        fail ->
                                                assertThat(fail.reason())
                                                        .contains(
                                                                "cluster.seeds",
                                                                "--restore-from-bucket")
                                                        .doesNotContainPattern(
                                                                "--(?!restore-from-|config"
                                                                        + " )")));
    }

    @Test
    void findsVotersThatAreNotSeeds() {
        Map<NodeAddress, @Nullable OwnerState> states =
                Map.of(
                        A,
                        state("one", List.of(new OwnerState.Owner(new NodeId("id-d"), "d:9400"))));
        assertThat(FormationPolicy.votingHosts("one", states)).containsExactly(address("d"));
        assertThat(FormationPolicy.votingHosts("two", states)).isEmpty();
    }

    private static OwnerState state(@Nullable String storedCluster, List<OwnerState.Owner> owners) {
        return new OwnerState(
                new NodeId("id-a"),
                storedCluster == null ? null : new UUID(1, 1),
                storedCluster,
                RaftRole.NONE,
                owners,
                null,
                0,
                0,
                0,
                false,
                "one",
                "");
    }

    private static HostImage host(String name, String nodeId, String host) {
        return new HostImage(
                name,
                new NodeId(nodeId),
                address(host).uri(),
                Set.of(HostRole.values()),
                "",
                false);
    }

    private static NodeAddress address(String host) {
        return NodeAddress.parse("grpc://" + host + ":9400");
    }
}
