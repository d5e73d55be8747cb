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
import io.lynse.coordinator.owners.OwnerKeeper;
import io.lynse.coordinator.owners.OwnersStatus;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.http.tls.Tls;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Durability;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.LeaseImage;
import io.lynse.model.Deadline;
import io.lynse.tests.inprocess.ShardNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a coordinator maintains the set of metadata owners on real shard nodes. */
class OwnerKeeperIT {

    private static final Duration LONG = Duration.ofSeconds(90);
    private static final NodeAddress NOWHERE = NodeAddress.parse("http://127.0.0.1:1");

    @TempDir Path folder;
    private final ShardClients clients = ShardClients.overNetwork(null, Tls.NONE);
    private final List<AutoCloseable> open = new ArrayList<>();

    @AfterEach
    void end() throws Exception {
        for (AutoCloseable each : open.reversed()) each.close();
        clients.close();
    }

    @Test
    void aWipedOwnerIsReplacedByItselfUnderItsNewId() throws Exception {
        ShardNodes nodes = nodes(3);
        OwnersAuthority metadata = metadata(nodes, nodes.addresses());
        OwnerKeeper keeper = keeper(metadata, nodes, () -> Optional.of(LeaseEpoch.NONE));
        await().atMost(LONG).until(() -> keeper.status().owners().size() == 3 && !keeper.status().degraded());
        var lost = keeper.status().owners().stream().filter(owner -> nodes.addresses().getFirst().uri().equals(owner.uri())).findFirst().orElseThrow().node();
        nodes.stop(0);
        nodes.wipe(0);
        await().atMost(LONG).until(() -> keeper.status().degraded());
        nodes.start(0);
        await().atMost(LONG).until(() -> !keeper.status().degraded());
        assertThat(keeper.status().owners()).hasSize(3).extracting(OwnersStatus.Seen::node).doesNotContain(lost);
        nodes.stop(1);
        assertThat(created(metadata, "with the new one")).contains("with the new one");
    }

    @Test
    void oneOwnerBecomesThreeAndOneAgainWhileTheClusterRuns() throws Exception {
        ShardNodes nodes = nodes(3);
        List<NodeAddress> all = nodes.addresses();
        OwnersAuthority metadata = metadata(nodes, all.subList(0, 1));
        metadata.propose(new Command.CreateDatabase("db"), Deadline.after(LONG));
        OwnerKeeper keeper = keeper(metadata, nodes, () -> Optional.of(LeaseEpoch.NONE));
        assertThat(uris(changed(keeper, all))).containsExactlyInAnyOrderElementsOf(all.stream().map(NodeAddress::uri).toList());
        nodes.stop(0);
        assertThat(created(metadata, "without the first")).contains("db", "without the first");
        nodes.start(0);
        await().atMost(LONG).until(() -> !keeper.status().degraded());
        assertThat(uris(changed(keeper, all.subList(1, 2)))).containsExactly(all.get(1).uri());
        for (NodeAddress left : List.of(all.get(0), all.get(2))) await().atMost(LONG).until(() -> clients.at(left.uri()).owner().describe(Deadline.after(LONG)).closed());
        assertThat(uris(changed(keeper, all))).as("and three again").hasSize(3);
        await().atMost(LONG).until(() -> !keeper.status().degraded());
        assertThat(uris(changed(keeper, all.subList(1, 2)))).containsExactly(all.get(1).uri());
        nodes.stop(0);
        nodes.stop(2);
        assertThat(metadata.propose(new Command.CreateDatabase("alone"), Deadline.after(LONG)).image().databases()).hasSize(3);
    }

