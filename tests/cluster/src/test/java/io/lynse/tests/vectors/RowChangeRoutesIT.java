package io.lynse.tests.vectors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.cli.adopt.Adoption;
import io.lynse.cli.adopt.AdoptionPrinter;
import io.lynse.cli.adopt.Endpoint;
import io.lynse.cli.client.LogsClient;
import io.lynse.cli.client.LynseClient;
import io.lynse.model.collection.CollectionName;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.ShardNodes;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Uses {@code /replace} and {@code /update} on real engines, and compares the backend with a {@link
 * RowModel}. The JSON in this class has single quotes.
 */
class RowChangeRoutesIT {
    /** These ids are in both shard groups. Their order is not ascending. */
    private static final List<Integer> IDS =
            IntStream.range(0, 20).map(i -> 19 - i).boxed().toList();

    private static final String ALL = "'ids':" + IDS;
    private static final String ALL_VECTORS =
            "'vectors':" + IDS.stream().map(id -> List.of(id, 1)).toList();

    private static final String NAMED_SPARSE =
            "'named_sparse':{'empty':{'indices':[],'values':[]},'image':{'indices':[1,4294967295],'values':[0.0,0.5]}}";

    @TempDir Path directory;

    @Test
    void aStandaloneNodeReplacesAndUpdatesRows() throws IOException {
        try (Server node =
                Server.node(
                        directory.resolve("data"),
                        "127.0.0.1",
                        FreePorts.find(1).getFirst(),
                        Map.of("lynse.snapshot-root", directory.resolve("snapshots").toString()))) {
            checkRoutes(node.api());
            checkSnapshots(node.api());
            checkAdoption(node.api());
            checkBackend(node);
        }
    }

    @Test
    void aClusterDoesTheSameAndAppliesARetryAfterAFailoverOnce() throws IOException {
        try (var nodes = new ShardNodes(directory.resolve("nodes"), 3)) {
            List<String> uris = nodes.uris();
            Path config =
                    Files.writeString(
                            directory.resolve("cluster.json"),
                            """
                            {"shard_groups": [{"name": "sg0", "primary": "%1$s", "replicas": ["%2$s"]},
                                              {"name": "sg1", "primary": "%3$s", "replicas": []}],
                             "bucket_count": 64, "metadata_owners": ["%3$s"]}
                            """
                                    .formatted(uris.get(0), uris.get(1), uris.get(2)));
            try (Server coordinator = Server.coordinator(config, directory.resolve("cache.json"))) {
                Api api = coordinator.api();
                awaitHealthy(api);
                checkRoutes(api);
                checkBackend(coordinator);

                String first = ALL + ",'set':{'version':1,'first':true},'where':'version = 0'";
                assertThat(changed(api, "/replace", ALL + "," + ALL_VECTORS)).isEqualTo(20);
                assertThat(changed(api, "/update", ALL + ",'set':{'version':0}")).isEqualTo(20);
                assertThat(changed(post(api, "/update", first, "failover"))).isEqualTo(20);
                assertThat(changed(api, "/update", ALL + ",'set':{'version':0,'second':true}"))
                        .isEqualTo(20);
                awaitHealthy(api);
                nodes.stop(0);

                ApiResponse retry =
                        await().atMost(Server.TIMEOUT)
                                .until(
                                        () -> post(api, "/update", first, "failover"),
                                        response -> response.status() == 200);
                assertThat(changed(retry)).isEqualTo(20);
                assertThat(count(api, "version = 0 AND first AND second")).isEqualTo(20);
                assertThat(changed(api, "/update", first)).isEqualTo(20);
            }
        }
    }

    private static void checkBackend(Server server) {
        var model = new RowModel(server, new CollectionName("d", "model"));
        for (int round = 0; round < 6; round++) {
            model.changeRandomly();
            if (round % 2 == 0) model.flush();
            model.verify(server);
        }
        model.checkKeysCoverEveryVectorChange();
        model.checkLargeRows();
    }

    private static void awaitHealthy(Api api) {
        await().atMost(Server.TIMEOUT)
                .until(() ->
                        api.get("/api/v1/cluster/status")
                                .json()
                                .at("/data/status")
                                .asString("")
                                .equals("healthy"));
    }

