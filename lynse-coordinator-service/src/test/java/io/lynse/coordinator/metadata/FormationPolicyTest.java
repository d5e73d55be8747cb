package io.lynse.coordinator.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.control.OwnerState;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.RaftRole;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

class FormationPolicyTest {

    private static final NodeAddress A = NodeAddress.parse("http://a:1");
    private static final NodeAddress B = NodeAddress.parse("http://b:1");
    private static final NodeAddress C = NodeAddress.parse("http://c:1");
    private static final NodeAddress D = NodeAddress.parse("http://d:1");
    private static final List<NodeAddress> WANTED = List.of(A, B, C);
    private static final List<OwnerState.Owner> OWNERS =
            WANTED.stream()
                    .map(node -> new OwnerState.Owner(new NodeId(node.host()), node.grpcAddress()))
                    .toList();
    private static final UUID GROUP = new UUID(1, 1);

    @Test
    void formsAGroupIfAllNodesRespondAndNoneStoresMetadata() {
        var formed = decide(null, idle(A), idle(B), idle(C), idle(D));
        assertThat(formed)
                .isInstanceOfSatisfying(
                        FormationDecision.Form.class,
                        form -> assertThat(form.owners()).isEqualTo(WANTED));
        var byAnother =
                FormationPolicy.decide(
                        List.of(C, A, B), byNode(idle(D), idle(C), idle(B), idle(A)), null);
        assertThat(((FormationDecision.Form) byAnother).group())
                .as("every coordinator derives the same group id")
                .isEqualTo(((FormationDecision.Form) formed).group());
    }

    @Test
    void groupIdDependsOnTheNodeIds() {
        var formed = (FormationDecision.Form) decide(null, idle(A), idle(B), idle(C));
        var wiped =
                (FormationDecision.Form)
                        decide(
                                null,
                                idle(A),
                                idle(B),
                                new Response(C, state("another", null, null, List.of())));
        assertThat(wiped.group()).isNotEqualTo(formed.group());
    }

    @Test
    void waitsForTheLastNodeBeforeItFormsAnything() {
        assertThat(decide(null, idle(A), idle(B), idle(C), new Response(D, null)))
                .isEqualTo(new FormationDecision.Wait(List.of(D)));
    }

    @Test
    void followsExistingOwnersEvenIfOtherNodesDoNotRespond() {
        assertThat(
                        decide(
                                null,
                                owner(A, "one"),
                                new Response(B, null),
                                idle(C),
                                new Response(D, null)))
                .as("includes B, which A lists as an owner")
                .isEqualTo(new FormationDecision.Follow("one", List.of(A, B)));
        assertThat(decide("one", idle(A), owner(D, "one"), idle(C)))
                .as("the actual owners differ from the configured ones")
                .isEqualTo(new FormationDecision.Follow("one", List.of(D)));
    }

    @Test
    void completesAPartlyFormedGroup() {
        assertThat(decide(null, owner(A, null), owner(B, null), idle(C)))
                .isEqualTo(new FormationDecision.Seed(GROUP, OWNERS, WANTED, List.of(C)));
        assertThat(decide(null, owner(A, null), owner(B, null), new Response(C, null)))
                .isEqualTo(new FormationDecision.Seed(GROUP, OWNERS, List.of(A, B), List.of()));
    }

    /**
     * With a smaller membership, the responding owners could form one quorum and the others a
     * second.
     */
    @Test
    void unresponsiveOwnerStaysInTheMembership() {
        assertThat(decide(null, owner(A, null), idle(B), new Response(C, null)))
                .isEqualTo(new FormationDecision.Seed(GROUP, OWNERS, List.of(A, B), List.of(B)));
    }

    @Test
    void waitsUntilAnOwnerReportsTheMembership() {
        var starting = new Response(A, state("a", GROUP, null, List.of()));
        assertThat(decide(null, starting, idle(B), new Response(C, null)))
                .isEqualTo(new FormationDecision.Wait(List.of(A, C)));
        assertThat(decide(null, starting, owner(B, null), idle(C)))
                .as("another owner reports the membership")
                .isEqualTo(new FormationDecision.Seed(GROUP, OWNERS, WANTED, List.of(A, C)));
    }

