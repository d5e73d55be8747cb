package io.lynse.shard.grpc.control;

import static io.lynse.shard.grpc.control.OwnerCluster.eventually;
import static io.lynse.shard.grpc.control.OwnerCluster.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.StatusRuntimeException;
import io.lynse.error.GrpcErrors;
import io.lynse.error.LynseError;
import io.lynse.metadata.Command;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.LeaseImage;
import io.lynse.wire.v1.Owner;
import io.lynse.wire.v1.OwnerReport;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

class OwnerChangeIT {

    @TempDir Path directory;
    private OwnerCluster cluster;

    @BeforeEach
    void setUp() {
        cluster = new OwnerCluster(directory);
    }

    @AfterEach
    void tearDown() {
        cluster.close();
    }

    @Test
    void anOwnerWhoseDiskWasLostIsReplacedByAnotherAtItsAddress() throws Exception {
        var nodes = cluster.form("a", "b", "c");
        var lost =
                nodes.stream()
                        .filter(node -> !node.id.equals(leader(nodes).id))
                        .findFirst()
                        .orElseThrow();
        var rest = nodes.stream().filter(node -> node != lost).toList();
        lost.stop();
        // Exceed the retained log, so that the new owner needs a Raft snapshot.
        for (int i = 0; i < 200; i++) rest.getFirst().propose(new Command.CreateDatabase("db" + i));
        var replacement = cluster.add("c2", lost.port);
        replacement.join(List.of());
        var report = rest.getFirst().change(rest.getFirst(), rest.getLast(), replacement);
        assertThat(report.getOwnersList().stream().map(Owner::getNodeId))
                .contains("c2")
                .doesNotContain(lost.id)
                .hasSize(3);
        rest.getFirst().stop();
        assertThat(
                        eventually(() ->
                                        replacement.propose(
                                                new Command.CreateDatabase("with the newcomer")))
                                .hasAccepted())
                .isTrue();
        assertThat(replacement.read().databases()).hasSize(201);
    }

    @Test
    void oneOwnerBecomesThreeAndOneAgain() throws Exception {
        var a = cluster.form("a").getFirst();
        a.propose(new Command.CreateDatabase("db"));
        var b = cluster.add("b");
        var c = cluster.add("c");
        b.join(List.of());
        c.join(List.of());
        assertThat(a.change(a, b, c).getOwnersList()).hasSize(3);
        assertThat(c.read().databases()).containsExactly("db");
        assertThat(eventually(() -> c.change(b)).getOwnersList())
                .extracting(Owner::getNodeId)
                .containsExactly("b");
        a.stop();
        c.stop();
        assertThat(eventually(() -> b.propose(new Command.CreateDatabase("alone"))).hasAccepted())
                .isTrue();
    }

    /** Ratis shuts down on a removed owner when it has had no leader for a while. */
    @Test
    void removedOwnersStayHealthyAndRejoinWithoutRestart() throws Exception {
        var nodes = cluster.form("a", "b", "c");
        var leader = leader(nodes);
        var others = nodes.stream().filter(node -> node != leader).toList();
        var remaining = others.getFirst();
        leader.propose(new Command.CreateDatabase("db"));
        assertThat(eventually(() -> remaining.change(remaining)).getOwnersList())
                .extracting(Owner::getNodeId)
                .containsExactly(remaining.id);
        for (var removed : List.of(leader, others.getLast())) {
            eventually(() -> removed.report().getClosed() ? true : null);
            // An owner that missed the change must ask the others.
            eventually(() -> removed.hasStopped() ? null : true);
        }
        remaining.propose(new Command.CreateDatabase("without them"));
        leader.join(List.of());
        others.getLast().join(List.of());
        assertThat(remaining.change(leader, remaining, others.getLast()).getOwnersList())
                .hasSize(3);
        remaining.stop();
        assertThat(
                        eventually(() -> leader.propose(new Command.CreateDatabase("with them")))
                                .hasAccepted())
                .isTrue();
        for (var rejoined : List.of(leader, others.getLast())) {
            assertThat(eventually(rejoined::read).databases())
                    .containsExactlyInAnyOrder("db", "without them", "with them");
            assertThat(rejoined.report().getClosed()).isFalse();
        }
    }

    @Test
    void ownerRemovedWhileDownStaysHealthyAndRejoins() throws Exception {
        var nodes = cluster.form("a", "b", "c");
        var leader = leader(nodes);
        var others = nodes.stream().filter(node -> node != leader).toList();
        var offline = others.getLast();
        eventually(offline::readLocal);
        offline.stop();
        assertThat(eventually(() -> leader.change(leader, others.getFirst())).getOwnersList())
                .hasSize(2);
        offline.start();
        eventually(() -> offline.report().getClosed() ? true : null);
        assertThat(offline.report().getOwnersList()).as("its stale list of owners").hasSize(3);
        eventually(() -> offline.hasStopped() ? null : true);
        offline.join(List.of());
        assertThat(
                        eventually(() -> leader(nodes).change(leader, others.getFirst(), offline))
                                .getOwnersList())
                .hasSize(3);
        eventually(() -> leader.propose(new Command.CreateDatabase("with it")));
        eventually(() ->
                offline.readLocal() != null && offline.readLocal().databases().contains("with it")
                        ? true
                        : null);
    }

