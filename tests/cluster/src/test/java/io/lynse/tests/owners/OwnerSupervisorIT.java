package io.lynse.tests.owners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lynse.coordinator.config.ClusterConfig;
import io.lynse.coordinator.config.ConfigException;
import io.lynse.coordinator.metadata.MetadataRecovery;
import io.lynse.coordinator.metadata.OwnerDiscovery;
import io.lynse.coordinator.metadata.OwnerSupervisor;
import io.lynse.coordinator.metadata.OwnersStatus;
import io.lynse.coordinator.metadata.RaftMetadataAuthority;
import io.lynse.coordinator.metadata.StateFile;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.status.ProblemCode;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Durability;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.LeaseImage;
import io.lynse.model.request.Deadline;
import io.lynse.tests.inprocess.ShardNodes;
import io.lynse.tls.Tls;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Tests how a coordinator maintains the set of metadata owners on real shard nodes. */
class OwnerSupervisorIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final NodeAddress UNKNOWN_NODE = NodeAddress.parse("http://127.0.0.1:1");

    @TempDir Path directory;
    private final ShardClients clients = ShardClients.overNetwork(null, Tls.NONE);
    private final List<AutoCloseable> closeables = new ArrayList<>();

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : closeables.reversed()) each.close();
        clients.close();
    }

    @Test
    void wipedOwnerRejoinsUnderItsNewId() throws Exception {
        ShardNodes nodes = nodes(3);
        RaftMetadataAuthority metadata = metadata(nodes, nodes.addresses());
        OwnerSupervisor controller =
                controller(metadata, nodes, () -> Optional.of(LeaseEpoch.NONE));
        await().atMost(TIMEOUT)
                .until(() ->
                        controller.status().owners().size() == 3
                                && !controller.status().isDegraded());
        var lost =
                controller.status().owners().stream()
                        .filter(owner -> nodes.addresses().getFirst().uri().equals(owner.uri()))
                        .findFirst()
                        .orElseThrow()
                        .node();
        nodes.stop(0);
        nodes.wipe(0);
        await().atMost(TIMEOUT).until(() -> controller.status().isDegraded());
        nodes.start(0);
        await().atMost(TIMEOUT).until(() -> !controller.status().isDegraded());
        assertThat(controller.status().owners())
                .hasSize(3)
                .extracting(OwnersStatus.OwnerInfo::node)
                .doesNotContain(lost);
        nodes.stop(1);
        assertThat(createDatabase(metadata, "with the new one")).contains("with the new one");
    }

    @Test
    void oneOwnerBecomesThreeAndOneAgainWhileTheClusterRuns() throws Exception {
        ShardNodes nodes = nodes(3);
        List<NodeAddress> all = nodes.addresses();
        RaftMetadataAuthority metadata = metadata(nodes, all.subList(0, 1));
        createDatabase(metadata, "db");
        OwnerSupervisor controller =
                controller(metadata, nodes, () -> Optional.of(LeaseEpoch.NONE));
        assertThat(uris(changeOwners(controller, all)))
                .containsExactlyInAnyOrderElementsOf(all.stream().map(NodeAddress::uri).toList());
        nodes.stop(0);
        assertThat(createDatabase(metadata, "without the first"))
                .contains("db", "without the first");
        nodes.start(0);
        await().atMost(TIMEOUT).until(() -> !controller.status().isDegraded());
        assertThat(uris(changeOwners(controller, all.subList(1, 2))))
                .containsExactly(all.get(1).uri());
        for (NodeAddress left : List.of(all.get(0), all.get(2))) {
            await().atMost(TIMEOUT)
                    .until(() ->
                            clients.at(left.uri())
                                    .owner()
                                    .describe(Deadline.after(TIMEOUT))
                                    .closed());
        }
        assertThat(uris(changeOwners(controller, all))).as("and three again").hasSize(3);
        await().atMost(TIMEOUT).until(() -> !controller.status().isDegraded());
        assertThat(uris(changeOwners(controller, all.subList(1, 2))))
                .containsExactly(all.get(1).uri());
        nodes.stop(0);
        nodes.stop(2);
        assertThat(createDatabase(metadata, "alone")).hasSize(3);
    }

    /** Former owners keep their outdated metadata, and the configured owner is one of them. */
    @Test
    void recoversLostSoleOwnerDespiteFormerOwners() throws Exception {
        ShardNodes nodes = nodes(3);
        List<NodeAddress> all = nodes.addresses();
        RaftMetadataAuthority metadata = metadata(nodes, all.subList(0, 1));
        metadata.propose(new Command.CreateDatabase("kept"), Deadline.after(TIMEOUT));
        OwnerSupervisor controller =
                controller(metadata, nodes, () -> Optional.of(LeaseEpoch.NONE));
        changeOwners(controller, all);
        await().atMost(TIMEOUT).until(() -> !controller.status().isDegraded());
        changeOwners(controller, all.subList(1, 2));
        ClusterImage cached = metadata.image();
        for (AutoCloseable running : List.of(controller, metadata)) {
            closeables.remove(running);
            running.close();
        }
        nodes.stop(1);
        nodes.wipe(1);
        nodes.start(1);
        assertThatThrownBy(() -> metadata(nodes, all.subList(0, 1)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("metadata recover --from-cache");
        new MetadataRecovery(
                        config(nodes),
                        all.subList(0, 1),
                        new byte[16],
                        node -> clients.at(node.uri()))
                .recover(cached, Deadline.after(TIMEOUT));
        RaftMetadataAuthority after = metadata(nodes, all.subList(0, 1));
        assertThat(
                        after.propose(new Command.CreateDatabase("new"), Deadline.after(TIMEOUT))
                                .image()
                                .databases())
                .contains("kept", "new");
    }

    @Test
    void invalidOwnerListChangesNothing() throws Exception {
        ShardNodes nodes = nodes(3);
        List<NodeAddress> all = nodes.addresses();
        OwnerSupervisor controller =
                controller(
                        metadata(nodes, all.subList(0, 1)),
                        nodes,
                        () -> Optional.of(LeaseEpoch.NONE));
        assertInvalid(
                () -> controller.change(all.subList(0, 2), Deadline.after(TIMEOUT)),
                "two metadata owners");
        assertInvalid(() -> controller.change(List.of(), Deadline.after(TIMEOUT)), "at least one");
        assertInvalid(
                () ->
                        controller.change(
                                List.of(all.get(0), all.get(0), all.get(1)),
                                Deadline.after(TIMEOUT)),
                "listed twice");
        assertInvalid(
                () -> controller.change(List.of(UNKNOWN_NODE), Deadline.after(TIMEOUT)),
                UNKNOWN_NODE.uri() + " is not a node of this cluster");
        nodes.stop(2);
        assertInvalid(
                () -> controller.change(all, Deadline.after(TIMEOUT)),
                all.get(2).uri() + " does not respond");
        await().atMost(TIMEOUT).until(() -> controller.status().owners().size() == 1);
        assertThat(uris(controller.status())).containsExactly(all.getFirst().uri());
        OwnerSupervisor standby =
                controller(metadata(nodes, all.subList(0, 1), "standby"), nodes, Optional::empty);
        assertThatThrownBy(() -> standby.change(all.subList(0, 1), Deadline.after(TIMEOUT)))
                .isInstanceOf(LynseException.class)
                .hasMessageContaining("no active coordinator leader");
    }

    @Test
    void wipedSoleOwnerIsReportedAndNotReplaced() throws Exception {
        ShardNodes nodes = nodes(2);
        OwnerSupervisor controller =
                controller(
                        metadata(nodes, nodes.addresses().subList(0, 1)),
                        nodes,
                        () -> Optional.of(LeaseEpoch.NONE));
        await().atMost(TIMEOUT).until(() -> controller.status().owners().size() == 1);
        nodes.stop(0);
        nodes.wipe(0);
        nodes.start(0);
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(controller.status().problems())
                                .anyMatch(problem ->
                                        problem.code() == ProblemCode.OWNER_DATA_LOST
                                                && problem.message()
                                                        .contains(
                                                                "metadata recover"
                                                                        + " --from-cache")));
        assertThat(
                        clients.at(nodes.addresses().getFirst().uri())
                                .owner()
                                .describe(Deadline.after(TIMEOUT))
                                .group())
                .isNull();
    }

    @Test
    void coordinatorThatLostItsLeaseCannotChangeOwners() throws Exception {
        ShardNodes nodes = nodes(3);
        List<NodeAddress> all = nodes.addresses();
        RaftMetadataAuthority metadata = metadata(nodes, all.subList(0, 1));
        OwnerSupervisor paused = controller(metadata, nodes, () -> Optional.of(LeaseEpoch.NONE));
        var other = new LeaseImage.Holder("other", "1");
        metadata.propose(
                new Command.AcquireLease(other, LeaseEpoch.NONE, 0), Deadline.after(TIMEOUT));
        assertThatThrownBy(() -> paused.change(all, Deadline.after(TIMEOUT)))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        rejected ->
                                assertThat(rejected.error())
                                        .isInstanceOf(LynseError.Conflict.class));
        assertThat(uris(paused.status())).containsExactly(all.getFirst().uri());
        OwnerSupervisor leader =
                controller(metadata, nodes, () -> Optional.of(LeaseEpoch.NONE.next()));
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> leader.change(all, Deadline.after(TIMEOUT)).owners().size() == 3);
    }

    /**
     * Retries if a node stalls briefly. A retry continues from the steps that have already
     * completed.
     */
    private static OwnersStatus changeOwners(OwnerSupervisor controller, List<NodeAddress> owners) {
        return await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(LynseException.class)
                .until(
                        () -> controller.change(owners, Deadline.after(TIMEOUT)),
                        now -> now.owners().size() == owners.size());
    }

    /** Creates a database, retrying during Raft elections. Checks the first successful response. */
    static Set<String> createDatabase(RaftMetadataAuthority metadata, String database) {
        Set<String> databases =
                await().atMost(TIMEOUT)
                        .ignoreExceptionsInstanceOf(LynseException.class)
                        .until(
                                () ->
                                        metadata.propose(
                                                        new Command.CreateDatabase(database),
                                                        Deadline.after(TIMEOUT))
                                                .image()
                                                .databases(),
                                _ -> true);
        assertThat(databases).contains(database);
        return databases;
    }

    /** Returns the confirmed databases, retrying during Raft elections. */
    static Set<String> confirmedDatabases(RaftMetadataAuthority metadata) {
        return await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(LynseException.class)
                .until(
                        () -> metadata.confirmedImage(Deadline.after(TIMEOUT)).databases(),
                        _ -> true);
    }

    private static List<String> uris(OwnersStatus status) {
        return status.owners().stream().map(OwnersStatus.OwnerInfo::uri).toList();
    }

    private static void assertInvalid(ThrowingCallable work, String text) {
        assertThatThrownBy(work)
                .isInstanceOfSatisfying(
                        LynseException.class,
                        rejected ->
                                assertThat(rejected.error())
                                        .isInstanceOfSatisfying(
                                                LynseError.InvalidArgument.class,
                                                invalid -> {
                                                    assertThat(invalid.field()).isEqualTo("owners");
                                                    assertThat(invalid.reason()).contains(text);
                                                }));
    }

    private ShardNodes nodes(int count) {
        var nodes = ShardNodes.withoutHttp(directory.resolve("nodes"), count);
        closeables.add(nodes);
        return nodes;
    }

    private RaftMetadataAuthority metadata(ShardNodes nodes, List<NodeAddress> owners) {
        return metadata(nodes, owners, "coordinator");
    }

    private RaftMetadataAuthority metadata(
            ShardNodes nodes, List<NodeAddress> owners, String name) {
        var proposer = new byte[16];
        proposer[0] = (byte) closeables.size();
        StateFile cache = StateFile.open(directory.resolve(name + ".json"));
        try {
            RaftMetadataAuthority authority =
                    new OwnerDiscovery(
                                    config(nodes),
                                    owners,
                                    proposer,
                                    node -> clients.at(node.uri()).owner())
                            .connect(cache, Deadline.after(TIMEOUT));
            closeables.add(authority);
            return authority;
        } catch (RuntimeException rejected) {
            cache.close();
            throw rejected;
        }
    }

    private static ClusterConfig config(ShardNodes nodes) {
        var groups = new ArrayList<ClusterConfig.Group>();
        for (NodeAddress address : nodes.addresses()) {
            groups.add(new ClusterConfig.Group("sg" + groups.size(), address, 1, List.of()));
        }
        return new ClusterConfig(
                8,
                Durability.DEFAULT,
                groups,
                List.of(),
                List.of(),
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null);
    }

    private OwnerSupervisor controller(
            RaftMetadataAuthority metadata,
            ShardNodes nodes,
            Supplier<Optional<LeaseEpoch>> leaseEpoch) {
        var controller =
                new OwnerSupervisor(
                        metadata::image,
                        nodes.addresses(),
                        List.of(),
                        node -> clients.at(node.uri()).owner(),
                        leaseEpoch,
                        Duration.ofMillis(200));
        controller.start();
        closeables.add(controller);
        return controller;
    }
}
