package io.lynse.tests.qdrant;

import static io.lynse.tests.qdrant.CollectionNamesIT.send;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.Layout;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.ShardNodes;

import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Checks the index files of every member. No query runs, so only a declaration can cause a file.
 */
class DeclaredIndexesIT {
    private static final String PATH = "/collections/items";
    private static final int POINTS = 2_100;

    @TempDir Path directory;
    private final Deque<Runnable> stops = new ArrayDeque<>();

    /**
     * A running layout.
     *
     * @param members the data directories. The last member is a replica if the layout has one.
     * @param lastMember the HTTP API of the last member
     * @param restart runs an action while the last member is stopped
     */
    private record Deployment(
            Api api, Api rest, List<Path> members, Api lastMember, Consumer<Runnable> restart) {}

    @AfterEach
    void stop() {
        stops.forEach(Runnable::run);
    }

    @ParameterizedTest
    @EnumSource
    void everyMemberHasTheDeclaredIndexes(Layout layout) throws IOException {
        Deployment deployment = start(layout);
        load(deployment.rest());
        checkNativeDeclarations(deployment);

        createIndex(deployment.rest());
        for (Path member : deployment.members()) assertThat(indexFiles(member)).isNotEmpty();
        Path member = deployment.members().getLast();
        List<Path> files = indexFiles(member);
        checkFailedBuild(deployment, files);

        deployment
                .restart()
                .accept(() -> files.forEach(file -> assertThat(file.toFile().delete()).isTrue()));
        // The status omits a replica until it has rejoined the in-sync set.
        if (layout == Layout.COORDINATOR)
            eventually().until(() -> indexFiles(member).equals(files));
        awaitGreen(deployment.rest());
        assertThat(indexFiles(member)).isEqualTo(files);

        String snapshot =
                send(deployment.rest(), "POST", PATH + "/snapshots", "")
                        .json()
                        .at("/result/name")
                        .asString();
        send(
                        deployment.rest(),
                        "PUT",
                        PATH + "/snapshots/recover",
                        "{'location': 'file:///" + snapshot + "'}")
                .orFail("recover");
        // The snapshot's scan can add an index of the ids to the replaced shard.
        Path replaced = files.getFirst().getParent();
        eventually()
                .until(() ->
                        indexFiles(member).stream().anyMatch(file -> !file.startsWith(replaced)));
        if (layout == Layout.EQUAL_NODE) checkResharding(deployment);
    }

    private static void checkNativeDeclarations(Deployment deployment) throws IOException {
        setProperties(
                deployment,
                Map.of(
                        "lynse.bm25.main",
                        "tenant",
                        "lynse.index.a",
                        "unknown",
                        "lynse.index.[",
                        "value"));
        for (Path member : deployment.members())
            eventually().until(() -> !indexFiles(member).isEmpty());
        setProperties(deployment, Map.of("lynse.bm25.main", ""));
        awaitNoFiles(deployment);
    }

    private static void checkFailedBuild(Deployment deployment, List<Path> files)
            throws IOException {
        Api rest = deployment.rest();
        send(rest, "DELETE", PATH + "/index/tenant", "").orFail("delete the index");
        awaitNoFiles(deployment);
        // A directory in its place prevents the member from writing the file.
        Files.createDirectories(files.getFirst().resolve("obstacle"));
        createIndex(rest);
        JsonNode info = describe(rest);
        assertThat(info.required("status").asString()).isEqualTo("red");
        assertThat(info.requiredAt("/payload_schema/tenant/points").asInt()).isZero();
        assertThat(deployment.lastMember().get("/metrics").text())
                .contains("lynse_index_problem{cause=\"disk\"");
        Files.move(files.getFirst(), deployment.members().getLast().resolveSibling("obstacle"));
        awaitGreen(rest);
    }

    private static void checkResharding(Deployment deployment) throws IOException {
        Path node = deployment.members().getFirst();
        List<Path> before = indexFiles(node).stream().map(Path::getParent).toList();
        var request =
                Map.of(
                        "database_name",
                        "qdrant",
                        "collection_name",
                        "items",
                        "shards",
                        2,
                        "force",
                        true);
        eventually()
                .untilAsserted(
                        () -> deployment.api().post("/cluster/reshard", request).orFail("reshard"));
        eventually()
                .until(() ->
                        indexFiles(node).stream()
                                        .map(Path::getParent)
                                        .distinct()
                                        .filter(shard -> !before.contains(shard))
                                        .count()
                                == 2);
        awaitGreen(deployment.rest());
    }