    @Test
    void ownerThatMissedItsRemovalRejoinsBeforeAnyHealthCheck() throws Exception {
        var nodes = cluster.form("a", "b", "c");
        var leader = leader(nodes);
        var others = nodes.stream().filter(node -> node != leader).toList();
        var offline = others.getLast();
        eventually(offline::readLocal);
        offline.stop();
        eventually(() -> leader.change(leader, others.getFirst()));
        offline.start();
        eventually(() -> offline.report().getClosed() ? true : null);

        // A join is repeated, because a stalled owner may not confirm the removal in time.
        eventually(() -> offline.join(List.of()).getClosed() ? null : true);

        assertThat(leader.change(leader, others.getFirst(), offline).getOwnersList()).hasSize(3);
    }

    /**
     * Ratis rejects a reconfiguration while another is in progress, including a new leader's first
     * configuration entry.
     */
    @Test
    void concurrentChangesAreSerialized() throws Exception {
        var a = cluster.form("a").getFirst();
        var b = cluster.add("b");
        var c = cluster.add("c");
        b.join(List.of());
        c.join(List.of());
        try (var callers = Executors.newVirtualThreadPerTaskExecutor()) {
            Callable<OwnerReport> change = () -> a.changeOnce(a, b, c);
            var results = callers.invokeAll(Collections.nCopies(8, change));
            for (var result : results) assertThat(result.get().getOwnersList()).hasSize(3);
        }
    }

    /** Ratis abandons a new peer after twice the maximum election timeout, which is 1.2 s here. */
    @Test
    @Tag("long")
    @Tag("timing")
    void brieflyUnresponsiveNewOwnerIsStillAdded() throws Exception {
        var a = cluster.form("a").getFirst();
        var b = cluster.add("b");
        b.join(List.of());
        b.stop();
        try (var caller = Executors.newVirtualThreadPerTaskExecutor()) {
            var change = caller.submit(() -> a.changeOnce(a, b));
            // Keep this short: the change times out after ten seconds, and the JVM may pause for
            // part of that time.
            Awaitility.await()
                    .during(Duration.ofSeconds(2))
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> change.state() == Future.State.RUNNING);
            b.start();
            assertThat(change.get().getOwnersList()).hasSize(2);
        }
    }

    @Test
    void leaderCanBeRemoved() throws Exception {
        var nodes = cluster.form("a", "b", "c");
        var leader = leader(nodes);
        var remaining = nodes.stream().filter(node -> node != leader).findFirst().orElseThrow();
        eventually(() -> remaining.change(remaining));
        assertThat(
                        eventually(() -> remaining.propose(new Command.CreateDatabase("alone")))
                                .hasAccepted())
                .isTrue();
        assertThat(remaining.report().getOwnersList())
                .extracting(Owner::getNodeId)
                .containsExactly(remaining.id);
    }

    @Test
    void wipedNodeAtOwnerAddressDoesNotCountTowardQuorum() throws Exception {
        var nodes = cluster.form("a", "b", "c");
        var leader = leader(nodes);
        var others = nodes.stream().filter(node -> node != leader).toList();
        leader.propose(new Command.CreateDatabase("db"));
        others.getFirst().stop();
        cluster.add("wiped", others.getFirst().port).join(List.of());
        others.getLast().stop();
        // Two nodes are running, but one of them is not an owner, so there is no quorum.
        assertThatThrownBy(() -> leader.proposeOnce(new Command.CreateDatabase("alone")))
                .isInstanceOf(StatusRuntimeException.class);
        others.getLast().start();
        eventually(() -> others.getLast().propose(new Command.CreateDatabase("two again")));
    }

    @Test
    void rejectsChangeWithOutdatedExpectedOwners() throws Exception {
        var nodes = cluster.form("a");
        var a = nodes.getFirst();
        var b = cluster.add("b");
        b.join(List.of());
        assertThatThrownBy(() -> a.changeFrom(List.of(b), a, b))
                .satisfies(failure ->
                        assertThat(GrpcErrors.fromGrpc(failure))
                                .hasValueSatisfying(error ->
                                        assertThat(error).isInstanceOf(LynseError.Conflict.class)));
        assertThat(a.changeFrom(List.of(a), a, b).getOwnersList()).hasSize(2);
    }

    @Test
    void rejectsChangeUnderSupersededLease() throws Exception {
        var nodes = cluster.form("a", "b", "c");
        var leader = leader(nodes);
        var other = nodes.stream().filter(node -> node != leader).findFirst().orElseThrow();
        var first = LeaseEpoch.NONE.next();
        leader.propose(
                new Command.AcquireLease(new LeaseImage.Holder("one", "1"), LeaseEpoch.NONE, 0));
        leader.propose(new Command.AcquireLease(new LeaseImage.Holder("two", "1"), first, 0));
        // Also through an owner that is not the leader.
        for (var target : List.of(leader, other)) {
            assertThatThrownBy(() -> target.changeUnder(first, nodes, leader, other))
                    .satisfies(failure ->
                            assertThat(GrpcErrors.fromGrpc(failure))
                                    .hasValueSatisfying(error ->
                                            assertThat(error)
                                                    .isInstanceOf(LynseError.Conflict.class)));
        }
        assertThat(leader.report().getOwnersList()).hasSize(3);
        assertThat(other.changeUnder(first.next(), nodes, leader, other).getOwnersList())
                .hasSize(2);
    }
}
