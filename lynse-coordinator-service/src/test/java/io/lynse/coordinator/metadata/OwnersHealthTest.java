package io.lynse.coordinator.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.OwnerState;
import io.lynse.coordinator.status.ProblemCode;
import io.lynse.model.NodeId;
import io.lynse.model.RaftRole;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class OwnersHealthTest {

    private static final NodeAddress A = NodeAddress.parse("http://a:1");
    private static final NodeAddress B = NodeAddress.parse("http://b:1");
    private static final NodeAddress C = NodeAddress.parse("http://c:1");
    private static final NodeAddress D = NodeAddress.parse("http://d:1");
    private static final List<NodeAddress> NODES = List.of(A, B, C, D);
    private static final UUID GROUP = new UUID(1, 1);

    @Test
    void allAreWell() {
        OwnersHealth health = health(List.of(A, B, C), owner(A, "b", 7), owner(B, "b", 7), owner(C, "b", 6));
        assertThat(health.addresses()).containsExactly(A, B, C);
        assertThat(health.healthy()).isEqualTo(3);
        assertThat(health.quorum()).isEqualTo(2);
        assertThat(health.decides()).isTrue();
        assertThat(health.troubles()).isEmpty();
    }

    /** A different order must not cause a warning that the owners changed. */
    @Test
    void ownersInAnotherOrderAreTheSame() {
        OwnersHealth health = health(List.of(A, B, C), owner(A, "b", 7), owner(B, "b", 7), owner(C, "b", 7));
        assertThat(health.hasOwnersOf(new OwnersHealth(health.owners().reversed(), null))).isTrue();
        assertThat(health.hasOwnersOf(new OwnersHealth(health.owners().subList(0, 2), null))).isFalse();
    }

    @Test
    void oneMayBeMissing() {
        OwnersHealth health = health(List.of(A, B, C), owner(A, "a", 7), owner(B, "a", 7), silent(C));
        assertThat(health.healthy()).isEqualTo(2);
        assertThat(health.decides()).isTrue();
        assertThat(health.owners().getLast().error()).contains("cannot be reached");
        assertThat(health.troubles()).isEmpty();
    }

    @Test
    void whoDidNotAnswerIsAskedLast() {
        List<OwnersHealth.Owner> owners = health(List.of(A, B, C), silent(A), owner(B, "b", 7), owner(C, "b", 7)).owners();
        assertThat(new OwnersHealth(owners, null).inOrder()).containsExactly(B, C, A);
        assertThat(new OwnersHealth(owners, C).inOrder()).containsExactly(C, B, A);
        assertThat(new OwnersHealth(owners, A).inOrder()).as("even though it was being followed").containsExactly(B, C, A);
    }

    @Test
    void withoutAMajorityTheLastOneHearsNoLeader() {
        OwnersHealth health = health(List.of(A, B, C), owner(A, null, 7), silent(B), silent(C));
        assertThat(health.decides()).isFalse();
        assertThat(health.troubles()).anyMatch(problem -> problem.code() == ProblemCode.METADATA_NO_QUORUM && problem.message().contains("2 of 3"));
        assertThat(health.undecided()).contains("http://a:1: the node has no Raft leader", "http://b:1: b cannot be reached", "http://c:1", "continue", "2 of 3", "start the missing owners");
    }

    /** The message must not advise starting nodes that are already running. */
    @Test
    void whereAMajorityIsWipedTheWayOutIsNamed() {
        OwnersHealth one = health(List.of(A, B, C), owner(A, null, 7), wiped(B), silent(C));
        assertThat(one.undecided()).contains("start the missing owners").doesNotContain(MetadataRecovery.COMMAND);
        OwnersHealth two = health(List.of(A, B, C), owner(A, null, 7), wiped(B), wiped(C));
        assertThat(two.undecided()).contains("continue", "restore a lost data directory", MetadataRecovery.COMMAND).doesNotContain("start the missing");
        assertThat(health(List.of(A), wiped(A)).undecided()).as("the only owner").contains(MetadataRecovery.COMMAND);
    }

    /** Both data directories still exist, at each other's address. */
    @Test
    void exchangedDisksAreNotLost() {
        OwnerState b = Objects.requireNonNull(owner(B, null, 7).state());
        OwnerState c = Objects.requireNonNull(owner(C, null, 7).state());
        assertThat(health(List.of(A, B, C), owner(A, null, 7), new Heard(B, c), new Heard(C, b)).undecided()).doesNotContain(MetadataRecovery.COMMAND);
    }

    @Test
    void whoTheyAreIsHeardFromTheNewest() {
        OwnersHealth health = health(List.of(A, B, C), owner(A, "a", 9, "a", "b", "d"), owner(B, "a", 9, "a", "b", "d"), owner(C, "a", 5, "a", "b", "c"));
        assertThat(health.addresses()).as("C was replaced by D").containsExactly(A, B, D);
    }

    @Test
    void whoWasNeverHeardStaysKnown() {
        OwnersHealth health = health(List.of(A, B, C), silent(A), silent(B), silent(C));
        assertThat(health.addresses()).containsExactly(A, B, C);
        assertThat(health.decides()).isFalse();
    }

    @Test
    void anOwnerAtAnAddressThatNobodyConfiguredIsFoundByItsPort() {
        OwnersHealth health = health(List.of(A), owner(A, "a", 9, "a", "elsewhere"));
        assertThat(health.addresses()).containsExactly(A, NodeAddress.parse("http://elsewhere:1"));
    }

    @Test
    void anotherDiskDoesNotCount() {
        OwnersHealth health = health(List.of(A, B, C), owner(A, "a", 7), owner(B, "a", 7), wiped(C));
        assertThat(health.owners().getLast().error()).contains("a different data directory");
        assertThat(health.healthy()).isEqualTo(2);
    }

    @Test
    void aSingleOwnerIsNamed() {
        OwnersHealth health = health(List.of(A), owner(A, "a", 7, "a"));
        assertThat(health.replicated()).isFalse();
        assertThat(health.decides()).isTrue();
        assertThat(health.troubles()).singleElement().matches(problem -> problem.code() == ProblemCode.METADATA_NOT_REPLICATED && problem.message().contains("http://a:1"));
    }

    private record Heard(NodeAddress node, @Nullable OwnerState state) {}

    private static OwnersHealth health(List<NodeAddress> known, Heard... heard) {
        Map<NodeAddress, @Nullable OwnerState> answers = new LinkedHashMap<>();
        Map<NodeAddress, String> silence = new LinkedHashMap<>();
        for (Heard each : heard) {
            answers.put(each.node(), each.state());
            if (each.state() == null) silence.put(each.node(), each.node().host() + " cannot be reached");
        }
        return OwnersHealth.of(new Survey(answers, silence), known, NODES, "one", null);
    }

    private static Heard silent(NodeAddress node) {
        return new Heard(node, null);
    }

    private static Heard wiped(NodeAddress node) {
        return new Heard(node, new OwnerState(new NodeId("new-" + node.host()), null, null, RaftRole.NONE, List.of(), null, 0, 0, 1, false, null));
    }

    private static Heard owner(NodeAddress node, @Nullable String leader, long applied) {
        return owner(node, leader, applied, "a", "b", "c");
    }

    private static Heard owner(NodeAddress node, @Nullable String leader, long applied, String... owners) {
        var all = List.of(owners).stream().map(id -> new OwnerState.Owner(new NodeId(id), id + ":10001")).toList();
        return new Heard(node, new OwnerState(
                new NodeId(node.host()), GROUP, "one", RaftRole.FOLLOWER, all, leader == null ? null : new NodeId(leader), applied, applied, 1, false, null));
    }
}
