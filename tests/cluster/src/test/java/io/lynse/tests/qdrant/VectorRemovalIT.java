package io.lynse.tests.qdrant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lynse.backend.Backend;
import io.lynse.engine.Engine;
import io.lynse.memory.RequestMemory;
import io.lynse.model.attachment.RemovedVectors;
import io.lynse.model.change.RowChange;
import io.lynse.model.change.VectorChanges;
import io.lynse.model.cluster.GrpcPort;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.request.Deadline;
import io.lynse.model.reshard.ContentChecksum;
import io.lynse.model.row.Ids;
import io.lynse.model.row.Vectors;
import io.lynse.model.version.FormatLevel;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.ClusterJson;
import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Removes vectors through both APIs. The JSON has single quotes, and its filters have backticks.
 */
class VectorRemovalIT {
    private static final CollectionName NAME = new CollectionName("qdrant", "c");
    private static final int POINTS = 1_200;
    private static final int DIMENSION = 256;
    private static final String OLD = Collections.nCopies(DIMENSION, 1).toString();
    private static final String WORDS = "{'indices':[1],'values':[1]}";
    private static final String MULTI = "'multivector_config':{'comparator':'max_sim'}";
    private static final List<String> REMOVED = List.of("first", "second", "tokens", "words");

    @TempDir Path directory;

    private final int port = FreePorts.find(1).getFirst();
    private final Api rest = Api.at(port).withTimeout(Server.TIMEOUT);

    @Test
    void aStandaloneNodeChangesItsModel() throws IOException {
        Map<String, ?> store =
                Map.of(
                        "lynse.store.directory",
                        Files.createDirectory(directory.resolve("store")).toString());
        try (Server node = node("a", store)) {
            changeModel(node);
            node.api().call("/cluster/backup/create", Map.of("name", "changed"));
        }
        var restore = new HashMap<String, Object>(store);
        restore.put("lynse.restore.from-backup", "changed");
        try (Server restored = node("b", restore)) {
            await().atMost(Server.TIMEOUT)
                    .until(() -> restored.api().get("/readyz").status() == 200);
            assertThat(backend(restored).catalog().enabledFormatLevel())
                    .isGreaterThanOrEqualTo(FormatLevel.VECTOR_STORAGE.number());
            assertChanged(restored);
            call(restored, "/restore_collection", ",'snapshot_path':'s','overwrite':true")
                    .orFail("restore");
            assertChanged(restored);
            awaitFreed("b");
        }
    }

    @Test
    void aClusterChangesItsModel() throws IOException {
        List<Integer> ports = FreePorts.find(3);
        try (Server primary = shard("a", ports.get(0));
                Server replica = shard("b", ports.get(1));
                Server _ = shard("c", ports.get(2));
                Server coordinator =
                        Server.coordinator(
                                ClusterJson.write(
                                        directory, List.of(uri(ports.get(0)), uri(ports.get(2)))),
                                directory.resolve("cache.json"),
                                settings(Map.of()))) {
            coordinator
                    .api()
                    .postWithRetry(
                            "/cluster/add-replica",
                            Map.of("group", "sg0", "uri", uri(ports.get(1))))
                    .orFail("add");
            assertOnlyRetriesWriteARemovedVector(coordinator);
            changeModel(coordinator);
            assertChanged(coordinator);
            await().atMost(Server.TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> checksum(primary).equals(checksum(replica)));
            for (String node : List.of("a", "b", "c")) awaitFreed(node);

            call(coordinator, "/cluster/reshard", ",'shards':1,'force':true").orFail("reshard");
            await().atMost(Server.TIMEOUT)
                    .until(() ->
                            qdrant("GET", "", "").at("/config/params/shard_number").asInt() == 1);
            assertChanged(coordinator);
            call(coordinator, "/drop_collection", "").orFail("drop");
            call(coordinator, "/restore_collection", ",'snapshot_path':'s'").orFail("restore");
            assertChanged(coordinator);
        }
    }