    /** Former owners keep their outdated metadata, and the configured owner is one of them. */
    @Test
    void theMetadataOfALastOwnerIsRecoveredBesideFormerOnes() throws Exception {
        ShardNodes nodes = nodes(3);
        List<NodeAddress> all = nodes.addresses();
        OwnersAuthority metadata = metadata(nodes, all.subList(0, 1));
        metadata.propose(new Command.CreateDatabase("kept"), Deadline.after(LONG));
        OwnerKeeper keeper = keeper(metadata, nodes, () -> Optional.of(LeaseEpoch.NONE));
        changed(keeper, all);
        await().atMost(LONG).until(() -> !keeper.status().degraded());
        changed(keeper, all.subList(1, 2));
        ClusterImage cached = metadata.image();
        for (AutoCloseable running : List.of(keeper, metadata)) {
            open.remove(running);
            running.close();
        }
        nodes.stop(1);
        nodes.wipe(1);
        nodes.start(1);
        assertThatThrownBy(() -> metadata(nodes, all.subList(0, 1))).isInstanceOf(ConfigException.class).hasMessageContaining("metadata recover --from-cache");
        new MetadataRecovery(config(nodes), all.subList(0, 1), new byte[16], node -> clients.at(node.uri())).recover(cached, Deadline.after(LONG));
        OwnersAuthority after = metadata(nodes, all.subList(0, 1));
        assertThat(after.propose(new Command.CreateDatabase("new"), Deadline.after(LONG)).image().databases()).contains("kept", "new");
    }

    @Test
    void aChoiceThatCannotBeMadeChangesNothing() throws Exception {
        ShardNodes nodes = nodes(3);
        List<NodeAddress> all = nodes.addresses();
        OwnerKeeper keeper = keeper(metadata(nodes, all.subList(0, 1)), nodes, () -> Optional.of(LeaseEpoch.NONE));
        assertInvalid(() -> keeper.change(all.subList(0, 2), Deadline.after(LONG)), "two metadata owners");
        assertInvalid(() -> keeper.change(List.of(), Deadline.after(LONG)), "at least one");
        assertInvalid(() -> keeper.change(List.of(all.get(0), all.get(0), all.get(1)), Deadline.after(LONG)), "named twice");
        assertInvalid(() -> keeper.change(List.of(NOWHERE), Deadline.after(LONG)), NOWHERE.uri() + " is no node of this cluster");
        nodes.stop(2);
        assertInvalid(() -> keeper.change(all, Deadline.after(LONG)), all.get(2).uri() + " does not answer");
        await().atMost(LONG).until(() -> keeper.status().owners().size() == 1);
        assertThat(uris(keeper.status())).containsExactly(all.getFirst().uri());
        OwnerKeeper standby = keeper(metadata(nodes, all.subList(0, 1), "standby"), nodes, Optional::empty);
        assertThatThrownBy(() -> standby.change(all.subList(0, 1), Deadline.after(LONG))).isInstanceOf(LynseException.class).hasMessageContaining("no active coordinator leader");
    }

    @Test
    void theWipedDiskOfTheOnlyOwnerIsToldAndNotReplaced() throws Exception {
        ShardNodes nodes = nodes(2);
        OwnerKeeper keeper = keeper(metadata(nodes, nodes.addresses().subList(0, 1)), nodes, () -> Optional.of(LeaseEpoch.NONE));
        await().atMost(LONG).until(() -> keeper.status().owners().size() == 1);
        nodes.stop(0);
        nodes.wipe(0);
        nodes.start(0);
        await().atMost(LONG).until(() -> keeper.status().troubles().toString().contains("metadata recover --from-cache"));
        assertThat(clients.at(nodes.addresses().getFirst().uri()).owner().describe(Deadline.after(LONG)).group()).isNull();
    }

    @Test
    void aCoordinatorWhoseLeaseWentToAnotherChangesNoOwners() throws Exception {
        ShardNodes nodes = nodes(3);
        List<NodeAddress> all = nodes.addresses();
        OwnersAuthority metadata = metadata(nodes, all.subList(0, 1));
        OwnerKeeper paused = keeper(metadata, nodes, () -> Optional.of(LeaseEpoch.NONE));
        var other = new LeaseImage.Holder("other", "1");
        metadata.propose(new Command.AcquireLease(other, LeaseEpoch.NONE, 0), Deadline.after(LONG));
        assertThatThrownBy(() -> paused.change(all, Deadline.after(LONG))).isInstanceOfSatisfying(LynseException.class,
                refused -> assertThat(refused.error()).isInstanceOf(LynseError.Conflict.class));
        assertThat(uris(paused.status())).containsExactly(all.getFirst().uri());
        OwnerKeeper leader = keeper(metadata, nodes, () -> Optional.of(LeaseEpoch.NONE.next()));
        await().atMost(LONG).ignoreExceptions().until(() -> leader.change(all, Deadline.after(LONG)).owners().size() == 3);
    }

