package io.lynse.tests.owners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lynse.coordinator.config.ClusterConfig;
import io.lynse.coordinator.config.ConfigException;
import io.lynse.coordinator.metadata.MetadataRecovery;
import io.lynse.coordinator.metadata.Owners;
import io.lynse.coordinator.metadata.OwnersAuthority;
import io.lynse.coordinator.metadata.StateFile;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.OwnerState;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.View;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.http.tls.Tls;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Durability;
import io.lynse.model.CollectionId;
import io.lynse.model.Deadline;
import io.lynse.model.RaftRole;
import io.lynse.model.ShardGroupId;
import io.lynse.tests.docs.Troubleshooting;
import io.lynse.tests.inprocess.ShardNodes;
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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

/** Tests the coordinators' access to the cluster metadata, which real shard nodes store. */
class OwnersAuthorityIT {

    private static final Duration LONG = Duration.ofSeconds(60);

    @TempDir Path folder;
    private final ShardClients clients = ShardClients.overNetwork(null, Tls.NONE);
    private final List<AutoCloseable> open = new CopyOnWriteArrayList<>();

    @AfterEach
    void end() throws Exception {
        for (AutoCloseable each : open.reversed()) each.close();
        clients.close();
    }

    @Test
    void twoCoordinatorsThatStartAtOnceFormOneCluster() throws Exception {
        ShardNodes nodes = nodes(3);
        var first = new CopyOnWriteArrayList<OwnersAuthority>();
        var threads = List.of(Thread.ofVirtual().unstarted(() -> first.add(coordinator("a", nodes))), Thread.ofVirtual().unstarted(() -> first.add(coordinator("b", nodes))));
        threads.forEach(Thread::start);
        for (Thread thread : threads) thread.join();
        assertThat(first).hasSize(2).extracting(authority -> authority.image().clusterId()).containsOnly(first.getFirst().image().clusterId());
        OwnerKeeperIT.created(first.getFirst(), "db");
        assertThat(OwnerKeeperIT.confirmed(first.getLast())).contains("db");
        await().atMost(LONG).until(() -> first.getLast().newerThan(first.getLast().image(), Deadline.after(Duration.ofMillis(10))).databases().contains("db"));
    }

    /** Simulates a coordinator that crashed after it had asked only one owner to join the new Raft group. */
    @Test
    void aGroupThatWasHalfFormedIsFinishedAsItWasBegun() throws Exception {
        ShardNodes nodes = nodes(3);
        var owners = new ArrayList<OwnerState.Owner>();
        for (NodeAddress node : nodes.addresses()) owners.add(new OwnerState.Owner(clients.at(node.uri()).owner().describe(soon()).node(), node.grpcAddress()));
        var group = new UUID(4, 2);
        clients.at(nodes.addresses().get(1).uri()).owner().join(group, owners, soon());
        OwnerKeeperIT.created(coordinator("a", nodes), "db");
        for (NodeAddress node : nodes.addresses()) {
            await().atMost(LONG).untilAsserted(() -> {
                OwnerState state = clients.at(node.uri()).owner().describe(soon());
                assertThat(state.group()).isEqualTo(group);
                assertThat(state.owners()).containsExactlyInAnyOrderElementsOf(owners);
            });
        }
    }

    /** Simulates Ctrl-C in the first second of a new cluster. Raft keeps a group's membership only in memory until the group has a leader. */
    @Test
    void anOwnerThatWasStoppedBeforeItsGroupHadALeaderIsToldAgainWhoBelongsToIt() throws Exception {
        ShardNodes nodes = nodes(2);
        var owners = new ArrayList<OwnerState.Owner>();
        for (NodeAddress node : nodes.addresses()) owners.add(new OwnerState.Owner(clients.at(node.uri()).owner().describe(soon()).node(), node.grpcAddress()));
        String ids = owners.stream().map(owner -> owner.node().value()).sorted().collect(Collectors.joining(" "));
        var group = UUID.nameUUIDFromBytes(ids.getBytes(StandardCharsets.UTF_8)); // the group id that a coordinator would derive
        NodeAddress first = nodes.addresses().getFirst();
        clients.at(first.uri()).owner().join(group, owners, soon()); // without a quorum, it never becomes the leader
        nodes.stop(0);
        nodes.start(0);
        await().atMost(LONG).until(() -> clients.at(first.uri()).owner().describe(soon()).role() != RaftRole.NONE);
        assertThat(clients.at(first.uri()).owner().describe(soon()).owners()).isEmpty();
        OwnerKeeperIT.created(coordinator("a", nodes), "db");
    }

