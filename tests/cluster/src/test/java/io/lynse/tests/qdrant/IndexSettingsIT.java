package io.lynse.tests.qdrant;

import static io.lynse.tests.qdrant.CollectionNamesIT.send;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.backend.Backend;
import io.lynse.coordinator.config.ClusterConfigFile;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.version.FormatLevel;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.ClusterJson;
import io.lynse.tests.inprocess.OlderCluster;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.ShardNodes;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Qdrant's index settings, from the request to the engine. The JSON has single quotes. */
class IndexSettingsIT {
    private static final String PATH = "/collections/c";
    private static final String PLAIN = "HNSW-IP {}";
    private static final String ON_DISK = "HNSW-IP {on_disk=1}";
    private static final String BINARY = "'quantization_config':{'binary':{}}";

    /** Enough for a graph. */
    private static final int POINTS = 2_100;

    /** Each line has a route and a body, in which $ stands for the vector name and the options. */
    private static final String QUERIES =
            """
            query | 'query':[1,2,3,4],$
            query | 'query':7,'offset':5,'score_threshold':0.6,'with_vector':true,$
            query | 'query':7,'filter':{'must':{'key':'tenant','match':{'value':'t3'}}},$
            query | 'query':{'recommend':{'positive':[1,2],'negative':[3]}},$
            query | 'query':{'recommend':{'positive':[1,2],'negative':[3],'strategy':'best_score'}},$
            query | 'query':{'recommend':{'positive':[1,2],'negative':[3],'strategy':'sum_scores'}},$
            query | 'query':{'discover':{'target':1,'context':[{'positive':2,'negative':3}]}},$
            query | 'query':{'context':[{'positive':2,'negative':3}]},$
            query | 'query':{'relevance_feedback':{'target':1,'feedback':[{'example':2,'score':1},{'example':3,'score':0}],'strategy':{'naive':{'a':1,'b':1,'c':1}}}},$
            query | 'query':{'nearest':7,'mmr':{'diversity':0.5,'candidates_limit':30}},$
            query | 'prefetch':{'query':1,$},'query':2,$
            query | 'prefetch':[{'query':1,$},{'query':2,$}],'query':{'fusion':'dbsf'}
            query/groups | 'query':7,'group_by':'tenant','limit':3,$
            """;

    @TempDir Path directory;

    private final int port = FreePorts.find(1).getFirst();
    private final Api rest = Api.at(port).withTimeout(Server.TIMEOUT);

    @Test
    void aLoadWithoutLinksIsSearchedExactlyAndIndexedAfterwards() throws IOException {
        try (Server _ = node()) {
            for (String distance : List.of("Cosine", "Dot", "Euclid", "Manhattan")) {
                create(distance, "'hnsw_config':{'m':0,'ef_construct':16}");
                upsert(POINTS);
                awaitGreen();
                List<JsonNode> scanned = results("'hnsw_ef':1");

                update("'hnsw_config':{'m':16}");

                assertThat(awaitGreen().required("indexed_vectors_count").asInt())
                        .isEqualTo(POINTS);
                assertThat(results("'exact':true")).as(distance).isEqualTo(scanned);

                update("'hnsw_config':{'m':0}");

                assertThat(results("'hnsw_ef':1")).as(distance).isEqualTo(scanned);
                send(rest, "DELETE", PATH, "").orFail("delete");
            }
        }
    }

    @Test
    void settingsReachEveryVectorOfAnEmptyCollection() throws IOException {
        try (Server node = node()) {
            create("Dot", "'hnsw_config':{'m':0}");
            assertThat(indexes(node, "c")).containsExactly("FLAT-IP-SQ8 {}", "FLAT-IP-SQ8 {}");

            update("'hnsw_config':{'m':8},'vectors':{'b':{'hnsw_config':{'m':4},'on_disk':true}}");
            addVector();

            assertThat(indexes(node, "c"))
                    .containsExactly("HNSW-IP {m=8}", "HNSW-IP {m=4, on_disk=1}", "HNSW-IP {m=8}");
            assertThat(
                            callNative(node, "/list_vector_fields", "c", ",'include_params':true")
                                    .text())
                    .contains("\"on_disk\":true");
        }
    }

    @Test
    void onDiskStartsAfterTheFinalization() throws IOException {
        try (Server fresh = node()) {
            create("Dot", BINARY);
            upsert(3);
            callNative(fresh, "/snapshot_collection", "c", ",'snapshot_path':'s'")
                    .orFail("snapshot");
            send(rest, "DELETE", PATH, "").orFail("delete");
        }
        Path manifest = directory.resolve("snapshots/s/snapshot_manifest.json");
        assertThat(JsonMapper.shared().readTree(manifest).required("version").asInt()).isEqualTo(4);

        for (int level = FormatLevel.VECTOR_STORAGE.number();
                level <= FormatLevel.CURRENT.number();
                level++) Files.delete(directory.resolve("node/finalized-" + level));
        try (Server upgraded = node()) {
            assertGated(upgraded);
        }
        try (Server restarted = node()) {
            assertThat(indexes(restarted, "c")).containsOnly(ON_DISK);
        }
        try (var nodes = new ShardNodes(directory.resolve("shards"), 1)) {
            Path config = ClusterJson.write(directory, nodes.uris());
            OlderCluster.form(
                    ClusterConfigFile.read(config), nodes.addresses().getFirst(), directory);
            try (Server upgraded =
                    Server.coordinator(config, directory.resolve("cache.json"), settings())) {
                await().atMost(Server.TIMEOUT)
                        .untilAsserted(() ->
                                upgraded.api()
                                        .call(
                                                "/create_database",
                                                Map.of("database_name", "qdrant")));
                assertGated(upgraded);
            }
        }
    }