    private static void checkRoutes(Api api) throws IOException {
        api.callWithRetry("/create_database", Map.of("database_name", "d"));
        api.callWithRetry(
                "/required_collection", Map.of("database_name", "d", "collection_name", "c"));
        api.callWithRetry(
                "/create_vector_field",
                Map.of(
                        "database_name",
                        "d",
                        "collection_name",
                        "c",
                        "field_name",
                        "image",
                        "dim",
                        1,
                        "dtypes",
                        "float16"));
        checkFirstWrite(api);
        checkUpdates(api);
        checkConditions(api);
        checkKeys(api);
        checkRejections(api);
        checkOptionalVectors(api);
    }

    /** The first write sets the dimension, and its rows keep the order of the request. */
    private static void checkFirstWrite(Api api) throws IOException {
        assertThat(changed(api, "/update", ALL + ",'set':{'a':1}")).isZero();
        String fields = "'fields':" + IDS.stream().map(id -> "{'n':" + id + "}").toList();
        String attachments =
                "'attachments':"
                        + IDS.stream().map(id -> "{'named':{'image':[" + id + "]}}").toList();
        assertThat(
                        changed(
                                api,
                                "/replace",
                                String.join(",", ALL, ALL_VECTORS, fields, attachments)))
                .isEqualTo(20);
        assertThat(call(api, "/head", "'n':20").at("/head/1")).isEqualTo(json(IDS.toString()));
        assertThat(call(api, "/get_collection_config", "'x':0").at("/config/dim").asInt())
                .isEqualTo(2);
        for (int id : IDS) {
            assertRow(
                    api,
                    id,
                    "[" + id + ".0,1.0]",
                    "{'n':" + id + "}",
                    "{'named':{'image':[" + id + ".0]}}");
        }
    }

    private static void checkUpdates(Api api) throws IOException {
        String image = "'named':{'image':[1.0]}";
        String sparse = "'sparse':{'indices':[7],'values':[0.5]}";
        assertThat(changed(api, "/update", "'ids':[1,99],'set':{'a':{'b':1,'c':2},'a.b':null}"))
                .isOne();
        assertRow(api, 1, "[1.0,1.0]", "{'n':1,'a':{'b':1,'c':2},'a.b':null}", "{" + image + "}");
        changed(
                api,
                "/update",
                "'ids':[1],'set':{'d':3},'set_path':['a'],'unset':['a.b',['a','c']]");
        assertRow(api, 1, "[1.0,1.0]", "{'n':1,'a':{'b':1,'d':3}}", "{" + image + "}");
        changed(
                api,
                "/update",
                "'ids':[1],'set':{'y':3},'unset':['x','y'],'overwrite':{'n':1,'x':1,'y':2}");
        changed(
                api,
                "/update",
                "'ids':[2,1],'vectors':[[2,2],[5,6]],'attachments':[{},{" + sparse + "}]");
        assertRow(api, 1, "[5.0,6.0]", "{'n':1,'y':3}", "{" + sparse + "," + image + "}");
        assertRow(api, 2, "[2.0,2.0]", "{'n':2}", "{'named':{'image':[2.0]}}");
        changed(api, "/update", "'ids':[1],'attachments':[{'named':{'image':[4]},'sparse':null}]");
        assertRow(api, 1, "[5.0,6.0]", "{'n':1,'y':3}", "{'named':{'image':[4.0]}}");
        changed(
                api,
                "/update",
                "'ids':[1],'attachments':[{'named':{'image':null}," + sparse + "}]");
        assertRow(api, 1, "[5.0,6.0]", "{'n':1,'y':3}", "{" + sparse + "}");
        changed(api, "/replace", "'ids':[1],'vectors':[[1,1]]");
        assertRow(api, 1, "[1.0,1.0]", "{}", "{}");
    }

    private static void checkConditions(Api api) throws IOException {
        assertThat(changed(api, "/update", ALL + ",'set':{'high':true},'where':'n >= 15'"))
                .isEqualTo(5);
        assertThat(count(api, "high AND n >= 15")).isEqualTo(5);
        call(api, "/delete", "'ids':[3]");
        assertThat(changed(api, "/update", "'ids':[3],'set':{'a':1}")).isZero();
        String rows =
                "'ids':[3,4,'new'],'vectors':[[0,0],[0,0],[0,0]],'fields':[{'m':%1$d},{'m':%1$d},{'m':%1$d}],";
        assertThat(changed(api, "/replace", rows.formatted(1) + "'mode':'update'")).isOne();
        assertThat(changed(api, "/replace", rows.formatted(2) + "'mode':'insert'")).isEqualTo(2);
        assertRow(api, 3, "[0.0,0.0]", "{'m':2}", "{}");
        assertRow(api, 4, "[0.0,0.0]", "{'m':1}", "{}");
        call(api, "/delete", "'ids':['new']");
        assertThat(changed(api, "/replace", rows.formatted(3) + "'where':'m = 1'")).isEqualTo(2);
        assertRow(api, 3, "[0.0,0.0]", "{'m':2}", "{}");
        assertThat(count(api, "m = 3")).isEqualTo(2);
    }

