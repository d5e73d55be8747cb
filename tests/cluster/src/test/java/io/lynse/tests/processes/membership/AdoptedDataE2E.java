package io.lynse.tests.processes.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.LynseProcess;
import io.lynse.testkit.process.Node;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Tests that {@code bin/lynse cluster adopt} copies every kind of data exactly. */
class AdoptedDataE2E {
    private static final Map<String, Object> ITEMS =
            Map.of("database_name", "shop", "collection_name", "items");
    private static final Map<String, Object> EMPTY =
            Map.of("database_name", "shop", "collection_name", "empty");
    private static final int ROWS = 1_500;
    private static final int EVENTS = 60_000;

    /** More than a page of keys. */
    private static final int BLOBS = 1_010;

    private static final String ODD_KEY = "a b+c/ü&=%.txt";

    @Test
    void anInterruptedCopyIsResumedWithoutDuplicates() throws IOException {
        try (var cluster = new EqualCluster("adopt-everything", 1, 3);
                Node node =
                        Node.shard("source", FreePorts.find(1).getFirst(), cluster.directory())) {
            node.start();
            Api destination = cluster.start().node(0).api();
            Api source = node.awaitReady().api();
            loadCollections(source);
            loadStreams(source);
            ingestRecordWithoutBody(source);
            // An interrupted run can leave a row without its attached vectors.
            destination.callWithRetry("/create_database", Map.of("database_name", "shop"));
            call(destination, "/required_collection", Map.of("dim", 2));
            addRows(destination, List.of(0));

            try (var first = adopt("first", cluster.directory(), source, destination)) {
                await().atMost(Duration.ofMinutes(2))
                        .pollInterval(Duration.ofMillis(20))
                        .until(() ->
                                !first.isAlive() || first.output().contains("copying stream big"));
                assertThat(first.output()).contains("copying stream big");
                first.kill();
            }
            assertThat(finish(adopt("second", cluster.directory(), source, destination)))
                    .contains(
                            verified("shop/items", ROWS / 2, "sparse vectors"),
                            verified("shop/items", ROWS / 3, "vectors of field image"),
                            verified("shop/items", BLOBS + 2, "blobs"),
                            verified("stream big", EVENTS, "events"));
            assertThat(finish(adopt("third", cluster.directory(), source, destination)))
                    .contains("shop/items: 0 rows copied", "stream big: 0 events copied")
                    .doesNotContain("indexing", "only in the destination");

            assertEqualCollections(source, destination);
            assertEqualStreams(source, destination);
        }
    }

    private static void loadCollections(Api api) throws IOException {
        api.call("/create_database", Map.of("database_name", "shop"));
        api.call("/required_collection", RequestBodies.merge(EMPTY, Map.of("dim", 2)));
        api.call("/build_index", RequestBodies.merge(EMPTY, Map.of("index_mode", "FLAT-L2")));
        call(api, "/required_collection", Map.of("dim", 2));
        addRows(api, IntStream.range(0, ROWS).boxed().toList());
        call(api, "/build_index", Map.of("index_mode", "HNSW-L2", "params", Map.of("m", 12)));

        List<Integer> even = IntStream.range(0, ROWS / 2).mapToObj(n -> 2 * n).toList();
        List<?> sparse =
                even.stream()
                        .map(n ->
                                Map.of(
                                        "indices",
                                        List.of(n, 4_294_967_295L),
                                        "values",
                                        List.of(0.1, -n - 1)))
                        .toList();
        call(api, "/add_sparse_vectors", Map.of("ids", even, "vectors", sparse));

        call(
                api,
                "/create_vector_field",
                Map.of("field_name", "unused", "dim", 1, "metric", "cos"));
        call(
                api,
                "/create_vector_field",
                Map.of("field_name", "image", "dim", 3, "dtypes", "float16"));
        List<Integer> thirds = IntStream.range(0, ROWS / 3).mapToObj(n -> 3 * n).toList();
        List<?> images = thirds.stream().map(n -> List.of(n, 0.1, -1)).toList();
        call(
                api,
                "/add_named_vectors",
                Map.of("field_name", "image", "ids", thirds, "vectors", images));
        call(
                api,
                "/build_vector_field_index",
                Map.of(
                        "field_name",
                        "image",
                        "index_mode",
                        "IVF-L2",
                        "params",
                        Map.of("n_clusters", 4)));

        for (int n = 0; n < BLOBS; n++) writeBlob(api, "key-" + n, new byte[] {(byte) n});
        writeBlob(api, ODD_KEY, new byte[] {0, -1, 10});
        writeBlob(api, "empty", new byte[0]);
    }

    private static void addRows(Api api, List<Integer> ids) throws IOException {
        call(
                api,
                "/add",
                Map.of("ids", ids, "vectors", ids.stream().map(n -> List.of(n, 0.1)).toList()));
    }

