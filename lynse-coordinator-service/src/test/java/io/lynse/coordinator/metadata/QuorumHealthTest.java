package io.lynse.coordinator.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.control.OwnerState;
import io.lynse.coordinator.status.ProblemCode;
import io.lynse.error.LynseError;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.RaftRole;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

class QuorumHealthTest {

    private static final NodeAddress A = NodeAddress.parse("http://a:1");
    private static final NodeAddress B = NodeAddress.parse("http://b:1");
    private static final NodeAddress C = NodeAddress.parse("http://c:1");
    private static final NodeAddress D = NodeAddress.parse("http://d:1");
    private static final List<NodeAddress> NODES = List.of(A, B, C, D);
    private static final UUID GROUP = new UUID(1, 1);

    @Test
    void allOwnersAreHealthy() {
        QuorumHealth health =
                health(List.of(A, B, C), owner(A, "b", 7), owner(B, "b", 7), owner(C, "b", 6));
        assertThat(health.addresses()).containsExactly(A, B, C);
        assertThat(health.healthyCount()).isEqualTo(3);
        assertThat(health.quorum()).isEqualTo(2);
        assertThat(health.hasQuorum()).isTrue();
        assertThat(health.problems()).isEmpty();
    }

    /** A different order must not cause a warning that the owners changed. */
    @Test
    void ownersInAnotherOrderAreTheSame() {
        QuorumHealth health =
                health(List.of(A, B, C), owner(A, "b", 7), owner(B, "b", 7), owner(C, "b", 7));
        assertThat(health.hasSameOwners(new QuorumHealth(health.owners().reversed(), null)))
                .isTrue();
        assertThat(health.hasSameOwners(new QuorumHealth(health.owners().subList(0, 2), null)))
                .isFalse();
    }

    @Test
    void toleratesOneMissingOwner() {
        QuorumHealth health =
                health(List.of(A, B, C), owner(A, "a", 7), owner(B, "a", 7), unresponsive(C));
        assertThat(health.healthyCount()).isEqualTo(2);
        assertThat(health.hasQuorum()).isTrue();
        assertThat(health.owners().getLast().error()).contains("cannot be reached");
        assertThat(health.problems()).isEmpty();
    }

    @Test
    void unresponsiveOwnerIsCalledLast() {
        List<QuorumHealth.Owner> owners =
                health(List.of(A, B, C), unresponsive(A), owner(B, "b", 7), owner(C, "b", 7))
                        .owners();
        assertThat(new QuorumHealth(owners, null).inCallOrder()).containsExactly(B, C, A);
        assertThat(new QuorumHealth(owners, C).inCallOrder()).containsExactly(C, B, A);
        assertThat(new QuorumHealth(owners, A).inCallOrder())
                .as("even though it was being followed")
                .containsExactly(B, C, A);
    }

    @Test
    void reportsLossOfQuorum() {
        QuorumHealth health =
                health(List.of(A, B, C), owner(A, null, 7), unresponsive(B), unresponsive(C));
        assertThat(health.hasQuorum()).isFalse();
        assertThat(health.problems())
                .anyMatch(problem ->
                        problem.code() == ProblemCode.METADATA_NO_QUORUM
                                && problem.message().contains("2 of 3"));
        assertThat(health.noQuorumMessage())
                .contains(
                        "http://a:1: the node has no Raft leader",
                        "http://b:1: b cannot be reached",
                        "http://c:1",
                        "continue",
                        "2 of 3",
                        "start the missing owners");
    }

    @Test
    void distinguishesAnElectionFromMissingOwners() {
        List<NodeAddress> all = List.of(A, B, C);
        assertThat(
                        health(all, owner(A, null, 7), owner(B, null, 7), owner(C, null, 7))
                                .isElecting())
                .isTrue();
        assertThat(health(all, owner(A, null, 7), unresponsive(B), unresponsive(C)).isElecting())
                .isFalse();
        assertThat(health(all, owner(A, null, 7), wiped(B), wiped(C)).isElecting()).isFalse();
    }

    /** The message must not advise starting nodes that are already running. */
    @Test
    void suggestsRecoveryIfAMajorityIsWiped() {
        QuorumHealth one = health(List.of(A, B, C), owner(A, null, 7), wiped(B), unresponsive(C));
        assertThat(one.noQuorumMessage())
                .contains("start the missing owners")
                .doesNotContain(MetadataRecovery.COMMAND);
        QuorumHealth two = health(List.of(A, B, C), owner(A, null, 7), wiped(B), wiped(C));
        assertThat(two.noQuorumMessage())
                .contains("continue", "restore a lost data directory", MetadataRecovery.COMMAND)
                .doesNotContain("start the missing");
        assertThat(health(List.of(A), wiped(A)).noQuorumMessage())
                .as("the only owner")
                .contains(MetadataRecovery.COMMAND);
    }