    private static void checkOptionalVectors(Api api) throws IOException {
        String both = "{'no_vector':true," + NAMED_SPARSE + "}";
        changed(
                api,
                "/replace",
                "'ids':[7,8],'vectors':[[9,9],[9,9]],'attachments':[" + both + "," + both + "]");
        changed(
                api,
                "/update",
                "'ids':[9],'attachments':[{'no_vector':true,'named':{'image':null}}],'overwrite':{}");
        changed(
                api,
                "/update",
                "'ids':[8],'vectors':[[8,1]],'attachments':[{'named_sparse':{'image':null}}]");
        assertOptionalVectors(api);
        assertRejected(
                post(api, "/update", "'ids':[7],'attachments':[{'named_sparse':{'':null}}]", ""),
                "name");

        String body = "'ids':[9],'attachments':[{'no_vector':%s}]";
        assertThat(changed(post(api, "/update", body.formatted(true), "marker"))).isOne();
        assertThat(post(api, "/update", body.formatted(false), "marker").status()).isEqualTo(422);
    }

    private static void assertOptionalVectors(Api api) throws IOException {
        assertRow(api, 7, "[0.0,0.0]", "{}", "{'no_vector':true," + NAMED_SPARSE + "}");
        assertRow(
                api, 8, "[8.0,1.0]", "{}", "{'named_sparse':{'empty':{'indices':[],'values':[]}}}");
        assertRow(api, 9, "[0.0,0.0]", "{}", "{'no_vector':true}");
        assertThat(count(api, "NOT has_vector()")).isEqualTo(2);
        assertThat(
                        call(api, "/search", "'vector':[1,1],'k':100")
                                .at("/items/ids")
                                .valueStream()
                                .map(JsonNode::toString))
                .contains("8")
                .doesNotContain("7", "9");
    }

    /** A snapshot keeps the optional vectors, and an export refuses them. */
    private void checkSnapshots(Api api) throws IOException {
        assertRejected(
                post(api, "/export_collection", "'export_path':'export'", ""),
                "/snapshot_collection");
        call(api, "/snapshot_collection", "'snapshot_path':'snapshot'");
        Path manifest = directory.resolve("snapshots/snapshot/snapshot_manifest.json");
        assertThat(Api.JSON.readTree(Files.readString(manifest)).path("version").asInt())
                .isEqualTo(2);
        changed(api, "/replace", ALL + "," + ALL_VECTORS);
        call(api, "/restore_collection", "'snapshot_path':'snapshot','overwrite':true");
        assertOptionalVectors(api);
    }

    private void checkAdoption(Api source) throws IOException {
        var output = new PrintWriter(new StringWriter());
        try (Server destination = Server.node(directory.resolve("destination"));
                Endpoint from = endpoint("source", source);
                Endpoint to = endpoint("destination", destination.api())) {
            new Adoption(from, to, new AdoptionPrinter(output, output)).run();
            assertOptionalVectors(destination.api());
        }
    }

    private static Endpoint endpoint(String side, Api api) {
        URI server = URI.create(api.base());
        return new Endpoint(
                side,
                new LynseClient(server, null, Server.TIMEOUT, null),
                new LogsClient(server, null, null));
    }

    private static void checkKeys(Api api) throws IOException {
        String body = ALL + ",'set':{'k':1}";
        assertThat(changed(post(api, "/update", body, "key"))).isEqualTo(20);
        changed(api, "/update", ALL + ",'set':{'k':2}");
        assertThat(changed(post(api, "/update", body, "key"))).isEqualTo(20);
        for (String other :
                List.of(
                        ALL + ",'set':{'k':3}",
                        body + ",'where':'k = 2'",
                        body + "," + ALL_VECTORS)) {
            assertThat(post(api, "/update", other, "key").status()).isEqualTo(422);
        }
        assertThat(count(api, "k = 2")).isEqualTo(20);
    }

