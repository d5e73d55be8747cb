package io.lynse.tests.owners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.config.settings.ApiKeys;
import io.lynse.coordinator.config.ClusterConfig;
import io.lynse.coordinator.config.CoordinatorSettings;
import io.lynse.coordinator.failover.PromotionCause;
import io.lynse.coordinator.failover.PromotionStats;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.control.GroupAssignment;
import io.lynse.coordinator.shardclient.control.NodeReport;
import io.lynse.coordinator.shardclient.control.ProbeOutcome;
import io.lynse.coordinator.status.ProblemCode;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Durability;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ReplicaImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;
import io.lynse.testkit.http.Api;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.ShardNodes;
import io.lynse.tls.Tls;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Tests replacing a failed primary with its replica. A second group stores the metadata. */
@SuppressWarnings(
        "NullAway.Init") // each test starts the coordinator after it has prepared the nodes
class ReplacedPrimaryIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final int ROWS = 64;
    private static final ShardGroupId GROUP = new ShardGroupId("sg0");

    @TempDir Path directory;
    private ShardNodes nodes;
    private Server coordinator;
    private Api api;

    @BeforeEach
    void startNodes() {
        nodes = new ShardNodes(directory.resolve("nodes"), 3);
    }

    private void startCoordinator() {
        var owner = nodes.addresses().get(2);
        var replica = new ClusterConfig.Replica(nodes.addresses().get(1), ReplicaState.STALE);
        var config =
                new ClusterConfig(
                        64,
                        Durability.DEFAULT,
                        List.of(
                                new ClusterConfig.Group(
                                        "sg0", nodes.addresses().getFirst(), 1, List.of(replica)),
                                new ClusterConfig.Group("sg1", owner, 1, List.of())),
                        List.of("db"),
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
        var settings =
                new CoordinatorSettings(
                        config,
                        directory.resolve("cache.json"),
                        ApiKeys.NONE,
                        "c",
                        "http://127.0.0.1:1",
                        Duration.ofSeconds(5),
                        List.of(owner),
                        Duration.ofSeconds(120));
        coordinator =
                Server.coordinator(
                        settings,
                        Map.of("lynse.health.interval", "200ms", "lynse.health.failures", 50));
        api = coordinator.api().withTimeout(Duration.ofSeconds(90));
    }

    @AfterEach
    void stop() {
        if (coordinator != null) coordinator.close();
        nodes.close();
    }

    @Test
    void replicaTakesOverAndOldPrimaryRejoinsAsReplica() throws Exception {
        startCoordinator();
        create("docs");
        upsert("docs", 0);
        awaitInSyncReplica(1);
        nodes.stop(0);
        upsert("docs", 1000);
        assertThat(count("docs")).isEqualTo(2 * ROWS);
        nodes.start(0);
        awaitInSyncReplica(0);
        nodes.stop(1);
        upsert("docs", 2000);
        assertThat(count("docs")).isEqualTo(3 * ROWS);
        assertThat(promotions(PromotionCause.STOPPED))
                .as("primaries that handed over")
                .isPositive();
    }

    @Test
    void aPrimaryWhoseDiskIsFullHandsOver() throws Exception {
        String unreachable = 2 * Files.getFileStore(directory).getUsableSpace() + "B";
        nodes.stop(0);
        nodes.start(
                0,
                Map.of("lynse.disk-soft-free", unreachable, "lynse.disk-hard-free", unreachable));
        startCoordinator();
        create("docs");
        upsert("docs", 0);
        assertThat(count("docs")).isEqualTo(ROWS);
        assertThat(promotions(PromotionCause.DISK_FULL)).isOne();
    }

    /**
     * Simulates mounting the wrong volume. The node responds to every probe, but the in-sync
     * replica must still be promoted.
     */
    @Test
    void replacesPrimaryThatHasAnotherClustersDisk() throws Exception {
        startCoordinator();
        create("docs");
        upsert("docs", 0);
        awaitInSyncReplica(1);
        coordinator.close(); // otherwise the primary would hand over at shutdown
        nodes.stop(0);
        nodes.wipe(0);
        nodes.start(0);
        joinAnotherCluster(nodes.addresses().getFirst().uri());
        startCoordinator();
        upsert("docs", 1000);
        assertThat(count("docs")).isEqualTo(2 * ROWS);
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(
                                        api.get("/cluster_info?tables=false")
                                                .params()
                                                .at("/shard_groups/0/nodes")
                                                .valueStream()
                                                .map(node -> node.path("state").asString()))
                                .containsExactlyInAnyOrder("healthy", "other_cluster"));
    }

    /** The backup is from an earlier epoch, as is usual for a backup of a stopped node. */
    @Test
    void aPrimaryRestoredFromABackupWaitsForItsReplicaAndLosesNothing() throws Exception {
        startCoordinator();
        create("docs");
        upsert("docs", 0);
        awaitInSyncReplica(1);
        coordinator.close(); // otherwise the primary would hand over at shutdown
        nodes.stop(0);
        Path backup = directory.resolve("backup");
        FileSystemUtils.copyRecursively(nodes.directory(0), backup);
        nodes.start(0);
        startCoordinator();
        upsert("docs", 1000);
        awaitInSyncReplica(1);

        coordinator.close();
        nodes.stop(0);
        nodes.stop(1);
        nodes.wipe(0);
        FileSystemUtils.copyRecursively(backup, nodes.directory(0));
        nodes.start(0);
        startCoordinator();

        await().atMost(TIMEOUT)
                .untilAsserted(() -> {
                    JsonNode group =
                            api.get("/cluster_info?tables=false").params().at("/shard_groups/0");
                    assertThat(group.path("reason_code").asString())
                            .isEqualTo(ProblemCode.WAITING_FOR_WITNESS.toString());
                    assertThat(group.path("reason").asString()).contains("force-promote");
                });
        nodes.start(1);
        upsert("docs", 2000);
        assertThat(count("docs")).isEqualTo(3 * ROWS);
        awaitInSyncReplica(0);
    }

    private static void joinAnotherCluster(String uri) {
        var group =
                new ShardGroupImage(GROUP, new MemberImage(uri, null), new Epoch(5), 1, List.of());
        var assignment =
                new GroupAssignment(
                        ClusterImage.initial("another", 64, Durability.DEFAULT, List.of(group)),
                        group,
                        "http://127.0.0.1:2",
                        List.of());
        try (var shards = ShardClients.overNetwork(null, Tls.NONE)) {
            await().atMost(TIMEOUT)
                    .until(() ->
                            shards.at(uri).probe(assignment, Deadline.after(TIMEOUT))
                                            instanceof ProbeOutcome.Responded(NodeReport report)
                                    && report.clusterId().equals("another"));
        }
    }

    private long promotions(PromotionCause cause) {
        return coordinator.context().getBean(PromotionStats.class).count(GROUP, cause);
    }

    private void awaitInSyncReplica(int node) {
        String uri = nodes.addresses().get(node).uri();
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> {
                    for (ReplicaImage replica :
                            coordinator
                                    .context()
                                    .getBean(MetadataAuthority.class)
                                    .image()
                                    .group(GROUP)
                                    .replicas()) {
                        if (replica.member().uri().equals(uri)
                                && replica.state() == ReplicaState.ACTIVE) {
                            return true;
                        }
                    }
                    return false;
                });
    }

    private void create(String collection) {
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() ->
                        api.post("/required_collection", with(collectionBody(collection), "dim", 2))
                                        .status()
                                == 200);
    }

    private void upsert(String collection, int firstId) {
        await().atMost(TIMEOUT).ignoreExceptions().until(() -> tryUpsert(collection, firstId));
    }

    private boolean tryUpsert(String collection, int firstId) throws IOException {
        var body =
                with(
                        collectionBody(collection),
                        "ids",
                        IntStream.range(firstId, firstId + ROWS).boxed().toList());
        return api.post(
                                "/upsert",
                                with(body, "vectors", Collections.nCopies(ROWS, List.of(1.0, 2.0))))
                        .status()
                == 200;
    }

    private long count(String collection) throws IOException {
        return api.post("/collection_shape", collectionBody(collection))
                .orFail("shape")
                .params()
                .path("shape")
                .path(0)
                .asLong();
    }

    private static Map<String, Object> collectionBody(String collection) {
        return Map.of("database_name", "db", "collection_name", collection);
    }

    private static Map<String, Object> with(Map<String, Object> body, String key, Object value) {
        var more = new HashMap<String, Object>(body);
        more.put(key, value);
        return more;
    }
}