    /** Retries if a node stalls briefly. A retry continues from the steps that have already completed. */
    private static OwnersStatus changed(OwnerKeeper keeper, List<NodeAddress> owners) {
        return await().atMost(LONG).ignoreExceptionsInstanceOf(LynseException.class)
                .until(() -> keeper.change(owners, Deadline.after(LONG)), now -> now.owners().size() == owners.size());
    }

    /** Creates a database, retrying during Raft elections. Checks the first successful response. */
    static Set<String> created(OwnersAuthority metadata, String database) {
        Set<String> databases = await().atMost(LONG).ignoreExceptionsInstanceOf(LynseException.class)
                .until(() -> metadata.propose(new Command.CreateDatabase(database), Deadline.after(LONG)).image().databases(), _ -> true);
        assertThat(databases).contains(database);
        return databases;
    }

    /** Returns the confirmed databases, retrying during Raft elections. */
    static Set<String> confirmed(OwnersAuthority metadata) {
        return await().atMost(LONG).ignoreExceptionsInstanceOf(LynseException.class)
                .until(() -> metadata.confirmed(Deadline.after(LONG)).databases(), _ -> true);
    }

    private static List<String> uris(OwnersStatus status) {
        return status.owners().stream().map(OwnersStatus.Seen::uri).toList();
    }

    private static void assertInvalid(ThrowingCallable work, String text) {
        assertThatThrownBy(work).isInstanceOfSatisfying(LynseException.class, refused -> assertThat(refused.error()).isInstanceOfSatisfying(
                LynseError.InvalidArgument.class, wrong -> {
                    assertThat(wrong.field()).isEqualTo("owners");
                    assertThat(wrong.reason()).contains(text);
                }));
    }

    private ShardNodes nodes(int count) {
        var nodes = ShardNodes.withoutHttp(folder.resolve("nodes"), count);
        open.add(nodes);
        return nodes;
    }

    private OwnersAuthority metadata(ShardNodes nodes, List<NodeAddress> owners) {
        return metadata(nodes, owners, "coordinator");
    }

    private OwnersAuthority metadata(ShardNodes nodes, List<NodeAddress> owners, String name) {
        var proposer = new byte[16];
        proposer[0] = (byte) open.size();
        StateFile cache = StateFile.open(folder.resolve(name + ".json"));
        try {
            OwnersAuthority authority = new Owners(config(nodes), owners, proposer, node -> clients.at(node.uri()).owner()).authority(cache, Deadline.after(LONG));
            open.add(authority);
            return authority;
        } catch (RuntimeException refused) {
            cache.close();
            throw refused;
        }
    }

    private static ClusterConfig config(ShardNodes nodes) {
        var groups = new ArrayList<ClusterConfig.Group>();
        for (NodeAddress address : nodes.addresses()) groups.add(new ClusterConfig.Group("sg" + groups.size(), address, 1, List.of()));
        return new ClusterConfig(8, Durability.DEFAULT, groups, List.of(), List.of(), null, null, null, null, null, null, null, null);
    }

    private OwnerKeeper keeper(OwnersAuthority metadata, ShardNodes nodes, Supplier<Optional<LeaseEpoch>> leads) {
        var keeper = new OwnerKeeper(metadata::image, nodes.addresses(), List.of(), node -> clients.at(node.uri()).owner(), leads, Duration.ofMillis(200));
        keeper.start();
        open.add(keeper);
        return keeper;
    }
}