    /** Both data directories still exist, at each other's address. */
    @Test
    void exchangedDisksAreNotLost() {
        OwnerState b = Objects.requireNonNull(owner(B, null, 7).state());
        OwnerState c = Objects.requireNonNull(owner(C, null, 7).state());
        assertThat(
                        health(
                                        List.of(A, B, C),
                                        owner(A, null, 7),
                                        new Response(B, c),
                                        new Response(C, b))
                                .noQuorumMessage())
                .doesNotContain(MetadataRecovery.COMMAND);
    }

    @Test
    void takesMembershipFromTheMostRecentOwner() {
        QuorumHealth health =
                health(
                        List.of(A, B, C),
                        owner(A, "a", 9, "a", "b", "d"),
                        owner(B, "a", 9, "a", "b", "d"),
                        owner(C, "a", 5, "a", "b", "c"));
        assertThat(health.addresses()).as("C was replaced by D").containsExactly(A, B, D);
    }

    @Test
    void keepsKnownOwnersIfNoneResponds() {
        QuorumHealth health =
                health(List.of(A, B, C), unresponsive(A), unresponsive(B), unresponsive(C));
        assertThat(health.addresses()).containsExactly(A, B, C);
        assertThat(health.hasQuorum()).isFalse();
    }

    @Test
    void derivesAddressOfUnconfiguredOwnerFromItsGrpcPort() {
        QuorumHealth health = health(List.of(A), owner(A, "a", 9, "a", "elsewhere"));
        assertThat(health.addresses()).containsExactly(A, NodeAddress.parse("http://elsewhere:1"));
    }

    @Test
    void replacedDiskIsUnhealthy() {
        QuorumHealth health =
                health(List.of(A, B, C), owner(A, "a", 7), owner(B, "a", 7), wiped(C));
        assertThat(health.owners().getLast().error()).contains("a different data directory");
        assertThat(health.healthyCount()).isEqualTo(2);
    }

    @Test
    void warnsAboutASingleOwner() {
        QuorumHealth health = health(List.of(A), owner(A, "a", 7, "a"));
        assertThat(health.isReplicated()).isFalse();
        assertThat(health.hasQuorum()).isTrue();
        assertThat(health.problems())
                .singleElement()
                .matches(problem ->
                        problem.code() == ProblemCode.METADATA_NOT_REPLICATED
                                && problem.message().contains("http://a:1"));
    }

    private record Response(NodeAddress node, @Nullable OwnerState state) {}

    private static QuorumHealth health(List<NodeAddress> known, Response... responses) {
        Map<NodeAddress, @Nullable OwnerState> states = new LinkedHashMap<>();
        Map<NodeAddress, LynseError> failures = new LinkedHashMap<>();
        for (Response each : responses) {
            states.put(each.node(), each.state());
            if (each.state() == null) {
                failures.put(
                        each.node(),
                        new LynseError.Unavailable(
                                each.node().host() + " cannot be reached", Duration.ZERO));
            }
        }
        return QuorumHealth.of(new OwnerSurvey(states, failures), known, NODES, "one", null);
    }

    private static Response unresponsive(NodeAddress node) {
        return new Response(node, null);
    }

    private static Response wiped(NodeAddress node) {
        return new Response(
                node,
                new OwnerState(
                        new NodeId("new-" + node.host()),
                        null,
                        null,
                        RaftRole.NONE,
                        List.of(),
                        null,
                        0,
                        0,
                        1,
                        false,
                        null,
                        ""));
    }

    private static Response owner(NodeAddress node, @Nullable String leader, long applied) {
        return owner(node, leader, applied, "a", "b", "c");
    }

    private static Response owner(
            NodeAddress node, @Nullable String leader, long applied, String... owners) {
        var all =
                List.of(owners).stream()
                        .map(id -> new OwnerState.Owner(new NodeId(id), id + ":10001"))
                        .toList();
        return new Response(
                node,
                new OwnerState(
                        new NodeId(node.host()),
                        GROUP,
                        "one",
                        RaftRole.FOLLOWER,
                        all,
                        leader == null ? null : new NodeId(leader),
                        applied,
                        applied,
                        1,
                        false,
                        null,
                        ""));
    }
}
