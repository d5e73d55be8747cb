package io.lynse.tests.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.config.settings.ApiKeys;
import io.lynse.coordinator.config.ClusterConfig;
import io.lynse.coordinator.config.ClusterConfigFile;
import io.lynse.coordinator.config.CoordinatorSettings;
import io.lynse.coordinator.lease.LeaderCommands;
import io.lynse.coordinator.routing.FailureReports;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.upload.ImageUploader;
import io.lynse.metadata.Command;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.ElementType;
import io.lynse.objectstore.layout.StoredImage;
import io.lynse.objectstore.store.DirectoryObjectStore;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.commands.Commands;
import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/** Tests metadata that is older or newer than two shard groups. Node 0 is the only owner. */
class MetadataMismatchIT {
    private static final int ROWS = 100;
    private static final Map<String, Object> PATIENTS = name("clinic", "patients");
    private static final Map<String, Object> INVOICES = name("billing", "invoices");
    private static final Map<String, Object> ITEMS = name("shop", "items");

    @TempDir Path directory;
    private final List<Integer> ports = FreePorts.find(3);
    private final Map<Integer, Server> nodes = new HashMap<>();
    private final Map<String, Object> properties = new HashMap<>();

    @AfterEach
    void stopNodes() {
        nodes.values().forEach(Server::close);
        nodes.clear();
    }

    @Test
    void aRollbackNeitherServesNorDeletesTheLaterCollections() throws IOException {
        startNode(0, "owner");
        Api intact = startNode(1, "intact");
        try (Server coordinator = startCoordinator("first")) {
            coordinator.api().callWithRetry("/create_database", Map.of("database_name", "shop"));
        }
        Objects.requireNonNull(nodes.remove(0)).close();
        FileSystemUtils.copyRecursively(directory.resolve("owner"), directory.resolve("copy"));
        startNode(0, "owner");
        try (Server coordinator = startCoordinator("first")) {
            fill(coordinator.api(), PATIENTS);
            fill(coordinator.api(), INVOICES);
        }
        int invoices = count(intact, INVOICES);
        assertThat(invoices).isPositive();
        stopNodes();

        startNode(0, "copy");
        try (Server coordinator = startCoordinator("second")) {
            Api api = coordinator.api();
            api.callWithRetry("/cluster/finalize-upgrade", Map.of());
            // A request would wait for the stopped group after this step.
            for (String collection : List.of("items", "carts")) {
                var _ =
                        coordinator
                                .context()
                                .getBean(LeaderCommands.class)
                                .propose(
                                        new Command.DeclareCollection(
                                                new CollectionName("shop", collection),
                                                new CollectionSpec(2, ElementType.FLOAT32, null),
                                                null),
                                        Deadline.after(Server.TIMEOUT));
            }
            intact = startNode(1, "intact");
            coordinator
                    .context()
                    .getBean(FailureReports.class)
                    .reportCatalog(new ShardGroupId("sg0"));

            assertThat(count(api, ITEMS)).isZero();
            await().atMost(Server.TIMEOUT).until(() -> discardCommands(api).size() == 2);
            assertThat(new SampleData(api).status().path("status").asString())
                    .isEqualTo("degraded");
            var billing = Map.of("database_name", "billing");
            api.callWithRetry("/create_database", billing);
            assertThat(api.post("/required_collection", INVOICES).status()).isEqualTo(409);
            api.call("/drop_database", billing);
            assertThat(count(intact, INVOICES)).isEqualTo(invoices);

            long listed =
                    api.clusterInfo()
                            .path("collections")
                            .path("shop/items")
                            .required("collection_id")
                            .asLong();
            assertThat(discard(api, listed)).isEqualTo(404);
            assertThat(discard(api, 0)).isEqualTo(400);

            for (String command : discardCommands(api)) {
                String arguments = command.replace("lynse ", "");
                assertThat(new Commands(api).errorOf(arguments.split(" ")))
                        .containsAnyOf("clinic/patients", "billing/invoices");
                new Commands(api).run((arguments + " --accept-data-loss").split(" "));
            }
            await().atMost(Server.TIMEOUT).until(() -> discardCommands(api).isEmpty());
            fill(api, INVOICES);
            assertThat(count(api, INVOICES)).isEqualTo(ROWS);
        }
    }

