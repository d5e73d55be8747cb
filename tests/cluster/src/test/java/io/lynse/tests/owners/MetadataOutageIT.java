package io.lynse.tests.owners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.config.settings.ApiKeys;
import io.lynse.coordinator.config.ClusterConfig;
import io.lynse.coordinator.config.ClusterConfigFile;
import io.lynse.coordinator.config.CoordinatorSettings;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.routing.BucketHash;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.status.ProblemCode;
import io.lynse.metadata.CollectionImage;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.row.RowId;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.tests.StatusProblems;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.ShardNodes;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Tests a coordinator while metadata owners are down. The cluster has four single-node groups, of
 * which the first three are the owners.
 */
class MetadataOutageIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final Map<String, Object> NAME =
            Map.of("database_name", "db", "collection_name", "rows");

    @TempDir Path directory;
    private ShardNodes nodes;
    private ClusterConfig cluster;
    private @Nullable Server coordinator;

    @BeforeEach
    void start() throws IOException {
        nodes = ShardNodes.withoutHttp(directory.resolve("nodes"), 4);
        var groups = nodes.addresses().stream().map(node -> Map.of("primary", node.uri())).toList();
        cluster =
                ClusterConfigFile.parse(
                        directory.resolve("cluster.json"),
                        Api.JSON.writeValueAsString(
                                Map.of("bucket_count", 64, "shard_groups", groups)));
        startCoordinator(cluster.inferredOwners());
        await().atMost(TIMEOUT)
                .until(() ->
                        api().post("/create_database", Map.of("database_name", "db")).status()
                                == 200);
        await().atMost(TIMEOUT)
                .until(() -> api().post("/required_collection", with("dim", 2)).status() == 200);
    }

    @AfterEach
    void stop() {
        stopCoordinator();
        nodes.close();
    }

    @Test
    void metadataToleratesOneOwnerDownButNotTwo() throws IOException {
        JsonNode healthy =
                await().atMost(TIMEOUT)
                        .until(
                                this::metadata,
                                status ->
                                        status.at("/healthy_owners").asInt() == 3
                                                && !status.at("/degraded").asBoolean());
        assertThat(healthy.at("/mode").asString()).isEqualTo("replicated");
        assertThat(healthy.at("/owners"))
                .hasSize(3)
                .allSatisfy(owner -> assertThat(owner.at("/healthy").asBoolean()).isTrue());
        assertThat(healthy.at("/owners/0/uri").asString())
                .isIn(nodes.addresses().stream().map(Object::toString).toList());
        assertThat(healthy.at("/degraded").asBoolean()).isFalse();
        assertThat(healthy.at("/degraded_reasons")).isEmpty();
        assertThat(healthy.required("degraded_codes")).isEmpty();
        assertThat(healthy.at("/quorum").asInt()).isEqualTo(2);
        assertThat(healthy.at("/leader").isString()).isTrue();
        assertThat(healthy.at("/committed_version").asLong()).isPositive();

        nodes.stop(1);
        await().atMost(TIMEOUT)
                .untilAsserted(() -> {
                    assertThat(metadata().at("/healthy_owners").asInt()).isEqualTo(2);
                    StatusProblems.assertReports(
                            metadata(),
                            ProblemCode.OWNER_UNRESPONSIVE,
                            nodes.addresses().get(1).grpcAddress());
                });
        awaitDatabaseCreated("without-one");

        nodes.stop(2);
        await().atMost(TIMEOUT).until(() -> !metadata().at("/decides").asBoolean());
        await().atMost(TIMEOUT)
                .untilAsserted(() -> { // the old leader may accept one more proposal
                    ApiResponse rejected = createDatabase("without-two");
                    assertThat(rejected.status()).as("%s", rejected).isEqualTo(503);
                    assertThat(rejected.error())
                            .contains(
                                    "the metadata owners have no quorum",
                                    nodes.addresses().get(1).uri() + " cannot be reached",
                                    "known collections continue",
                                    "2 of 3");
                });
        ApiResponse unknown =
                api().post(
                                "/search",
                                Map.of(
                                        "database_name",
                                        "db",
                                        "collection_name",
                                        "new",
                                        "vector",
                                        List.of(1, 0)));
        assertThat(unknown.status())
                .as("without a quorum, the collection is not known to be missing: %s", unknown)
                .isEqualTo(503);
        assertGroupsServe(0, 3);

        stopCoordinator();
        startCoordinator(cluster.inferredOwners());
        assertThat(api().get("/list_databases").text()).as("from the cache").contains("db");
        assertGroupsServe(0, 3);

        nodes.start(2);
        await().atMost(TIMEOUT).until(() -> metadata().at("/decides").asBoolean());
        awaitDatabaseCreated("with-two-again");
    }

    @Test
    void warnsIfConfiguredOwnersDifferAtRestart() throws IOException {
        List<String> committed = uris(metadata());
        stopCoordinator();
        startCoordinator(List.of(nodes.addresses().get(3)));
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(uris(metadata())).isEqualTo(committed));
        assertThat(metadata().at("/configured_owners/0").asString())
                .isEqualTo(nodes.addresses().get(3).uri());
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(metadata().at("/warnings").toString())
                                .contains(
                                        "127.0.0.1:" + nodes.addresses().get(3).grpcPort(),
                                        "does not affect an existing cluster"));
        await().atMost(TIMEOUT).until(() -> createDatabase("all-the-same").status() == 200);
    }

    /** Once the cluster exists, nodes that are not owners may be down at startup. */
    @Test
    void coordinatorWithoutCacheNeedsOnlyTheOwnersToStart() throws IOException {
        stopCoordinator();
        nodes.stop(3);
        assertThat(directory.resolve("state.json").toFile().delete()).isTrue();
        List<NodeAddress> owners = cluster.inferredOwners();
        startCoordinator(owners);
        assertDatabaseListed("without a cache");
        assertGroupsServe(0, 1, 2);

        stopCoordinator();
        assertThat(directory.resolve("state.json").toFile().delete()).isTrue();
        cluster = ClusterConfig.NONE;
        startCoordinator(owners);
        assertDatabaseListed("no cluster.json either");
        assertGroupsServe(0, 1, 2);
    }

    /** A busy machine can delay the answer, but the first answer must be complete. */
    private void assertDatabaseListed(String description) {
        var listed =
                await(description)
                        .atMost(TIMEOUT)
                        .until(
                                () -> api().get("/list_databases"),
                                response -> response.status() != 503 && response.status() != 504);
        assertThat(listed.text()).as(description).contains("db");
    }

    private void assertGroupsServe(int... groups) {
        for (int group : groups) {
            String id = idIn("sg" + group);
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> {
                        ApiResponse written =
                                api().post(
                                                "/upsert",
                                                with(
                                                        "ids",
                                                        List.of(id),
                                                        "vectors",
                                                        List.of(List.of(1, group))));
                        assertThat(written.status()).as("%s", written).isEqualTo(200);
                    });
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> {
                        ApiResponse read = api().post("/read_by_only_id", with("id", id));
                        assertThat(read.status()).as("%s", read).isEqualTo(200);
                    });
        }
    }

    private String idIn(String group) {
        var image =
                Objects.requireNonNull(coordinator)
                        .context()
                        .getBean(MetadataAuthority.class)
                        .image();
        CollectionImage collection =
                Objects.requireNonNull(image.collection(new CollectionName("db", "rows")));
        var hash = new BucketHash(collection.name(), collection.table().bucketCount());
        return Stream.iterate(0, i -> i + 1)
                .map(i -> "row-" + i)
                .filter(id ->
                        collection
                                .table()
                                .groupOf(hash.bucketOf(RowId.of(id)))
                                .value()
                                .equals(group))
                .findFirst()
                .orElseThrow();
    }

    /** The request fails while a group is down, but the metadata change is still committed. */
    private void awaitDatabaseCreated(String database) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> {
                    createDatabase(database);
                    assertThat(api().get("/list_databases").text()).contains(database);
                });
    }

    private ApiResponse createDatabase(String name) throws IOException {
        return api().post("/create_database", Map.of("database_name", name));
    }

    private JsonNode metadata() throws IOException {
        return api().coordinatorStatus().at("/metadata");
    }

    private static List<String> uris(JsonNode metadata) {
        return metadata.at("/owners")
                .valueStream()
                .map(owner ->
                        owner.isString() ? owner.stringValue() : owner.at("/uri").stringValue())
                .sorted()
                .toList();
    }

    private static Map<String, Object> with(Object... more) {
        var all = new HashMap<String, Object>(NAME);
        for (int i = 0; i < more.length; i += 2) all.put((String) more[i], more[i + 1]);
        return all;
    }

    private Api api() {
        return Objects.requireNonNull(coordinator).api();
    }

    private void startCoordinator(List<NodeAddress> owners) {
        coordinator =
                Server.coordinator(
                        new CoordinatorSettings(
                                cluster,
                                directory.resolve("state.json"),
                                ApiKeys.NONE,
                                "c",
                                "http://c:7637",
                                Duration.ofSeconds(5),
                                owners,
                                TIMEOUT),
                        Map.of(
                                "server.address",
                                "127.0.0.1",
                                "lynse.health.interval",
                                "500ms",
                                "lynse.http.request-timeout",
                                "6s"));
    }

    private void stopCoordinator() {
        if (coordinator != null) coordinator.close();
        coordinator = null;
    }
}
