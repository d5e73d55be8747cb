package io.lynse.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.cli.client.HttpStatusException;
import io.lynse.cli.client.LynseClient;
import io.lynse.cli.client.LynseUnreachable;
import io.lynse.cli.client.SearchHit;
import io.lynse.cli.client.Target;
import io.lynse.cli.dataset.DatasetDirectory;
import io.lynse.cli.demo.StubCoordinator.Request;
import io.lynse.cli.demo.StubCoordinator.Response;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Tests the demo's requests and its handling of responses against a stub HTTP server. */
class DemoClientIT {

    static final Target TARGET = new Target("d", "c");
    static final Path SAMPLE = Path.of("../../samples/debian-packages");

    StubCoordinator stub;
    LynseClient client;

    @BeforeEach
    void start() throws IOException {
        stub = new StubCoordinator();
        client = new LynseClient(stub.uri(), "secret", Duration.ofSeconds(20));
    }

    @AfterEach
    void stop() {
        client.close();
        stub.close();
    }

    @Test
    void loadsEveryRowOnceAndRetriesTemporaryFailures() throws Exception {
        var rejections = new AtomicInteger(2);
        stub.on(
                "/add_binary_ids",
                request ->
                        rejections.getAndDecrement() > 0
                                ? Response.error(503, "{\"error\":\"not now\"}")
                                : Response.ok("{\"n_vectors\":1000}"));
        var acknowledged = new AtomicLong();
        double rate =
                new Loader(client, TARGET)
                        .load(
                                DatasetDirectory.open(SAMPLE),
                                rows -> acknowledged.accumulateAndGet(rows, Math::max));

        assertThat(rate).isPositive();
        assertThat(acknowledged).hasValue(5000);
        assertThat(stub.requests()).hasSize(7);
        byte[] vectors = Files.readAllBytes(SAMPLE.resolve("base.f16"));
        byte[] sent = new byte[vectors.length];
        for (Request request : stub.requests()) {
            assertThat(request.query())
                    .contains(
                            "database_name=d",
                            "collection_name=c",
                            "dim=384",
                            "n_vectors=1000",
                            "vector_encoding=float16",
                            "return_ids=false");
            assertThat(request.headers())
                    .containsEntry("Authorization", "Bearer secret")
                    .containsEntry("Content-type", "application/octet-stream");
            int first =
                    Integer.parseInt(request.query().replaceFirst(".*ids_start=(\\d+).*", "$1"));
            System.arraycopy(request.body(), 0, sent, first * 768, 768_000);
            assertThat(new String(request.body(), 768_000, 5, StandardCharsets.US_ASCII))
                    .isEqualTo("LDBF1");
        }
        assertThat(sent).isEqualTo(vectors);
    }

    @Test
    void permanentFailureAbortsTheLoad() {
        stub.on(
                "/add_binary_ids",
                request ->
                        Response.error(
                                400,
                                "{\"error\":\"external id 7 already"
                                        + " exists\",\"code\":\"invalid_argument\"}"));
        assertThatThrownBy(() ->
                        new Loader(client, TARGET).load(DatasetDirectory.open(SAMPLE), rows -> {}))
                .isInstanceOf(HttpStatusException.class)
                .hasMessage("/add_binary_ids returned HTTP 400: external id 7 already exists");
    }

    @Test
    void decodesIdsOfBinaryResponse() {
        ByteBuffer block =
                ByteBuffer.allocate(4 + 2 * 12 + 4)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .putInt(2)
                        .putLong(7)
                        .putLong(3L << 40)
                        .putFloat(0.5f)
                        .putFloat(0.25f)
                        .putInt(0);
        stub.on("/search_binary", request -> new Response(200, block.array()));
        byte[] vector = {1, 2, 3, 4};
        assertThat(client.searchIds(TARGET, 2, vector, 10)).containsExactly(7, 3L << 40);
        assertThat(stub.requests().getFirst().query())
                .contains("dim=2", "k=10", "vector_encoding=float16", "return_fields=false");
        assertThat(stub.requests().getFirst().body()).isEqualTo(vector);
    }

    @Test
    void decodesJsonSearchResponse() {
        stub.on(
                "/search",
                request ->
                        Response.ok(
                                """
                                {"items":{"k":2,"ids":[5,9],"scores":[0.75,0.5],"fields":[{"name":"httest","size":7},{}]}}\
                                """));
        assertThat(client.search(TARGET, new float[] {0.5f, -1}, 2))
                .containsExactly(
                        new SearchHit(5, 0.75, Map.of("name", "httest")),
                        new SearchHit(9, 0.5, Map.of()));
        assertThat(stub.requests().getFirst().text())
                .isEqualTo(
                        """
                        {"database_name":"d","collection_name":"c","vector":[0.5,-1.0],"k":2,"return_fields":true}\
                        """);
    }

    @Test
    void measuresAllQueriesInThreePasses() throws Exception {
        var data = DatasetDirectory.open(SAMPLE);
        // Returns the ground truth, except that one query misses its nearest row.
        stub.on(
                "/search_binary",
                request -> {
                    int query = 0;
                    while (!Arrays.equals(request.body(), data.queries().vector(query))) query++;
                    int[] ids = data.queries().nearest(query, 10);
                    if (query == 3) ids[0] = -1;
                    ByteBuffer block =
                            ByteBuffer.allocate(4 + 120 + 4)
                                    .order(ByteOrder.LITTLE_ENDIAN)
                                    .putInt(10);
                    for (int id : ids) block.putLong(id);
                    return new Response(200, block.array());
                });
        SearchBenchmark.Result result = new SearchBenchmark(client, TARGET, data.queries()).run();
        assertThat(result.recall()).isEqualTo(1999 / 2000.0);
        assertThat(result.p50Millis()).isPositive();
        assertThat(result.qps()).isPositive();
        assertThat(stub.requests()).hasSize(600);
    }

    @Test
    void reportsReadiness() {
        assertThat(client.isReady()).isFalse();
        stub.on("/readyz", request -> Response.ok("{}"));
        assertThat(client.isReady()).isTrue();
    }

    @Test
    void errorNamesTheUnreachableAddress() {
        stub.close();
        URI uri = stub.uri();
        assertThatThrownBy(() -> client.clusterInfo())
                .isInstanceOf(LynseUnreachable.class)
                .hasMessageStartingWith("no response from " + uri);
        assertThat(client.isReady()).isFalse();
    }
}