    @Test
    void aRestoreKeepsAndNamesACollectionThatWasDroppedAfterTheCheckpoints() throws IOException {
        properties.put("lynse.store.directory", directory.resolve("store").toString());
        properties.put("lynse.store.upload-interval", "1h");
        startNode(0, "first0");
        startNode(1, "first1");
        try (Server coordinator = startCoordinator("first")) {
            Api api = coordinator.api();
            fill(api, ITEMS);
            fill(api, INVOICES);
            JsonNode backup = api.call("/cluster/backup/create", Map.of("name", "checkpoints"));
            while (backup.path("state").asString().equals("running"))
                backup =
                        api.call(
                                "/cluster/backup/progress",
                                Map.of("job", backup.path("job").asString()));
            assertThat(backup.path("state").asString()).isEqualTo("done");
            Path lost = directory.resolve("lost");
            FileSystemUtils.copyRecursively(directory.resolve("store"), lost);

            fill(api, name("shop", "successor"));
            api.call("/drop_collection", ITEMS);
            api.call("/drop_database", Map.of("database_name", "billing"));
            StoredImage image =
                    coordinator
                            .context()
                            .getBean(ImageUploader.class)
                            .storeNow(Deadline.after(Server.TIMEOUT));
            try (var store = new DirectoryObjectStore(lost)) {
                store.put(image.key(), image.encode());
            }
            properties.put("lynse.store.directory", lost.toString());
        }
        stopNodes();

        properties.put("lynse.restore.from-bucket", true);
        startNode(0, "second0");
        startNode(1, "second1");
        try (Server coordinator = startCoordinator("second")) {
            var data = new SampleData(coordinator.api());
            data.awaitReady();
            assertThat(count(coordinator.api(), ITEMS)).isEqualTo(ROWS);
            assertThat(count(coordinator.api(), INVOICES)).isEqualTo(ROWS);
            assertThat(data.status().at("/restore/missing")).isEmpty();
            assertThat(data.status().at("/restore/dropped")).hasSize(2);
            assertThat(new Commands(coordinator.api()).run("status"))
                    .contains("shop/items", "billing/invoices");
        }
    }

    private static int discard(Api api, long id) throws IOException {
        return api.post(
                        "/cluster/discard-shard",
                        Map.of("group", "sg1", "collection_id", id, "accept_data_loss", true))
                .status();
    }

    private static List<String> discardCommands(Api api) throws IOException {
        return api.get("/api/v1/cluster/health")
                .json()
                .findPath("problems")
                .valueStream()
                .filter(problem -> problem.path("code").asString().equals("shard_unknown"))
                .map(problem -> problem.path("command").asString())
                .toList();
    }

    private static Map<String, Object> name(String database, String collection) {
        return Map.of("database_name", database, "collection_name", collection);
    }

    private static void fill(Api api, Map<String, Object> name) throws IOException {
        api.callWithRetry(
                "/create_database",
                Map.of("database_name", Objects.requireNonNull(name.get("database_name"))));
        api.callWithRetry("/required_collection", name);
        api.callWithRetry(
                "/upsert",
                RequestBodies.merge(
                        name,
                        Map.of(
                                "ids",
                                IntStream.range(0, ROWS).boxed().toList(),
                                "vectors",
                                Collections.nCopies(ROWS, List.of(1, 2)))));
    }

    private static int count(Api api, Map<String, Object> name) throws IOException {
        return api.callWithRetry("/count", name).path("count").asInt();
    }

    private Api startNode(int index, String data) {
        Server node =
                Server.node(directory.resolve(data), "127.0.0.1", ports.get(index), properties);
        nodes.put(index, node);
        return node.api();
    }

    private Server startCoordinator(String cache) {
        var groups =
                List.of(
                        Map.of("name", "sg0", "primary", uri(0)),
                        Map.of("name", "sg1", "primary", uri(1)));
        ClusterConfig cluster =
                ClusterConfigFile.parse(
                        directory.resolve("cluster.json"),
                        Api.JSON.writeValueAsString(Map.of("shard_groups", groups)));
        var settings =
                new CoordinatorSettings(
                        cluster,
                        directory.resolve(cache + ".json"),
                        ApiKeys.NONE,
                        "coordinator",
                        uri(2),
                        Duration.ofSeconds(60),
                        List.of(NodeAddress.parse(uri(0))),
                        Server.TIMEOUT);
        return Server.coordinator(
                settings,
                RequestBodies.merge(
                        properties,
                        Map.of(
                                "server.port",
                                ports.get(2),
                                "server.address",
                                "127.0.0.1",
                                "lynse.health.interval",
                                "500ms")));
    }

    private String uri(int index) {
        return "http://127.0.0.1:" + ports.get(index);
    }
}