    private static void load(Api rest) throws IOException {
        eventually()
                .untilAsserted(() ->
                        send(
                                        rest,
                                        "PUT",
                                        PATH,
                                        "{'vectors': {'size': 1, 'distance': 'Dot'},"
                                                + " 'shard_number': 1, 'hnsw_config': {'m':"
                                                + " 0}}")
                                .orFail("create"));
        String point = "{'id': %d, 'vector': [1], 'payload': {'tenant': 't%d', 'padding': '%s'}}";
        String points =
                IntStream.range(0, POINTS)
                        .mapToObj(id -> point.formatted(id, id % 7, "x".repeat(4_000)))
                        .collect(Collectors.joining(","));
        send(rest, "PUT", PATH + "/points", "{'points': [" + points + "]}").orFail("upsert");
    }

    private static void setProperties(Deployment deployment, Map<String, String> properties)
            throws IOException {
        deployment
                .api()
                .call(
                        "/required_collection",
                        Map.of(
                                "database_name",
                                "qdrant",
                                "collection_name",
                                "items",
                                "properties",
                                properties));
    }

    private static void createIndex(Api rest) throws IOException {
        send(
                        rest,
                        "PUT",
                        PATH + "/index?wait=true&timeout=300",
                        "{'field_name': 'tenant', 'field_schema': 'keyword'}")
                .orFail("create the index");
    }

    private static JsonNode describe(Api rest) throws IOException {
        return rest.get(PATH).json().required("result");
    }

    private static void awaitGreen(Api rest) {
        JsonNode info =
                eventually()
                        .until(
                                () -> describe(rest),
                                result -> result.required("status").asString().equals("green"));
        assertThat(info.requiredAt("/payload_schema/tenant/points").asInt()).isEqualTo(POINTS);
    }

    private static void awaitNoFiles(Deployment deployment) {
        for (Path member : deployment.members())
            eventually().until(() -> indexFiles(member).isEmpty());
    }

    private static ConditionFactory eventually() {
        return await().atMost(Server.TIMEOUT).ignoreExceptions();
    }

    /** Unlike {@link Files#walk}, this tolerates files that the member deletes meanwhile. */
    private static List<Path> indexFiles(Path path) {
        String[] names = path.toFile().list();
        if (names == null) return path.toString().endsWith(".index") ? List.of(path) : List.of();
        return Stream.of(names)
                .sorted()
                .flatMap(name -> indexFiles(path.resolve(name)).stream())
                .toList();
    }

    private Deployment start(Layout layout) throws IOException {
        List<Integer> ports = FreePorts.find(3);
        Api rest = Api.at(ports.get(1)).withTimeout(Server.TIMEOUT);
        Path data = directory.resolve("data");
        Map<String, ?> settings =
                Map.of(
                        "lynse.qdrant.http-port",
                        ports.get(1),
                        "lynse.snapshot-root",
                        directory.resolve("snapshots").toString(),
                        "lynse.health.failures",
                        60);
        return switch (layout) {
            case STANDALONE ->
                    startNode(
                            rest,
                            data,
                            () -> Server.node(data, "127.0.0.1", ports.get(0), settings));
            case COORDINATOR -> startCluster(rest, settings);
            case EQUAL_NODE -> {
                Path config =
                        Files.writeString(
                                directory.resolve("node.yaml"),
                                """
                                qdrant: {http_port: %d}
                                cluster:
                                  node_id: only
                                  roles: [meta, ingest, query]
                                  seeds: ["127.0.0.1:%d"]
                                  grpc_port: %d
                                  groups: 2
                                  replication_factor: 1
                                """
                                        .formatted(ports.get(1), ports.get(2), ports.get(2)));
                yield startNode(
                        rest,
                        data,
                        () -> Server.equalNode(config, data, "127.0.0.1", ports.get(0)));
            }
        };
    }

    private Deployment startNode(Api rest, Path data, Supplier<Server> start) {
        Server first = start.get();
        stops.push(first::close);
        return new Deployment(
                first.api(),
                rest,
                List.of(data),
                first.api(),
                whileStopped -> {
                    stops.pop().run();
                    whileStopped.run();
                    stops.push(start.get()::close);
                });
    }

    private Deployment startCluster(Api rest, Map<String, ?> settings) throws IOException {
        var nodes = new ShardNodes(directory, 2);
        stops.push(nodes::close);
        List<String> uris = nodes.uris();
        var group = Map.of("name", "sg0", "primary", uris.get(0), "replicas", uris.subList(1, 2));
        Path config =
                Files.writeString(
                        directory.resolve("cluster.json"),
                        Api.JSON.writeValueAsString(
                                Map.of(
                                        "shard_groups",
                                        List.of(group),
                                        "metadata_owners",
                                        uris.subList(0, 1))));
        Server coordinator = Server.coordinator(config, directory.resolve("cache.json"), settings);
        stops.push(coordinator::close);
        return new Deployment(
                coordinator.api(),
                rest,
                List.of(nodes.directory(0), nodes.directory(1)),
                Api.at(nodes.addresses().get(1).httpPort()).withTimeout(Server.TIMEOUT),
                whileStopped -> {
                    nodes.stop(1);
                    whileStopped.run();
                    nodes.start(1);
                });
    }
}
