package io.lynse.tests.owners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lynse.coordinator.config.ClusterConfig;
import io.lynse.coordinator.config.ConfigException;
import io.lynse.coordinator.metadata.MetadataRecovery;
import io.lynse.coordinator.metadata.OwnerDiscovery;
import io.lynse.coordinator.metadata.RaftMetadataAuthority;
import io.lynse.coordinator.metadata.StateFile;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.control.GroupAssignment;
import io.lynse.coordinator.shardclient.control.OwnerState;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Durability;
import io.lynse.model.cluster.RaftRole;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.request.Deadline;
import io.lynse.tests.inprocess.ShardNodes;
import io.lynse.tls.Tls;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;

/** Tests the coordinators' access to the cluster metadata, which real shard nodes store. */
class RaftMetadataAuthorityIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir Path directory;
    private final ShardClients clients = ShardClients.overNetwork(null, Tls.NONE);
    private final List<AutoCloseable> closeables = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : closeables.reversed()) each.close();
        clients.close();
    }

    @Test
    void twoCoordinatorsThatStartAtOnceFormOneCluster() throws Exception {
        ShardNodes nodes = nodes(3);
        var authorities = new CopyOnWriteArrayList<RaftMetadataAuthority>();
        var threads =
                List.of(
                        Thread.ofVirtual()
                                .unstarted(() -> authorities.add(coordinator("a", nodes))),
                        Thread.ofVirtual()
                                .unstarted(() -> authorities.add(coordinator("b", nodes))));
        threads.forEach(Thread::start);
        for (Thread thread : threads) thread.join();
        assertThat(authorities)
                .hasSize(2)
                .extracting(authority -> authority.image().clusterId())
                .containsOnly(authorities.getFirst().image().clusterId());
        OwnerSupervisorIT.createDatabase(authorities.getFirst(), "db");
        assertThat(OwnerSupervisorIT.confirmedDatabases(authorities.getLast())).contains("db");
        await().atMost(TIMEOUT)
                .until(() ->
                        authorities
                                .getLast()
                                .awaitNewer(
                                        authorities.getLast().image(),
                                        Deadline.after(Duration.ofMillis(10)))
                                .databases()
                                .contains("db"));
    }

    /**
     * Simulates a coordinator that crashed after it had asked only one owner to join the new Raft
     * group.
     */
    @Test
    void completesPartlyFormedRaftGroup() throws Exception {
        ShardNodes nodes = nodes(3);
        var owners = new ArrayList<OwnerState.Owner>();
        for (NodeAddress node : nodes.addresses()) {
            owners.add(
                    new OwnerState.Owner(
                            clients.at(node.uri()).owner().describe(deadline()).node(),
                            node.grpcAddress()));
        }
        var group = new UUID(4, 2);
        clients.at(nodes.addresses().get(1).uri()).owner().join(group, owners, deadline());
        OwnerSupervisorIT.createDatabase(coordinator("a", nodes), "db");
        for (NodeAddress node : nodes.addresses()) {
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> {
                        OwnerState state = clients.at(node.uri()).owner().describe(deadline());
                        assertThat(state.group()).isEqualTo(group);
                        assertThat(state.owners()).containsExactlyInAnyOrderElementsOf(owners);
                    });
        }
    }

    /**
     * Simulates Ctrl-C in the first second of a new cluster. Raft keeps a group's membership only
     * in memory until the group has a leader.
     */
    @Test
    void resendsMembershipToOwnerRestartedBeforeFirstElection() throws Exception {
        ShardNodes nodes = nodes(2);
        var owners = new ArrayList<OwnerState.Owner>();
        for (NodeAddress node : nodes.addresses()) {
            owners.add(
                    new OwnerState.Owner(
                            clients.at(node.uri()).owner().describe(deadline()).node(),
                            node.grpcAddress()));
        }
        String ids =
                owners.stream()
                        .map(owner -> owner.node().value())
                        .sorted()
                        .collect(Collectors.joining(" "));
        // The group id that a coordinator would derive.
        var group = UUID.nameUUIDFromBytes(ids.getBytes(StandardCharsets.UTF_8));
        NodeAddress first = nodes.addresses().getFirst();
        // Without a quorum, it never becomes the leader.
        clients.at(first.uri()).owner().join(group, owners, deadline());
        nodes.stop(0);
        nodes.start(0);
        await().atMost(TIMEOUT)
                .until(() ->
                        clients.at(first.uri()).owner().describe(deadline()).role()
                                != RaftRole.NONE);
        assertThat(clients.at(first.uri()).owner().describe(deadline()).owners()).isEmpty();
        OwnerSupervisorIT.createDatabase(coordinator("a", nodes), "db");
    }

    @Test
    void withoutConfigurationJoinsButNeverFormsACluster() throws Exception {
        ShardNodes nodes = nodes(3);
        String rejected = "";
        try {
            coordinator("a", ClusterConfig.NONE, nodes.addresses());
        } catch (ConfigException noCluster) {
            rejected = String.valueOf(noCluster.getMessage());
        }
        assertThat(rejected)
                .contains(
                        "no cluster was found",
                        "store no metadata",
                        "--metadata-owners",
                        "--cluster-config FILE");
        for (NodeAddress node : nodes.addresses()) {
            assertThat(clients.at(node.uri()).owner().describe(deadline()).group())
                    .as("no Raft group was formed")
                    .isNull();
        }
        OwnerSupervisorIT.createDatabase(coordinator("b", nodes), "db");
        assertThat(
                        OwnerSupervisorIT.confirmedDatabases(
                                coordinator("a", ClusterConfig.NONE, nodes.addresses())))
                .contains("db");
    }

    @Test
    void toleratesAnyOneOwnerDown() throws Exception {
        ShardNodes nodes = nodes(3);
        RaftMetadataAuthority coordinator = coordinator("a", nodes);
        for (int down = 0; down < 3; down++) {
            nodes.stop(down);
            OwnerSupervisorIT.createDatabase(coordinator, "without " + down);
            nodes.start(down);
        }
        assertThat(OwnerSupervisorIT.confirmedDatabases(coordinator))
                .contains("without 0", "without 1", "without 2");
    }

    @Test
    void withoutQuorumStartsFromCacheAndNamesMissingOwners() throws Exception {
        ShardNodes nodes = nodes(3);
        RaftMetadataAuthority before = coordinator("a", nodes);
        OwnerSupervisorIT.createDatabase(before, "db");
        stop(before);
        nodes.stop(0);
        nodes.stop(1);
        RaftMetadataAuthority after = coordinator("a", nodes);
        assertThat(after.image().databases()).as("served from the cache").contains("db");
        assertThatThrownBy(() -> after.propose(new Command.CreateDatabase("more"), deadline()))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        failed ->
                                assertThat(failed.error().message())
                                        .contains(
                                                nodes.addresses().get(0).uri(),
                                                "the metadata owners have no quorum"));
        nodes.start(0);
        assertThat(OwnerSupervisorIT.createDatabase(after, "again")).contains("db", "again");
    }

    /** If no leader can be elected, a call must not wait for the election timeout. */
    @Test
    void reportsLostQuorumBeforeTheDeadline() throws Exception {
        ShardNodes nodes = nodes(3);
        RaftMetadataAuthority coordinator = coordinator("a", nodes);
        nodes.stop(0);
        nodes.stop(1);
        for (int i = 0; i < 2; i++) {
            Deadline deadline = Deadline.after(TIMEOUT);
            assertThatThrownBy(
                            () -> coordinator.propose(new Command.CreateDatabase("db"), deadline))
                    .isInstanceOf(LynseException.class);
            assertThatThrownBy(() -> coordinator.confirmedImage(deadline))
                    .isInstanceOfSatisfying(
                            LynseException.class,
                            failed ->
                                    assertThat(failed.error())
                                            .isInstanceOf(LynseError.Unavailable.class)
                                            .extracting(LynseError::message)
                                            .asString()
                                            .contains(
                                                    nodes.addresses().getFirst().uri(),
                                                    "no quorum"));
            assertThat(deadline.passed()).isFalse();
        }
        nodes.start(0);
        assertThat(OwnerSupervisorIT.createDatabase(coordinator, "again")).contains("again");
    }

    @Test
    void rejectsOwnersOfAnotherCluster() throws Exception {
        ShardNodes nodes = nodes(1);
        RaftMetadataAuthority first = coordinator("a", nodes);
        stop(first);
        ShardNodes others = nodes(1);
        RaftMetadataAuthority other = coordinator("b", others);
        stop(other);
        Files.copy(directory.resolve("a.json"), directory.resolve("wrong.json"));
        assertThatThrownBy(() -> coordinator("wrong", others))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("belongs to cluster")
                .hasMessageContaining(others.addresses().getFirst().uri());
    }

    @Test
    void recreatesCorruptOrDeletedCacheFromOwners() throws Exception {
        ShardNodes nodes = nodes(1);
        RaftMetadataAuthority first = coordinator("a", nodes);
        OwnerSupervisorIT.createDatabase(first, "db");
        stop(first);
        String before = Files.readString(directory.resolve("a.json"));
        Files.writeString(directory.resolve("a.json"), before.substring(0, before.length() / 2));
        RaftMetadataAuthority second = coordinator("a", nodes);
        assertThat(second.image().databases()).contains("db");
        stop(second);
        assertThat(Files.readString(directory.resolve("a.json"))).isEqualTo(before);
        Files.delete(directory.resolve("a.json"));
        stop(coordinator("a", nodes));
        assertThat(Files.readString(directory.resolve("a.json"))).isEqualTo(before);
    }

    /** A corrupt cache file proves that a cluster existed. */
    @Test
    void corruptCachePreventsFormingANewCluster() throws Exception {
        ShardNodes nodes = nodes(1);
        Files.writeString(directory.resolve("a.json"), "{\"format\": \"lynsedb-cl");
        assertThatThrownBy(() -> coordinator("a", nodes))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("a.json is corrupt (line 1")
                .hasMessageContaining("a cluster existed")
                .hasMessageContaining("move the file away");
        Files.delete(directory.resolve("a.json"));
        assertThat(coordinator("a", nodes).image().databases()).isEmpty();
    }

    @Test
    void rejectsOwnersOfAClusterWithDifferentNodes() throws Exception {
        ShardNodes nodes = nodes(1);
        RaftMetadataAuthority first = coordinator("a", nodes);
        ShardNodes others = nodes(1);
        assertThatThrownBy(() -> coordinator("b", others, nodes.addresses()))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(first.image().clusterId())
                .hasMessageContaining(nodes.addresses().getFirst().uri())
                .hasMessageContaining("cannot share metadata owners");
        assertThat(directory.resolve("b.json")).doesNotExist();
    }

    @Test
    void wipedSoleOwnerIsNotMistakenForANewCluster() throws Exception {
        ShardNodes nodes = nodes(1);
        RaftMetadataAuthority first = coordinator("a", nodes);
        stop(first);
        nodes.stop(0);
        try (var files = Files.walk(directory.resolve("nodes0"))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) Files.delete(file);
        }
        nodes.start(0);
        assertThatThrownBy(() -> coordinator("a", nodes))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("metadata recover --from-cache");
    }

    /**
     * The coordinator's cache is also lost. The only trace of the cluster is the other node's
     * membership.
     */
    @Test
    void formsNoClusterFromMembersOfALostCluster() throws Exception {
        ShardNodes nodes = nodes(2);
        List<NodeAddress> owner = nodes.addresses().subList(0, 1);
        RaftMetadataAuthority first = coordinator("a", nodes, owner);
        ClusterImage image = first.image();
        stop(first);
        NodeAddress member = nodes.addresses().getLast();
        clients.at(member.uri())
                .probe(
                        new GroupAssignment(
                                image,
                                Objects.requireNonNull(image.groups().get(new ShardGroupId("sg1"))),
                                "",
                                List.of()),
                        deadline());
        for (int node = 0; node < 2; node++) nodes.stop(node);
        nodes.wipe(0);
        Files.delete(directory.resolve("a.json"));
        for (int node = 0; node < 2; node++) nodes.start(node);
        assertThatThrownBy(() -> coordinator("a", nodes, owner))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(image.clusterId())
                .hasMessageContaining("[" + member.uri() + "]")
                .hasMessageContaining("metadata recover --from-cache");
        assertThat(clients.at(owner.getFirst().uri()).owner().describe(deadline()).group())
                .as("no Raft group was formed")
                .isNull();
    }

    @Test
    void recoversFromCacheOnlyWhenNoOwnerHasMetadata() throws Exception {
        ShardNodes nodes = nodes(3);
        RaftMetadataAuthority before = coordinator("a", nodes);
        RaftMetadataAuthority running = coordinator("b", nodes);
        OwnerSupervisorIT.createDatabase(before, "kept");
        await().atMost(TIMEOUT).until(() -> running.image().databases().contains("kept"));
        closeables.remove(before);
        before.close();
        ClusterImage cached = before.image();
        var recovery =
                new MetadataRecovery(
                        config(nodes),
                        nodes.addresses(),
                        proposer(),
                        node -> clients.at(node.uri()));
        assertThatThrownBy(() -> recovery.recover(cached, deadline()))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("still stores the metadata");
        for (int node = 0; node < 3; node++) nodes.stop(node);
        for (int node = 0; node < 3; node++) nodes.wipe(node);
        nodes.start(0);
        nodes.start(1);
        assertThatThrownBy(() -> recovery.recover(cached, deadline()))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("did not respond and may still store the metadata");
        nodes.start(2);
        recovery.recover(cached, Deadline.after(TIMEOUT));
        assertThatThrownBy(() -> recovery.recover(cached, deadline()))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("recovery is complete");
        RaftMetadataAuthority after = coordinator("a", nodes);
        assertThat(OwnerSupervisorIT.createDatabase(after, "new")).contains("kept", "new");
        assertThat(after.image().clusterId()).isEqualTo(cached.clusterId());
        await().atMost(TIMEOUT).until(() -> running.image().databases().contains("new"));
    }

    /** The third owner still has the metadata, but no quorum. */
    @Test
    void recoversFromCacheAfterTwoOfThreeOwnersAreWiped() throws Exception {
        ShardNodes nodes = nodes(3);
        RaftMetadataAuthority coordinator = coordinator("a", nodes);
        OwnerSupervisorIT.createDatabase(coordinator, "kept");
        for (int node = 1; node < 3; node++) {
            nodes.stop(node);
            nodes.wipe(node);
            nodes.start(node);
        }
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThatThrownBy(() -> coordinator.confirmedImage(deadline()))
                                .hasMessageContaining(MetadataRecovery.COMMAND));
        stop(coordinator);
        var recovery =
                new MetadataRecovery(
                        config(nodes),
                        nodes.addresses(),
                        proposer(),
                        node -> clients.at(node.uri()));
        assertThatThrownBy(() -> recovery.recover(coordinator.image(), deadline()))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(nodes.addresses().getFirst() + " still stores the metadata")
                .hasMessageContaining("move the metadata directory");
        nodes.stop(0);
        FileSystemUtils.deleteRecursively(nodes.metadataDirectory(0));
        nodes.start(0);
        recovery.recover(coordinator.image(), Deadline.after(TIMEOUT));
        assertThat(OwnerSupervisorIT.createDatabase(coordinator("a", nodes), "new"))
                .contains("kept", "new");
    }

    /** The owner's disk is restored from a backup, and the coordinator has seen later changes. */
    @Test
    void detectsRolledBackOwnerAndRecoversFromCache() throws Exception {
        ShardNodes nodes = nodes(1);
        RaftMetadataAuthority coordinator = coordinator("a", nodes);
        Path backup = directory.resolve("backup");
        nodes.stop(0);
        FileSystemUtils.copyRecursively(nodes.metadataDirectory(0), backup);
        nodes.start(0);
        OwnerSupervisorIT.createDatabase(coordinator, "later");
        nodes.stop(0);
        FileSystemUtils.deleteRecursively(nodes.metadataDirectory(0));
        FileSystemUtils.copyRecursively(backup, nodes.metadataDirectory(0));
        nodes.start(0);
        await().atMost(TIMEOUT).until(() -> coordinator.quorumHealth().rollback() != null);
        assertThat(coordinator.image().databases())
                .as("the newer image is still served")
                .contains("later");
        stop(coordinator);
        assertThatThrownBy(() -> coordinator("a", nodes))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("restored to an older state")
                .hasMessageContaining(directory.resolve("a.json").toString())
                .hasMessageContaining(MetadataRecovery.COMMAND);

        var recovery =
                new MetadataRecovery(
                        config(nodes),
                        nodes.addresses(),
                        proposer(),
                        node -> clients.at(node.uri()));
        assertThatThrownBy(() -> recovery.recover(coordinator.image(), deadline()))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("move the metadata directory");
        nodes.stop(0);
        FileSystemUtils.deleteRecursively(nodes.metadataDirectory(0));
        nodes.start(0);
        recovery.recover(coordinator.image(), Deadline.after(TIMEOUT));
        assertThat(OwnerSupervisorIT.createDatabase(coordinator("a", nodes), "new"))
                .contains("later", "new");
    }

    @Test
    void noOpProposalReturnsCurrentImage() throws Exception {
        RaftMetadataAuthority coordinator = coordinator("a", nodes(1));
        OwnerSupervisorIT.createDatabase(coordinator, "db");

        var again = coordinator.propose(new Command.CreateDatabase("db"), deadline());
        assertThat(again.records()).isEmpty();
        assertThat(again.image().databases()).contains("db");
    }

    @Test
    void rejectedProposalThrowsItsError() throws Exception {
        RaftMetadataAuthority coordinator = coordinator("a", nodes(1));
        assertThatThrownBy(() ->
                        coordinator.propose(
                                new Command.FixDimension(new CollectionId(7), 4), deadline()))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        failed ->
                                assertThat(failed.error())
                                        .isEqualTo(new LynseError.NotFound("collection", "7")));
    }

    private static Deadline deadline() {
        return Deadline.after(TIMEOUT);
    }

    private ShardNodes nodes(int count) {
        var nodes =
                ShardNodes.withoutHttp(
                        directory.resolve(
                                "nodes"
                                        + closeables.stream()
                                                .filter(ShardNodes.class::isInstance)
                                                .count()),
                        count);
        closeables.add(nodes);
        return nodes;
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

    private static byte[] proposer() {
        var proposer = new byte[16];
        ThreadLocalRandom.current().nextBytes(proposer);
        return proposer;
    }

    private void stop(RaftMetadataAuthority coordinator) {
        closeables.remove(coordinator);
        coordinator.close();
    }

    private RaftMetadataAuthority coordinator(String name, ShardNodes nodes) {
        return coordinator(name, nodes, nodes.addresses());
    }

    private RaftMetadataAuthority coordinator(
            String name, ShardNodes nodes, List<NodeAddress> configuredOwners) {
        return coordinator(name, config(nodes), configuredOwners);
    }

    private RaftMetadataAuthority coordinator(
            String name, ClusterConfig config, List<NodeAddress> configuredOwners) {
        var owners =
                new OwnerDiscovery(
                        config,
                        configuredOwners,
                        proposer(),
                        node -> clients.at(node.uri()).owner());
        StateFile cache = StateFile.open(directory.resolve(name + ".json"));
        try {
            RaftMetadataAuthority authority = owners.connect(cache, Deadline.after(TIMEOUT));
            closeables.add(authority);
            return authority;
        } catch (RuntimeException rejected) {
            cache.close();
            throw rejected;
        }
    }
}