    @Test
    void neverChoosesBetweenTwoClusters() {
        assertThat(decide(null, owner(A, "one"), owner(B, "two"), idle(C)))
                .isInstanceOfSatisfying(
                        FormationDecision.Fail.class,
                        failure ->
                                assertThat(failure.reason())
                                        .contains("one on [http://a:1]", "two on [http://b:1]"));
        assertThat(decide("one", owner(A, "two"), idle(B), idle(C)))
                .isInstanceOfSatisfying(
                        FormationDecision.Fail.class,
                        failure ->
                                assertThat(failure.reason())
                                        .contains(
                                                "belongs to cluster one",
                                                "two on [http://a:1]",
                                                "--cluster-config"));
        assertThat(decide("one", owner(A, "two"), owner(B, "one"), idle(C)))
                .as("the cached cluster is among them")
                .isEqualTo(new FormationDecision.Follow("one", List.of(B)));
    }

    @Test
    void neverRecreatesAKnownCluster() {
        assertThat(decide("one", idle(A), idle(B), idle(C)))
                .isInstanceOfSatisfying(
                        FormationDecision.Fail.class,
                        failure ->
                                assertThat(failure.reason()).contains("data was lost", "Restore"));
        assertThat(decide("one", idle(A), new Response(B, null), idle(C)))
                .isEqualTo(new FormationDecision.Wait(List.of(B)));
    }

    /**
     * Otherwise its leftover metadata would keep coordinators waiting for owners that have lost
     * their data.
     */
    @Test
    void ignoresRemovedOwnerOnceItsSuccessorsRespond() {
        var removed =
                new Response(
                        B,
                        state(
                                "b",
                                GROUP,
                                "one",
                                List.of(new OwnerState.Owner(new NodeId("a"), A.grpcAddress()))));
        assertThat(
                        decide(
                                "one",
                                new Response(A, state("wiped", null, null, List.of())),
                                removed,
                                idle(C)))
                .isInstanceOfSatisfying(
                        FormationDecision.Fail.class,
                        failure ->
                                assertThat(failure.reason())
                                        .contains(
                                                "data was lost", "metadata recover --from-cache"));
        assertThat(
                        decide(
                                null,
                                new Response(A, state("wiped", null, null, List.of())),
                                removed,
                                idle(C)))
                .isInstanceOfSatisfying(
                        FormationDecision.Fail.class,
                        failure ->
                                assertThat(failure.reason())
                                        .contains("cluster one", "metadata recover --from-cache"));
        assertThat(decide("one", new Response(A, null), removed, idle(C)))
                .as("A may still have the metadata")
                .isEqualTo(new FormationDecision.Follow("one", List.of(B, A)));
        assertThat(decide("one", owner(A, "one"), removed, idle(C)))
                .isEqualTo(new FormationDecision.Follow("one", List.of(A)));
    }

    /**
     * The owners were reduced from three to A alone while C was down and B was up. Then A lost its
     * disk.
     */
    @Test
    void ignoresOwnerRemovedWhileDownIfAnotherReportsTheChange() {
        var wiped = new Response(A, state("wiped", null, null, List.of()));
        var removed =
                new Response(
                        B,
                        applied(
                                9,
                                state(
                                        "b",
                                        GROUP,
                                        "one",
                                        List.of(
                                                new OwnerState.Owner(
                                                        new NodeId("a"), A.grpcAddress())))));
        var unaware = new Response(C, applied(7, state("c", GROUP, "one", OWNERS)));
        assertThat(decide("one", wiped, removed, unaware))
                .isInstanceOfSatisfying(
                        FormationDecision.Fail.class,
                        failure ->
                                assertThat(failure.reason())
                                        .contains(
                                                "data was lost", "metadata recover --from-cache"));
        assertThat(
                        decide(
                                null,
                                new Response(
                                        A,
                                        applied(
                                                9,
                                                state(
                                                        "a",
                                                        GROUP,
                                                        "one",
                                                        List.of(
                                                                new OwnerState.Owner(
                                                                        new NodeId("a"),
                                                                        A.grpcAddress()))))),
                                removed,
                                unaware))
                .isEqualTo(new FormationDecision.Follow("one", List.of(A)));
        assertThat(decide("one", wiped, unaware))
                .as("no node reports the change")
                .isEqualTo(new FormationDecision.Follow("one", List.of(C)));
    }