    private void assertGated(Server server) throws IOException {
        create("Dot", BINARY);
        addVector();
        update(BINARY);
        upsert(3);
        assertThat(buildOnDisk(server, "default").status()).isEqualTo(409);
        assertThat(buildOnDisk(server, "b").status()).isEqualTo(409);
        assertThat(indexes(server, "c")).containsExactly(PLAIN, PLAIN, PLAIN);
        assertThat(restoredIndexes(server, "before")).containsExactly(PLAIN, PLAIN);

        server.api().postWithRetry("/cluster/finalize-upgrade", Map.of()).orFail("finalize");

        update("'optimizers_config':{'indexing_threshold':0}");
        assertThat(indexes(server, "c")).containsOnly(PLAIN);
        buildOnDisk(server, "default").orFail("build");
        buildOnDisk(server, "b").orFail("build");
        assertThat(indexes(server, "c")).containsExactly(ON_DISK, ON_DISK, PLAIN);
        update("'quantization_config':'Disabled'");
        assertThat(indexes(server, "c")).containsOnly(PLAIN);
        update(BINARY);
        assertThat(indexes(server, "c")).containsOnly(ON_DISK);
        assertThat(restoredIndexes(server, "after")).containsExactly(ON_DISK, ON_DISK);
    }

    private static ApiResponse buildOnDisk(Server server, String field) throws IOException {
        return callNative(
                server,
                "/build_vector_field_index",
                "c",
                ",'index_mode':'HNSW-IP','params':{'on_disk':true},'field_name':'" + field + "'");
    }

    private static List<String> restoredIndexes(Server server, String name) throws IOException {
        callNative(server, "/restore_collection", name, ",'snapshot_path':'s'").orFail("restore");
        return indexes(server, name);
    }

    private static ApiResponse callNative(Server server, String path, String name, String more)
            throws IOException {
        return send(
                server.api(),
                "POST",
                path,
                "{'database_name':'qdrant','collection_name':'" + name + "'" + more + "}");
    }

    private static List<String> indexes(Server server, String collection) {
        Backend backend = server.context().getBean("backend", Backend.class);
        var name = new CollectionName("qdrant", collection);
        var mode = Objects.requireNonNull(backend.catalog().describeCollection(name).indexMode());
        var indexes = new ArrayList<String>();
        indexes.add(mode.text() + " " + backend.catalog().indexParameters(name).byName());
        for (VectorField field : backend.vectorFields().listVectorFields(name)) {
            indexes.add(field.indexMode().text() + " " + field.parameters().byName());
        }
        return indexes;
    }

    private List<JsonNode> results(String params) throws IOException {
        var results = new ArrayList<JsonNode>();
        for (String line : QUERIES.lines().toList()) {
            String[] parts = line.split(" \\| ", 2);
            for (String vector : List.of("a", "b")) {
                String body =
                        parts[1].replace("$", "'using':'" + vector + "','params':{" + params + "}");
                JsonNode result =
                        send(rest, "POST", PATH + "/points/" + parts[0], "{" + body + "}")
                                .orFail(body)
                                .json()
                                .required("result");
                assertThat(result.findValues("score")).as(body).isNotEmpty();
                results.add(result);
            }
        }
        return results;
    }

    private JsonNode awaitGreen() {
        return await().atMost(Server.TIMEOUT)
                .until(
                        () -> rest.get(PATH).json().required("result"),
                        result -> result.required("status").asString().equals("green"));
    }

    private void create(String distance, String settings) throws IOException {
        String vector = "{'size':4,'distance':'" + distance + "'}";
        send(
                        rest,
                        "PUT",
                        PATH,
                        "{'vectors':{'a':%s,'b':%s},%s}".formatted(vector, vector, settings))
                .orFail("create");
    }

    private void addVector() throws IOException {
        send(rest, "PUT", PATH + "/vectors/c", "{'dense':{'size':4,'distance':'Dot'}}")
                .orFail("add vector");
    }

    private void update(String settings) throws IOException {
        send(rest, "PATCH", PATH, "{" + settings + "}").orFail("update");
    }

    private void upsert(int count) throws IOException {
        var random = new Random(1);
        String point = "{'id':%s,'vector':{'a':%s,'b':%s},'payload':{'tenant':'t%s'}}";
        String points =
                IntStream.range(0, count)
                        .mapToObj(id -> point.formatted(id, vector(random), vector(random), id % 7))
                        .collect(Collectors.joining(","));
        send(rest, "PUT", PATH + "/points", "{'points':[" + points + "]}").orFail("upsert");
    }

    private static String vector(Random random) {
        return Arrays.toString(random.doubles(4).toArray());
    }

    private Server node() {
        return Server.node(directory.resolve("node"), settings());
    }

    private Map<String, ?> settings() {
        return Map.of(
                "lynse.qdrant.http-port",
                port,
                "lynse.snapshot-root",
                directory.resolve("snapshots").toString());
    }
}