    @Test
    void withoutAConfigurationAClusterIsFollowedAndNoneIsFormed() throws Exception {
        ShardNodes nodes = nodes(3);
        String refused = "";
        try {
            coordinator("a", ClusterConfig.NONE, nodes.addresses());
        } catch (ConfigException none) {
            refused = String.valueOf(none.getMessage());
        }
        Troubleshooting.assertTold("A coordinator without a cluster file finds no cluster", refused);
        for (NodeAddress node : nodes.addresses()) assertThat(clients.at(node.uri()).owner().describe(soon()).group()).as("no Raft group was formed").isNull();
        OwnerKeeperIT.created(coordinator("b", nodes), "db");
        assertThat(OwnerKeeperIT.confirmed(coordinator("a", ClusterConfig.NONE, nodes.addresses()))).contains("db");
    }

    @Test
    void anyOneOwnerMayBeAway() throws Exception {
        ShardNodes nodes = nodes(3);
        OwnersAuthority coordinator = coordinator("a", nodes);
        for (int away = 0; away < 3; away++) {
            nodes.stop(away);
            OwnerKeeperIT.created(coordinator, "without " + away);
            nodes.start(away);
        }
        assertThat(OwnerKeeperIT.confirmed(coordinator)).contains("without 0", "without 1", "without 2");
    }

    @Test
    void withoutAMajorityACoordinatorStartsFromItsCacheAndSaysWhoIsMissing() throws Exception {
        ShardNodes nodes = nodes(3);
        OwnersAuthority before = coordinator("a", nodes);
        OwnerKeeperIT.created(before, "db");
        end(before);
        nodes.stop(0);
        nodes.stop(1);
        OwnersAuthority after = coordinator("a", nodes);
        assertThat(after.image().databases()).as("served from the cache").contains("db");
        assertThatThrownBy(() -> after.propose(new Command.CreateDatabase("more"), Deadline.after(Duration.ofSeconds(5)))).isInstanceOfSatisfying(
                LynseException.class, failed -> assertThat(failed.error().message()).contains(nodes.addresses().get(0).uri(), "owners of the cluster's metadata"));
        nodes.start(0);
        assertThat(OwnerKeeperIT.created(after, "again")).contains("db", "again");
    }

    /** If no leader can be elected, a call must not wait for the election timeout. */
    @Test
    void aLostMajorityIsToldLongBeforeTheDeadline() throws Exception {
        ShardNodes nodes = nodes(3);
        OwnersAuthority coordinator = coordinator("a", nodes);
        nodes.stop(0);
        nodes.stop(1);
        for (int i = 0; i < 2; i++) {
            Deadline deadline = Deadline.after(LONG);
            assertThatThrownBy(() -> coordinator.propose(new Command.CreateDatabase("db"), deadline)).isInstanceOf(LynseException.class);
            assertThatThrownBy(() -> coordinator.confirmed(deadline)).isInstanceOfSatisfying(LynseException.class, failed -> assertThat(failed.error())
                    .isInstanceOf(LynseError.Unavailable.class).extracting(LynseError::message).asString().contains(nodes.addresses().getFirst().uri(), "majority"));
            assertThat(deadline.passed()).isFalse();
        }
        nodes.start(0);
        assertThat(OwnerKeeperIT.created(coordinator, "again")).contains("again");
    }

