package io.lynse.shard.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.LynseProcess;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Runs a node as a separate process with a heap smaller than the requests it receives. This is a
 * scaled-down version of a 512 MB request to a 512 MB heap. Every request must succeed or be
 * rejected with 413 or 429, and the node must keep running.
 */
class SmallHeapIT {

    private static final int DIMENSION = 1024;
    private static final int ROWS = 25_000; // 100 MB, more than the heap
    private static final byte[] VECTORS = vectors();

    private static int port;

    @SuppressWarnings("NullAway.Init")
    private static LynseProcess node;

    @TempDir static Path directory;

    private final HttpClient client = HttpClient.newHttpClient();

    @BeforeAll
    static void start() throws Exception {
        port = FreePorts.find(1).getFirst();
        launch();
    }

    @AfterAll
    static void stop() throws Exception {
        node.kill();
    }

    @AfterEach
    void assertMemoryReleasedAndNoErrors() throws Exception {
        await().atMost(Duration.ofMinutes(2))
                .until(
                        () -> text(get("/metrics")),
                        metrics ->
                                metrics.contains("lynse_request_memory_bytes{kind=\"heap\"} 0.0")
                                        && metrics.contains(
                                                "lynse_request_memory_bytes{kind=\"off_heap\"}"
                                                        + " 0.0"));
        assertThat(node.isAlive()).isTrue();
        assertThat(node.output())
                .doesNotContain("OutOfMemoryError")
                .doesNotContain("\"level\":\"ERROR\"");
        client.close();
    }

    @Test
    @Tag("long")
    @Tag("size")
    void bodyLargerThanHeapIsAcceptedAndSurvivesKill() throws Exception {
        createCollection("large");
        assertStatus(bulk("large"), 200);
        node.kill();
        launch();
        assertThat(text(json("/collection_shape", bodyPrefix("large") + "}")))
                .contains("[" + ROWS + "," + DIMENSION + "]");
    }