    private static void loadStreams(Api api) throws IOException {
        // Blocks of a hundred events have one time and one host, and every line occurs twice.
        String lines =
                IntStream.range(0, EVENTS)
                        .mapToObj(n ->
                                "ts=%d host=web-%d n=%d"
                                        .formatted(1_700_000_000 + n / 100, n / 100 % 7, n / 2))
                        .collect(Collectors.joining("\n"));
        ingest(api, "/api/v1/ingest/raw", "big", lines);
        ingest(
                api,
                "/api/v1/ingest/raw?multiline=true",
                "2024.odd-name",
                "2026-01-01T00:00:00Z boom\n\tat a\n\tat b");
        ingest(api, "/api/v1/ingest/raw", "APP", "no time, no host, and another stream than app");
        ingest(
                api,
                "/api/v1/ingest",
                "app",
                """
                [{"event": "\\u001b[31mred\\u001b[0m n=1 index=x \\ud83d\\ude00", "time": "2026-01-01T00:00:00.123456789Z",
                  "host": "h", "source": "s", "sourcetype": "t",
                  "fields": {"n": 9007199254740993, "d": 2.0, "tiny": 1e-300, "b": true, "text": "7", "empty": "",
                             "wide": 123456789012345678901234567890, "list": [1, "a"], "a": {"b": -0.0}}},
                 {"event": "no host", "time": "1969-12-31T23:59:59.999999999Z"},
                 {"event": {"hostname": "inner", "_time": "1970-01-01T00:00:00Z", "source": "stdout"}}]
                """);
    }

    private static void ingestRecordWithoutBody(Api api) throws IOException {
        String logs =
                """
                {"resourceLogs": [{"scopeLogs": [{"logRecords": [{"timeUnixNano": "5", "severityNumber": 9}]}]}]}
                """;
        api.send(
                        "POST",
                        "/v1/logs",
                        Map.of("Content-Type", "application/json"),
                        logs.getBytes(StandardCharsets.UTF_8))
                .orFail("/v1/logs");
    }

    private static void assertEqualCollections(Api source, Api destination) throws IOException {
        Map<String, ?> page = Map.of("limit", ROWS, "include_attachments", true);
        JsonNode rows = call(destination, "/query_vectors", page);
        assertThat(rows).isEqualTo(call(source, "/query_vectors", page));
        assertThat(rows.at("/attachments/0/sparse/indices/1").asLong()).isEqualTo(4_294_967_295L);
        assertThat(rows.at("/attachments/3/named/image/0").asInt()).isEqualTo(3);

        Map<String, ?> withParameters = Map.of("include_params", true);
        JsonNode fields = call(destination, "/list_vector_fields", withParameters);
        assertThat(fields).isEqualTo(call(source, "/list_vector_fields", withParameters));
        assertThat(fields.at("/fields/0/params/m").asInt()).isEqualTo(12);
        assertThat(destination.call("/index_mode", EMPTY))
                .isEqualTo(source.call("/index_mode", EMPTY));

        for (String key : List.of(ODD_KEY, "empty", "key-999")) {
            String path = "/read_blob?" + blob(key);
            assertThat(destination.get(path).body()).isEqualTo(source.get(path).body());
        }
    }

    private static void assertEqualStreams(Api source, Api destination) throws IOException {
        List<JsonNode> expected = events(source);
        assertThat(expected).hasSize(EVENTS + 6);
        List<JsonNode> copied = events(destination);
        assertThat(copied.size()).isEqualTo(expected.size());
        for (int i = 0; i < expected.size(); i++)
            assertThat(copied.get(i)).isEqualTo(expected.get(i));
    }

    private static List<JsonNode> events(Api api) throws IOException {
        return api.post("/api/v1/query/stream", Map.of("q", "from * | sort _time, index"))
                .orFail("query")
                .text()
                .lines()
                .map(Api.JSON::readTree)
                .filter(row -> !row.has("__meta"))
                .toList();
    }

    private static void ingest(Api api, String path, String stream, String body)
            throws IOException {
        ApiResponse response =
                api.send(
                        "POST",
                        path,
                        Map.of("X-Index", stream),
                        body.getBytes(StandardCharsets.UTF_8));
        assertThat(response.orFail(path).json().at("/data/failed").asInt())
                .as("%s", response)
                .isZero();
    }

    private static void writeBlob(Api api, String key, byte[] content) throws IOException {
        api.postBinary("/write_blob?" + blob(key), content).orFail("/write_blob");
    }

    private static String blob(String key) {
        return "database_name=shop&collection_name=items&key="
                + URLEncoder.encode(key, StandardCharsets.UTF_8);
    }

    private static JsonNode call(Api api, String path, Map<String, ?> body) throws IOException {
        return api.call(path, RequestBodies.merge(ITEMS, body));
    }

    private static String verified(String subject, int count, String kind) {
        return String.format(
                Locale.ROOT,
                "verified %s: %,d %s in the source, %,d in the destination",
                subject,
                count,
                kind,
                count);
    }

    private static LynseProcess adopt(String name, Path directory, Api source, Api destination)
            throws IOException {
        return LynseProcess.start(
                name,
                directory,
                Map.of("LYNSE_JAVA_OPTS", "-Xmx64m"),
                List.of("cluster", "adopt", source.base(), "--url", destination.base()));
    }

    private static String finish(LynseProcess command) {
        try (command) {
            assertThat(command.awaitExit()).as(command::output).isZero();
            return command.output();
        }
    }
}