    @Test
    void ownersOfAnotherClusterAreRefused() throws Exception {
        ShardNodes nodes = nodes(1);
        OwnersAuthority first = coordinator("a", nodes);
        end(first);
        ShardNodes others = nodes(1);
        OwnersAuthority other = coordinator("b", others);
        end(other);
        Files.copy(folder.resolve("a.json"), folder.resolve("wrong.json"));
        assertThatThrownBy(() -> coordinator("wrong", others)).isInstanceOf(ConfigException.class)
                .hasMessageContaining("belongs to cluster").hasMessageContaining(others.addresses().getFirst().uri());
    }

    @Test
    void aDamagedOrDeletedCacheIsMadeAnewFromTheOwners() throws Exception {
        ShardNodes nodes = nodes(1);
        OwnersAuthority first = coordinator("a", nodes);
        first.propose(new Command.CreateDatabase("db"), soon());
        end(first);
        String before = Files.readString(folder.resolve("a.json"));
        Files.writeString(folder.resolve("a.json"), before.substring(0, before.length() / 2));
        OwnersAuthority second = coordinator("a", nodes);
        assertThat(second.image().databases()).contains("db");
        end(second);
        assertThat(Files.readString(folder.resolve("a.json"))).isEqualTo(before);
        Files.delete(folder.resolve("a.json"));
        end(coordinator("a", nodes));
        assertThat(Files.readString(folder.resolve("a.json"))).isEqualTo(before);
    }

    /** A corrupt cache file proves that a cluster existed. */
    @Test
    void besideADamagedCacheNoNewClusterIsFormed() throws Exception {
        ShardNodes nodes = nodes(1);
        Files.writeString(folder.resolve("a.json"), "{\"format\": \"lynsedb-cl");
        assertThatThrownBy(() -> coordinator("a", nodes)).isInstanceOf(ConfigException.class)
                .hasMessageContaining("a.json is damaged (line 1").hasMessageContaining("there was a cluster").hasMessageContaining("remove the file");
        Files.delete(folder.resolve("a.json"));
        assertThat(coordinator("a", nodes).image().databases()).isEmpty();
    }

    @Test
    void aClusterWithWhichNothingButAnOwnerIsSharedIsRefused() throws Exception {
        ShardNodes nodes = nodes(1);
        OwnersAuthority first = coordinator("a", nodes);
        ShardNodes others = nodes(1);
        assertThatThrownBy(() -> coordinator("b", others, nodes.addresses())).isInstanceOf(ConfigException.class)
                .hasMessageContaining(first.image().clusterId()).hasMessageContaining(nodes.addresses().getFirst().uri()).hasMessageContaining("owners of its own");
        assertThat(folder.resolve("b.json")).doesNotExist();
    }