    @Test
    @Tag("long")
    @Tag("size")
    void concurrentLargeWritesSucceedOrAreRejectedAtomically() throws Exception {
        createCollection("many");
        int done = 0;
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var responses = new ArrayList<Future<HttpResponse<InputStream>>>();
            for (int i = 0; i < 4; i++) responses.add(threads.submit(() -> bulk("many")));
            for (var response : responses) {
                assertThat(response.get().statusCode()).isIn(200, 429);
                if (response.get().statusCode() == 200) done++;
            }
        }
        assertThat(done).isPositive();
        assertThat(text(json("/collection_shape", bodyPrefix("many") + "}")))
                .contains("[" + done * ROWS + "," + DIMENSION + "]");
    }

    @Test
    void acceptsJsonLargerThanItsHeapBudget() throws Exception {
        createCollection("json");
        String row = "[" + "0.25,".repeat(DIMENSION - 1) + "0.5]";
        var body = new StringBuilder(bodyPrefix("json")).append(",\"ids\":[0");
        int rows = 8_000; // 41 MB of text, 33 MB of vectors
        for (int i = 1; i < rows; i++) body.append(',').append(i);
        body.append("],\"fields\":[");
        for (int i = 0; i < rows; i++) {
            body.append(i == 0 ? "" : ",")
                    .append("{\"text\":\"")
                    .append("x".repeat(1000))
                    .append("\"}");
        }
        body.append("],\"vectors\":[").append(row);
        for (int i = 1; i < rows; i++) body.append(',').append(row);
        assertStatus(json("/add", body.append("]}").toString()), 200);
    }

    /**
     * The fields of memtable rows are on the heap, so a batch with this much field data must be
     * applied in parts.
     */
    @Test
    @Tag("long")
    @Tag("size")
    void acceptsFieldsThatWouldFillTheHeap() throws Exception {
        createCollection("fields");
        int rows = 20_000; // 80 MB of text
        String vector = "[1" + ",0".repeat(DIMENSION - 1) + "]";
        var body = new StringBuilder(bodyPrefix("fields")).append(",\"ids\":[0");
        for (int i = 1; i < rows; i++) body.append(',').append(i);
        body.append("],\"fields\":[");
        for (int i = 0; i < rows; i++) {
            body.append(i == 0 ? "" : ",")
                    .append("{\"text\":\"")
                    .append("x".repeat(4_000))
                    .append("\"}");
        }
        body.append("],\"vectors\":[").append(vector);
        for (int i = 1; i < rows; i++) body.append(',').append(vector);
        assertStatus(json("/add", body.append("]}").toString()), 200);
        assertThat(text(json("/collection_shape", bodyPrefix("fields") + "}")))
                .contains("[" + rows + "," + DIMENSION + "]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/delete ,\"ids\":[%s7]}",
                "/delete ,\"ids\":[1],\"other\":[%s7]}",
                "/search ,\"vector\":[%s7]}",
                "/add ,\"ids\":[%s7],\"vectors\":[[1]]}",
                "/batch_search ,\"vectors\":[[%s7]]}",
                "/query ,\"filter_ids\":[%s7]}"
            })
    void rejectsNumberArraysThatWouldFillTheHeap(String request) throws Exception {
        createCollection("c");
        String[] parts = request.split(" ", 2);
        HttpResponse<InputStream> response =
                json(parts[0], bodyPrefix("c") + parts[1].formatted("7,".repeat(20_000_000)));
        assertThat(response.statusCode()).as(text(response)).isEqualTo(413);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/delete ,\"ids\":[\"%s\"]}",
                "/add ,\"ids\":[\"%s\"]}",
                "/add ,\"fields\":[{\"a\":\"%s\"}]}",
                "/updata_description ,\"description\":\"%s\"}"
            })
    void rejectsStringThatWouldFillTheHeap(String request) throws Exception {
        createCollection("c");
        String[] parts = request.split(" ", 2);
        HttpResponse<InputStream> response =
                json(parts[0], bodyPrefix("c") + parts[1].formatted("x".repeat(40_000_000)));
        assertThat(response.statusCode()).as(parts[0] + text(response)).isIn(413, 404);
    }

    @Test
    @Tag("long")
    @Tag("size")
    void runsLargeBatchInBlocksAndRejectsTooManyHits() throws Exception {
        createCollection("queries");
        assertStatus(
                post(
                        "/bulk_add_binary?" + query("queries", 2_000),
                        BodyPublishers.ofByteArray(VECTORS, 0, 2_000 * DIMENSION * Float.BYTES)),
                200);
        BodyPublisher queries =
                BodyPublishers.ofByteArray(VECTORS, 0, 10_000 * DIMENSION * Float.BYTES);
        String path =
                "/batch_search_binary?database_name=d&collection_name=queries&dim="
                        + DIMENSION
                        + "&n_queries=10000&k=";
        assertStatus(post(path + 10, queries), 200);
        assertThat(post(path + 2000, queries).statusCode()).isEqualTo(413);
    }

    @Test
    void rejectsGraphLargerThanHeapAndBuildsSmallerOne() throws Exception {
        createCollection("graph");
        assertStatus(
                post(
                        "/bulk_add_binary?" + query("graph", 10_000),
                        BodyPublishers.ofByteArray(VECTORS, 0, 10_000 * DIMENSION * Float.BYTES)),
                200);
        HttpResponse<InputStream> rejected =
                json(
                        "/build_index",
                        bodyPrefix("graph")
                                + ",\"index_mode\":\"HNSW-L2\",\"params\":{\"m\":512,\"ef_construction\":4}}");
        assertThat(text(rejected))
                .contains(
                        "searches remain exact: building a graph of 10000 rows needs about",
                        "-Xmx");
        assertThat(rejected.statusCode()).isEqualTo(409);
        String labels = "collection=\"graph\",database=\"d\"";
        String problem = "lynse_index_problem{cause=\"heap\"," + labels + "} 1.0";
        assertThat(text(get("/metrics")))
                .contains("lynse_index_state{" + labels + ",state=\"failed\"} 1.0", problem);
        assertStatus(
                json(
                        "/build_index",
                        bodyPrefix("graph")
                                + ",\"index_mode\":\"HNSW-L2\",\"params\":{\"m\":8,\"ef_construction\":8}}"),
                200);
        assertThat(text(get("/metrics")))
                .contains("lynse_index_state{" + labels + ",state=\"ready\"} 1.0")
                .doesNotContain(problem);
    }

    @Test
    @Tag("long")
    @Tag("size")
    void streamsResponsesLargerThanTheHeap() throws Exception {
        createCollection("read");
        assertStatus(bulk("read"), 200);
        HttpResponse<InputStream> response = json("/query_vectors", bodyPrefix("read") + "}");
        assertThat(response.statusCode()).isEqualTo(200);
        try (InputStream body = response.body()) {
            assertThat(body.transferTo(java.io.OutputStream.nullOutputStream()))
                    .isGreaterThan((long) ROWS * DIMENSION * 3);
        }
    }

    @Test
    void rejectsFieldListLargerThanItsHeapBudget() throws Exception {
        createCollection("names");
        String vector = "[1" + ",0".repeat(DIMENSION - 1) + "]";
        for (int row = 0; row < 100; row++) {
            var fields = new StringJoiner(",");
            for (int i = 0; i < 500; i++) fields.add("\"" + row + "x".repeat(100) + i + "\":1");
            String rows =
                    ",\"ids\":[%d],\"vectors\":[%s],\"fields\":[{%s}]}"
                            .formatted(row, vector, fields);
            assertStatus(json("/add", bodyPrefix("names") + rows), 200);
            if (row == 0) assertStatus(json("/list_fields", bodyPrefix("names") + "}"), 200);
        }
        assertThat(Api.at(port).postJson("/list_fields", bodyPrefix("names") + "}").status())
                .isEqualTo(413);
        assertStatus(json("/drop_collection", bodyPrefix("names") + "}"), 200);
    }

    private void createCollection(String name) throws Exception {
        assertStatus(json("/create_database", "{\"database_name\":\"d\"}"), 200);
        assertStatus(
                json(
                        "/required_collection",
                        bodyPrefix(name) + ",\"dim\":" + DIMENSION + ",\"drop_if_exists\":true}"),
                200);
    }

    private HttpResponse<InputStream> bulk(String collection) throws Exception {
        return post(
                "/bulk_add_binary?" + query(collection, ROWS), BodyPublishers.ofByteArray(VECTORS));
    }

    private static String query(String collection, int rows) {
        return "database_name=d&collection_name="
                + collection
                + "&dim="
                + DIMENSION
                + "&n_vectors="
                + rows;
    }

    private static String bodyPrefix(String collection) {
        return "{\"database_name\":\"d\",\"collection_name\":\"" + collection + "\"";
    }

    private HttpResponse<InputStream> json(String path, String body) throws Exception {
        return client.send(
                request(path)
                        .header("content-type", "application/json")
                        .POST(BodyPublishers.ofString(body))
                        .build(),
                BodyHandlers.ofInputStream());
    }

    private HttpResponse<InputStream> post(String path, BodyPublisher body) throws Exception {
        return client.send(
                request(path).header("content-type", "application/octet-stream").POST(body).build(),
                BodyHandlers.ofInputStream());
    }

    private HttpResponse<InputStream> get(String path) throws Exception {
        return client.send(request(path).GET().build(), BodyHandlers.ofInputStream());
    }

    private static HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .timeout(Duration.ofMinutes(5));
    }

    private static void assertStatus(HttpResponse<InputStream> response, int status)
            throws IOException {
        try (InputStream body = response.body()) {
            if (response.statusCode() != status) {
                assertThat(new String(body.readAllBytes(), StandardCharsets.UTF_8))
                        .as("status %d", response.statusCode())
                        .isEmpty();
            }
            body.transferTo(java.io.OutputStream.nullOutputStream());
        }
        assertThat(response.statusCode()).isEqualTo(status);
    }

    private static String text(HttpResponse<InputStream> response) throws IOException {
        try (InputStream body = response.body()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static void launch() throws Exception {
        node =
                LynseProcess.startJvm(
                        "node",
                        directory,
                        List.of(
                                "--enable-native-access=ALL-UNNAMED",
                                "--sun-misc-unsafe-memory-access=allow",
                                "--add-modules",
                                "jdk.incubator.vector",
                                "-Xmx96m",
                                "-XX:+ExitOnOutOfMemoryError",
                                "-Dlynse.warm-up=false",
                                "-Dlynse.http.request-memory=450MB",
                                "-cp",
                                System.getProperty("java.class.path"),
                                ShardMain.class.getName(),
                                "--port",
                                Integer.toString(port),
                                "--data-dir",
                                directory.resolve("data").toString()));
        node.awaitReady(Api.at(port)); // the log to replay may be larger than the heap
    }

    private static byte[] vectors() {
        ByteBuffer all =
                ByteBuffer.allocate(ROWS * DIMENSION * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        for (int i = 0; all.hasRemaining(); i++) all.putFloat((i * 31 % 1000) / 1000f);
        return all.array();
    }
}