    @Test
    void theNativeApiRemovesVectorsAfterTheFinalization() throws IOException {
        String sparse = "'attachments':[{'named_sparse':{'s':" + WORDS + "}}]";
        try (Server node = node("a", Map.of())) {
            node.api().call("/create_database", Map.of("database_name", "qdrant"));
            expect(
                    node,
                    """
                    200 /required_collection 'dim':1
                    200 /create_vector_field 'field_name':'f','dim':1
                    200 /create_vector_field 'field_name':'g','dim':1
                    200 /replace 'ids':[1],'vectors':[[7]],'fields':[{'n':1}],%s
                    200 /update 'ids':[1],'attachments':[{'named':{'f':[8],'g':[9]}}]
                    200 /delete 'ids':[1]
                    """
                            .formatted(sparse));
        }
        for (int level = FormatLevel.VECTOR_STORAGE.number();
                level <= FormatLevel.CURRENT.number();
                level++) Files.delete(directory.resolve("a/finalized-" + level));
        try (Server node = node("a", Map.of())) {
            expect(node, "409 /remove_vector_field 'field_name':'f'");
            node.api().call("/cluster/finalize-upgrade", Map.of());
            expect(
                    node,
                    """
                    400 /required_collection 'properties':{'lynse.removed.field.g':'removed'}
                    400 /remove_vector_field 'field_name':'unknown'
                    400 /remove_vector_field 'field_name':'','sparse':true
                    200 /remove_vector_field 'field_name':'f'
                    200 /remove_vector_field 'field_name':'f'
                    200 /remove_vector_field 'field_name':'s','sparse':true
                    200 /remove_vector_field 'field_name':'default'
                    400 /create_vector_field 'field_name':'f','dim':1
                    400 /upsert 'ids':[2],'vectors':[[1]]
                    400 /replace 'ids':[2],'vectors':[[1]]
                    200 /replace 'ids':[2],'vectors':[[0]],'attachments':[{'no_vector':true,'named':{'g':[1]}}]
                    400 /update 'ids':[2],'vectors':[[1]]
                    400 /update 'ids':[2],%s
                    400 /delete 'where':'NOT has_vector()'
                    400 /delete 'where':'NOT has_vector(`f`)'
                    400 /update 'ids':[2],'overwrite':{},'where':'NOT has_sparse(`s`)'
                    200 /delete 'ids':[2],'where':'NOT has_vector(`g`) OR has_sparse()'
                    400 /search 'vector':[1]
                    400 /search 'vector':[1],'vector_field':'f'
                    200 /search 'vector':[1],'vector_field':'g'
                    400 /build_index 'index_mode':'HNSW-IP'
                    """
                            .formatted(sparse));
            assertThat(call(node, "/list_vector_fields", "").params().findValuesAsString("name"))
                    .containsExactly("g");
            awaitGreen();
            assertThat(qdrant("POST", "/points/count", "{}").required("count").asInt()).isOne();
            expect(node, "200 /restore 'ids':[1]");
            assertThat(storedVectors(node).get(0).toString())
                    .isEqualTo("{\"named\":{\"g\":[9.0]},\"no_vector\":true}");
        }
    }

    @Test
    void aRemovalDropsTheSettingsOfTheOtherApi() throws IOException {
        try (Server node = node("a", Map.of())) {
            qdrant(
                    "PUT",
                    "",
                    "{'vectors':{'v':{'size':1,'distance':'Dot'}},'sparse_vectors':{'s':{}}}");
            var catalog = backend(node).catalog();
            catalog.updateProperties(
                    NAME, Map.of("embed_field", "text"), List.of(), Deadline.after(Server.TIMEOUT));

            qdrant("DELETE", "/vectors/v", "");
            expect(node, "200 /remove_vector_field 'field_name':'s','sparse':true");

            assertThat(catalog.properties(NAME))
                    .doesNotContainKeys("embed_field", "qdrant.sparse.s");
        }
    }

    @Test
    void theNativeApiRemovesTheUnnamedVector() throws IOException {
        try (Server node = node("a", Map.of())) {
            qdrant("PUT", "", "{'vectors':{'size':1,'distance':'Dot'}}");
            qdrant("PUT", "/vectors/new", "{'dense':{'size':1,'distance':'Dot'}}");

            expect(node, "200 /remove_vector_field 'field_name':'default'");

            qdrant("PUT", "/points", points(1, "'vector':{'new':[1]}"));
            assertThat(qdrant("GET", "", "").at("/config/params/vectors").propertyNames())
                    .containsExactly("new");
        }
    }

    @Test
    void aCollectionWithARemovedVectorIsExported() throws IOException {
        try (Server node = node("a", Map.of())) {
            createWithOneRow(node);
            expect(node, "200 /remove_vector_field 'field_name':'s','sparse':true");

            expect(node, "200 /export_collection 'export_path':'e'");
        }
    }