    private static OwnerState applied(long position, OwnerState state) {
        return new OwnerState(
                state.node(),
                state.group(),
                state.clusterId(),
                state.role(),
                state.owners(),
                state.leader(),
                position,
                position,
                state.term(),
                state.closed(),
                state.memberOf(),
                "");
    }

    @Test
    void waitsForRestartedOwnersToLoad() {
        assertThat(decide("one", owner(A, null), owner(B, null), idle(C)))
                .isEqualTo(new FormationDecision.Wait(List.of(A, B)));
    }

    @Test
    void neverFormsAClusterAmongMembersOfAnother() {
        assertThat(decide(null, idle(A), idle(B), idle(C), member(D, "one")))
                .isInstanceOfSatisfying(
                        FormationDecision.Fail.class,
                        failure ->
                                assertThat(failure.reason())
                                        .contains(
                                                "cluster one",
                                                "[http://d:1]",
                                                "metadata recover --from-cache",
                                                "metadata_owners"));
        assertThat(decide(null, idle(A), member(B, "two"), idle(C), member(D, "one")))
                .isInstanceOfSatisfying(
                        FormationDecision.Fail.class,
                        failure ->
                                assertThat(failure.reason())
                                        .contains(
                                                "one on [http://d:1]",
                                                "two on [http://b:1]",
                                                "--cluster-config"));
        assertThat(decide(null, idle(A), new Response(B, null), idle(C), member(D, "one")))
                .as("B may store the metadata")
                .isEqualTo(new FormationDecision.Wait(List.of(B)));
        assertThat(decide(null, idle(A), owner(B, "one"), idle(C), member(D, "one")))
                .as("B stores the metadata")
                .isEqualTo(new FormationDecision.Follow("one", List.of(B)));
    }

    @Test
    void waitsForRestartedOwnersIfClusterMembersExist() {
        assertThat(decide(null, owner(A, null), owner(B, null), idle(C), member(D, "one")))
                .isEqualTo(new FormationDecision.Wait(List.of(A, B)));
    }

    private record Response(NodeAddress node, @Nullable OwnerState state) {}

    private static FormationDecision decide(@Nullable String clusterId, Response... responses) {
        return FormationPolicy.decide(WANTED, byNode(responses), clusterId);
    }

    private static Map<NodeAddress, @Nullable OwnerState> byNode(Response... responses) {
        var all = new LinkedHashMap<NodeAddress, @Nullable OwnerState>();
        for (Response response : responses) all.put(response.node(), response.state());
        return all;
    }

    private static Response idle(NodeAddress node) {
        return new Response(node, state(node.host(), null, null, List.of()));
    }

    private static Response member(NodeAddress node, String clusterId) {
        return new Response(
                node,
                new OwnerState(
                        new NodeId(node.host()),
                        null,
                        null,
                        RaftRole.NONE,
                        List.of(),
                        null,
                        0,
                        0,
                        0,
                        false,
                        clusterId,
                        ""));
    }

    private static Response owner(NodeAddress node, @Nullable String clusterId) {
        return new Response(node, state(node.host(), GROUP, clusterId, OWNERS));
    }

    private static OwnerState state(
            String id,
            @Nullable UUID group,
            @Nullable String clusterId,
            List<OwnerState.Owner> owners) {
        return new OwnerState(
                new NodeId(id),
                group,
                clusterId,
                group == null ? RaftRole.NONE : RaftRole.FOLLOWER,
                owners,
                null,
                0,
                0,
                1,
                false,
                null,
                "");
    }
}