    private static void checkRejections(Api api) throws IOException {
        String page = "'limit':100,'include_attachments':true";
        JsonNode before = call(api, "/query_vectors", page);
        // Each line has a route, a part of the error message, and a body.
        String table =
                """
                /update  | `wher`      | 'ids':[1],'set':{'a':1},'wher':'n = 0'
                /update  | `fields`    | 'ids':[1],'fields':[{'a':1}]
                /update  | requires    | 'ids':[1],'unset':[]
                /update  | set_path    | 'ids':[1],'unset':['a'],'set_path':'a'
                /update  | unset       | 'ids':[1],'unset':[[]]
                /update  | unset       | 'ids':[1],'unset':[['a',0]]
                /update  | set         | 'ids':[1],'set':[1]
                /update  | ids         | 'ids':[],'set':{'a':1}
                /update  | duplicate   | 'ids':[1,2,3,4,1],'set':{'a':1}
                /update  | vectors     | 'ids':[1,2],'vectors':[[1,1]]
                /update  | Dimension   | 'ids':[1],'vectors':[[1,1,1]]
                /update  | attachments | 'ids':[1,2],'attachments':[{}]
                /update  | `dense`     | 'ids':[1],'attachments':[{'dense':{}}]
                /update  | audio       | 'ids':[1],'attachments':[{'named':{'audio':null}}]
                /update  | image       | 'ids':[1,2,3,4],'attachments':[{},{},{},{'named':{'image':[1,2]}}]
                /update  | float16     | 'ids':[1],'attachments':[{'named':{'image':[70000]}}]
                /update  | where       | 'ids':[1,2,3,4],'set':{'a':1},'where':'n = = 1'
                /replace | `set`       | 'ids':[1],'vectors':[[1,1]],'set':{}
                /replace | vectors     | 'ids':[1]
                /replace | fields      | 'ids':[1],'vectors':[[1,1]],'fields':[]
                /replace | mode        | 'ids':[1],'vectors':[[1,1]],'mode':'merge'
                /replace | where       | 'ids':[1],'vectors':[[1,1]],'mode':'insert','where':'n = 1'
                /replace | Dimension   | 'ids':[1],'vectors':[[1]]
                /replace | audio       | 'ids':[1],'vectors':[[1,1]],'attachments':[{'named':{'audio':[1]}}]
                """;
        for (String line : table.lines().toList()) {
            String[] cells = line.split(" +\\| ", 3);
            assertRejected(post(api, cells[0], cells[2], ""), cells[1]);
        }
        String manyIds = "'ids':" + IntStream.range(0, 1000).boxed().toList();
        assertRejected(
                post(api, "/update", manyIds + ",'set':{'a':'" + "x".repeat(70_000) + "'}", ""),
                "fewer ids");
        assertThat(call(api, "/query_vectors", page)).isEqualTo(before);
    }

    private static void assertRejected(ApiResponse response, String text) {
        assertThat(response.status()).as("%s", response).isEqualTo(400);
        assertThat(response.error()).contains(text);
    }

    private static void assertRow(Api api, int id, String vector, String fields, String attachments)
            throws IOException {
        JsonNode page = call(api, "/query_vectors", "'limit':100,'include_attachments':true");
        int row = page.at("/result/1").valueStream().toList().indexOf(json(Integer.toString(id)));
        assertThat(page.at("/result/0/" + row)).isEqualTo(json(vector));
        assertThat(page.at("/result/2/" + row)).isEqualTo(json(fields));
        assertThat(page.at("/attachments/" + row)).isEqualTo(json(attachments));
    }

    private static long count(Api api, String where) throws IOException {
        return call(api, "/count", "'where':'" + where + "'").required("count").asLong();
    }

    private static long changed(Api api, String path, String members) throws IOException {
        return changed(post(api, path, members, ""));
    }

    private static long changed(ApiResponse response) {
        return response.orFail("the write").params().required("changed").asLong();
    }

    private static JsonNode call(Api api, String path, String members) throws IOException {
        return post(api, path, members, "").orFail(path).params();
    }

    /** Posts a request for the collection, with an idempotency key unless the key is empty. */
    private static ApiResponse post(Api api, String path, String members, String key)
            throws IOException {
        var headers = new HashMap<>(Map.of("Content-Type", "application/json"));
        if (!key.isEmpty()) headers.put("Idempotency-Key", key);
        String body = "{'database_name':'d','collection_name':'c'," + members + "}";
        return api.send(
                "POST", path, headers, body.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }

    private static JsonNode json(String text) {
        return Api.JSON.readTree(text.replace('\'', '"'));
    }
}