    @Test
    void aRemovalDuringThePreparationOfAnUpdateRefusesIt() throws IOException {
        try (Server node = node("a", Map.of())) {
            createWithOneRow(node);
            Backend backend = backend(node);
            var main =
                    new VectorChanges(
                            Vectors.of(new float[] {2}),
                            List.of(),
                            List.of(),
                            null,
                            false,
                            Map.of(),
                            List.of());
            var update =
                    new RowChange.Patch(
                            Ids.range(0, 100), List.of(), Collections.nCopies(100, main), null);
            // The preparation is the first step that reads the clock.
            LongSupplier removingClock =
                    () -> {
                        backend.catalog()
                                .updateProperties(
                                        NAME,
                                        RemovedVectors.main().removal().set().values(),
                                        List.of(),
                                        Deadline.after(Server.TIMEOUT));
                        return 0;
                    };
            var deadline = new Deadline(Server.TIMEOUT.toNanos(), removingClock);

            assertThatThrownBy(() ->
                            backend.writes()
                                    .change(
                                            NAME,
                                            update,
                                            null,
                                            RequestMemory.unbounded(),
                                            deadline))
                    .hasMessageContaining("removed");
        }
    }

    private static void assertOnlyRetriesWriteARemovedVector(Server server) throws IOException {
        createWithOneRow(server);
        List<String> paths = List.of("/upsert", "/replace");
        for (String path : paths) writeWithKey(server, path, "old").orFail(path);
        expect(server, "200 /remove_vector_field 'field_name':'default'");
        for (String path : paths) {
            writeWithKey(server, path, "old").orFail("retry");
            assertThat(writeWithKey(server, path, "new").status()).isEqualTo(400);
        }
        call(server, "/drop_collection", "").orFail("drop");
    }