    @Test
    void theLostDiskOfASingleOwnerIsNotTakenForANewCluster() throws Exception {
        ShardNodes nodes = nodes(1);
        OwnersAuthority first = coordinator("a", nodes);
        end(first);
        nodes.stop(0);
        try (var files = Files.walk(folder.resolve("nodes0"))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) Files.delete(file);
        }
        nodes.start(0);
        assertThatThrownBy(() -> coordinator("a", nodes)).isInstanceOf(ConfigException.class).hasMessageContaining("metadata recover --from-cache");
    }

    /** The coordinator's cache is also lost. The only trace of the cluster is the other node's membership. */
    @Test
    void noClusterIsFormedAmongMembersOfALostOne() throws Exception {
        ShardNodes nodes = nodes(2);
        List<NodeAddress> owner = nodes.addresses().subList(0, 1);
        OwnersAuthority first = coordinator("a", nodes, owner);
        ClusterImage image = first.image();
        end(first);
        NodeAddress member = nodes.addresses().getLast();
        clients.at(member.uri()).probe(new View(image, Objects.requireNonNull(image.groups().get(new ShardGroupId("sg1"))), "", List.of()), soon());
        for (int node = 0; node < 2; node++) nodes.stop(node);
        nodes.wipe(0);
        Files.delete(folder.resolve("a.json"));
        for (int node = 0; node < 2; node++) nodes.start(node);
        assertThatThrownBy(() -> coordinator("a", nodes, owner)).isInstanceOf(ConfigException.class).hasMessageContaining(image.clusterId())
                .hasMessageContaining("[" + member.uri() + "]").hasMessageContaining("metadata recover --from-cache");
        assertThat(clients.at(owner.getFirst().uri()).owner().describe(soon()).group()).as("no Raft group was formed").isNull();
    }

    @Test
    void theMetadataIsFormedAnewFromTheCacheOnceNobodyHasItAnyMore() throws Exception {
        ShardNodes nodes = nodes(3);
        OwnersAuthority before = coordinator("a", nodes);
        OwnersAuthority running = coordinator("b", nodes);
        OwnerKeeperIT.created(before, "kept");
        await().atMost(LONG).until(() -> running.image().databases().contains("kept"));
        open.remove(before);
        before.close();
        ClusterImage cached = before.image();
        var recovery = new MetadataRecovery(config(nodes), nodes.addresses(), proposer(), node -> clients.at(node.uri()));
        assertThatThrownBy(() -> recovery.recover(cached, soon())).isInstanceOf(ConfigException.class).hasMessageContaining("still keeps metadata");
        for (int node = 0; node < 3; node++) nodes.stop(node);
        for (int node = 0; node < 3; node++) nodes.wipe(node);
        nodes.start(0);
        nodes.start(1);
        assertThatThrownBy(() -> recovery.recover(cached, soon())).isInstanceOf(ConfigException.class).hasMessageContaining("was not heard");
        nodes.start(2);
        recovery.recover(cached, Deadline.after(LONG));
        assertThatThrownBy(() -> recovery.recover(cached, soon())).isInstanceOf(ConfigException.class).hasMessageContaining("there already");
        OwnersAuthority after = coordinator("a", nodes);
        assertThat(OwnerKeeperIT.created(after, "new")).contains("kept", "new");
        assertThat(after.image().clusterId()).isEqualTo(cached.clusterId());
        await().atMost(LONG).until(() -> running.image().databases().contains("new"));
    }

    /** The third owner still has the metadata, but no quorum. */
    @Test
    void whereTwoOfThreeOwnersAreWipedTheCacheIsTheWayOut() throws Exception {
        ShardNodes nodes = nodes(3);
        OwnersAuthority coordinator = coordinator("a", nodes);
        OwnerKeeperIT.created(coordinator, "kept");
        for (int node = 1; node < 3; node++) {
            nodes.stop(node);
            nodes.wipe(node);
            nodes.start(node);
        }
        await().atMost(LONG).untilAsserted(() -> assertThatThrownBy(() -> coordinator.confirmed(soon())).hasMessageContaining(MetadataRecovery.COMMAND));
        end(coordinator);
        var recovery = new MetadataRecovery(config(nodes), nodes.addresses(), proposer(), node -> clients.at(node.uri()));
        assertThatThrownBy(() -> recovery.recover(coordinator.image(), soon())).isInstanceOf(ConfigException.class)
                .hasMessageContaining(nodes.addresses().getFirst() + " still keeps metadata").hasMessageContaining("move the folder metadata");
        nodes.stop(0);
        FileSystemUtils.deleteRecursively(nodes.metadata(0));
        nodes.start(0);
        recovery.recover(coordinator.image(), Deadline.after(LONG));
        assertThat(OwnerKeeperIT.created(coordinator("a", nodes), "new")).contains("kept", "new");
    }

    /** The owner's disk is restored from a backup, and the coordinator has seen later changes. */
    @Test
    void anOwnerPutBackToAnOlderStateIsNotFollowedAndTheCacheIsTheWayOut() throws Exception {
        ShardNodes nodes = nodes(1);
        OwnersAuthority coordinator = coordinator("a", nodes);
        Path backup = folder.resolve("backup");
        nodes.stop(0);
        FileSystemUtils.copyRecursively(nodes.metadata(0), backup);
        nodes.start(0);
        OwnerKeeperIT.created(coordinator, "later");
        nodes.stop(0);
        FileSystemUtils.deleteRecursively(nodes.metadata(0));
        FileSystemUtils.copyRecursively(backup, nodes.metadata(0));
        nodes.start(0);
        await().atMost(LONG).until(() -> coordinator.ownersHealth().rollback() != null);
        assertThat(coordinator.image().databases()).as("the newer image is still served").contains("later");
        end(coordinator);
        assertThatThrownBy(() -> coordinator("a", nodes)).isInstanceOf(ConfigException.class).hasMessageContaining("put back to an older state")
                .hasMessageContaining(folder.resolve("a.json").toString()).hasMessageContaining(MetadataRecovery.COMMAND);

        var recovery = new MetadataRecovery(config(nodes), nodes.addresses(), proposer(), node -> clients.at(node.uri()));
        assertThatThrownBy(() -> recovery.recover(coordinator.image(), soon())).isInstanceOf(ConfigException.class).hasMessageContaining("move the folder metadata");
        nodes.stop(0);
        FileSystemUtils.deleteRecursively(nodes.metadata(0));
        nodes.start(0);
        recovery.recover(coordinator.image(), Deadline.after(LONG));
        assertThat(coordinator("a", nodes).propose(new Command.CreateDatabase("new"), Deadline.after(LONG)).image().databases()).contains("later", "new");
    }

    @Test
    void whatChangesNothingIsAnsweredToo() throws Exception {
        OwnersAuthority coordinator = coordinator("a", nodes(1));
        coordinator.propose(new Command.CreateDatabase("db"), soon());
        var again = coordinator.propose(new Command.CreateDatabase("db"), soon());
        assertThat(again.records()).isEmpty();
        assertThat(again.image().databases()).contains("db");
    }

    @Test
    void aRefusalIsAnAnswer() throws Exception {
        OwnersAuthority coordinator = coordinator("a", nodes(1));
        assertThatThrownBy(() -> coordinator.propose(new Command.FixDimension(new CollectionId(7), 4), soon()))
                .isInstanceOfSatisfying(LynseException.class, failed -> assertThat(failed.error()).isEqualTo(new LynseError.NotFound("collection", "7")));
    }

    private static Deadline soon() {
        return Deadline.after(Duration.ofSeconds(20));
    }

    private ShardNodes nodes(int count) {
        var nodes = ShardNodes.withoutHttp(folder.resolve("nodes" + open.stream().filter(ShardNodes.class::isInstance).count()), count);
        open.add(nodes);
        return nodes;
    }

    private static ClusterConfig config(ShardNodes nodes) {
        var groups = new ArrayList<ClusterConfig.Group>();
        for (NodeAddress address : nodes.addresses()) groups.add(new ClusterConfig.Group("sg" + groups.size(), address, 1, List.of()));
        return new ClusterConfig(8, Durability.DEFAULT, groups, List.of(), List.of(), null, null, null, null, null, null, null, null);
    }

    private static byte[] proposer() {
        var proposer = new byte[16];
        ThreadLocalRandom.current().nextBytes(proposer);
        return proposer;
    }

    private void end(OwnersAuthority coordinator) {
        open.remove(coordinator);
        coordinator.close();
    }

    private OwnersAuthority coordinator(String name, ShardNodes nodes) {
        return coordinator(name, nodes, nodes.addresses());
    }

    private OwnersAuthority coordinator(String name, ShardNodes nodes, List<NodeAddress> wanted) {
        return coordinator(name, config(nodes), wanted);
    }

    private OwnersAuthority coordinator(String name, ClusterConfig config, List<NodeAddress> wanted) {
        var owners = new Owners(config, wanted, proposer(), node -> clients.at(node.uri()).owner());
        StateFile cache = StateFile.open(folder.resolve(name + ".json"));
        try {
            OwnersAuthority authority = owners.authority(cache, Deadline.after(LONG));
            open.add(authority);
            return authority;
        } catch (RuntimeException refused) {
            cache.close();
            throw refused;
        }
    }
}