    private static ApiResponse writeWithKey(Server server, String path, String key)
            throws IOException {
        String body =
                "{'database_name':'qdrant','collection_name':'c','ids':[1,2,3,4],'vectors':[[1],[2],[3],[4]]}";
        return server.api()
                .send(
                        "POST",
                        path,
                        Map.of("Content-Type", "application/json", "Idempotency-Key", key + path),
                        body.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }

    private static void createWithOneRow(Server server) throws IOException {
        server.api().callWithRetry("/create_database", Map.of("database_name", "qdrant"));
        expect(server, "200 /required_collection 'dim':1");
        expect(server, "200 /upsert 'ids':[1],'vectors':[[1]]");
    }

    private static Backend backend(Server server) {
        return server.context().getBean(Backend.class);
    }

    /** Replaces all vectors, adds their names again for point 0, and takes a snapshot. */
    private void changeModel(Server server) throws IOException {
        server.api().callWithRetry("/create_database", Map.of("database_name", "qdrant"));
        qdrant(
                "PUT",
                "",
                """
                {'vectors':{'first':{%1$s},'second':{%1$s},'tokens':{%1$s,%2$s}},
                 'sparse_vectors':{'words':{}},'shard_number':2}
                """
                        .formatted("'size':" + DIMENSION + ",'distance':'Dot'", MULTI));
        qdrant("PUT", "/points", points(POINTS, "'payload':{'n':$}," + vectors(OLD)));
        qdrant("PUT", "/vectors/new", "{'dense':{'size':1,'distance':'Euclid'}}");
        qdrant("PUT", "/points/vectors", points(POINTS, "'vector':{'new':[$]}"));
        for (int round = 0; round < 2; round++) {
            for (String name : REMOVED) qdrant("DELETE", "/vectors/" + name, "");
            qdrant("DELETE", "/vectors/unknown", "");
            assertThat(qdrant("GET", "/points/0", "").required("vector").propertyNames())
                    .containsExactly("new");
            assertThat(send(rest, "PUT", "/collections/c/points", points(1, vectors(OLD))).status())
                    .isEqualTo(400);
            qdrant("PUT", "/vectors/first", "{'dense':{'size':1,'distance':'Dot'}}");
            qdrant("PUT", "/vectors/second", "{'dense':{'size':1,'distance':'Dot'}}");
            qdrant("PUT", "/vectors/tokens", "{'dense':{'size':1,'distance':'Dot'," + MULTI + "}}");
            qdrant("PUT", "/vectors/words", "{'sparse':{'modifier':'idf'}}");
            qdrant("PUT", "/points/vectors", points(1, vectors("[2]")));
            assertQueries();
        }
        call(server, "/snapshot_collection", ",'snapshot_path':'s'").orFail("snapshot");
    }

    private void assertChanged(Server server) throws IOException {
        assertQueries();
        awaitGreen();
        assertQueries();
        assertThat(storedVectors(server).valueStream())
                .hasSize(POINTS - 1)
                .allSatisfy(row -> {
                    assertThat(row.propertyNames()).containsOnly("named", "no_vector");
                    assertThat(row.required("named").propertyNames()).containsOnly("new");
                });
    }

    private void assertQueries() throws IOException {
        assertThat(ids("'query':[700.1],'using':'new','limit':3"))
                .containsExactly("700", "701", "699");
        assertThat(qdrant("GET", "/points/0", "").required("vector").propertyNames())
                .containsAll(REMOVED);
        JsonNode other = qdrant("GET", "/points/700", "");
        assertThat(other.required("vector").propertyNames()).containsExactly("new");
        assertThat(other.requiredAt("/payload/n").asInt()).isEqualTo(700);
        for (String name : REMOVED) {
            String query = Map.of("words", WORDS, "tokens", "[[1]]").getOrDefault(name, "[1]");
            assertThat(ids("'query':" + query + ",'using':'" + name + "'")).containsExactly("0");
            assertThat(ids("'filter':{'must':{'has_vector':'" + name + "'}}")).containsExactly("0");
        }
    }

    private static JsonNode storedVectors(Server server) throws IOException {
        return call(
                        server,
                        "/query_vectors",
                        ",'include_attachments':true,'where':'n > 0','limit':" + POINTS)
                .orFail("read")
                .params()
                .required("attachments");
    }

    private void awaitGreen() {
        await().atMost(Server.TIMEOUT)
                .until(() -> qdrant("GET", "", "").required("status").asString().equals("green"));
    }

    /** Waits until a node's collections take a third of the space of the old dense vectors. */
    private void awaitFreed(String node) {
        await().atMost(Server.TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> {
                    try (Stream<Path> files =
                            Files.walk(directory.resolve(node + "/collections"))) {
                        assertThat(files.mapToLong(file -> file.toFile().length()).sum())
                                .isBetween(POINTS * 16L, 4L * POINTS * DIMENSION);
                    }
                });
    }

    private static ContentChecksum checksum(Server node) {
        Engine engine = node.context().getBean(Engine.class);
        return engine.generations()
                .checksum(
                        engine.catalog().collections().getFirst().id(),
                        RequestMemory.unbounded(),
                        Deadline.after(Server.TIMEOUT));
    }

    private static String vectors(String dense) {
        return "'vector':{'first':%1$s,'second':%1$s,'tokens':[%1$s],'words':%2$s}"
                .formatted(dense, WORDS);
    }

    /** In the members of a point, $ stands for its id. */
    private static String points(int count, String members) {
        return IntStream.range(0, count)
                .mapToObj(id -> ("{'id':$," + members + "}").replace("$", Integer.toString(id)))
                .collect(Collectors.joining(",", "{'points':[", "]}"));
    }

    private List<String> ids(String query) throws IOException {
        return qdrant("POST", "/points/query", "{" + query + "}").findValuesAsString("id");
    }

    private JsonNode qdrant(String method, String path, String body) throws IOException {
        return send(rest, method, "/collections/c" + path, body)
                .orFail(path)
                .json()
                .required("result");
    }

    /** Each line has a status, a native route and the members of its request. */
    private static void expect(Server server, String requests) throws IOException {
        for (String line : requests.lines().toList()) {
            String[] parts = line.split(" ", 3);
            ApiResponse response = call(server, parts[1], "," + parts[2]);
            assertThat(response.status())
                    .as("%s: %s", line, response.text())
                    .isEqualTo(Integer.parseInt(parts[0]));
        }
    }

    private static ApiResponse call(Server server, String path, String more) throws IOException {
        return send(
                server.api(),
                "POST",
                path,
                "{'database_name':'qdrant','collection_name':'c'" + more + "}");
    }

    private static ApiResponse send(Api api, String method, String path, String body)
            throws IOException {
        return api.send(
                method,
                path,
                Map.of("Content-Type", "application/json"),
                body.replace('\'', '"').replace('`', '\'').getBytes(StandardCharsets.UTF_8));
    }

    private Server node(String name, Map<String, ?> more) {
        return Server.node(directory.resolve(name), settings(more));
    }

    private Server shard(String name, int httpPort) {
        return Server.node(
                directory.resolve(name),
                "127.0.0.1",
                httpPort,
                Map.of("lynse.grpc.port", GrpcPort.of(httpPort)));
    }

    private static String uri(int httpPort) {
        return "http://127.0.0.1:" + httpPort;
    }

    private Map<String, ?> settings(Map<String, ?> more) {
        var settings = new HashMap<String, Object>(more);
        settings.put("lynse.qdrant.http-port", port);
        settings.put("lynse.snapshot-root", directory.resolve("snapshots").toString());
        return settings;
    }
}
