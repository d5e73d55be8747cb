package io.lynse.tests.processes.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.Cluster;
import io.lynse.testkit.process.LynseProcess;
import io.lynse.testkit.process.Node;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Sends the largest allowed request bodies through a coordinator to two groups. Every process has a
 * 512 MB heap ({@link LynseProcess#FIXED_MEMORY}). Each request must either complete or be rejected
 * with nothing written. Afterwards, no process may still hold request memory or have run out of
 * memory.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
@Tag("size")
class LargeBodiesE2E {

    private static final int ROWS = 100_000;
    private static final int FIRST_ID = 1_000_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(5);

    /**
     * Default settings, except that the off-heap budget admits one 512 MB body at a time,
     * regardless of the machine's size.
     */
    private static final Map<String, String> ENVIRONMENT =
            Map.of("LYNSE_HTTP_REQUEST_MEMORY", "900MB");

    private Cluster cluster;

    @BeforeAll
    void start() throws IOException {
        cluster =
                Cluster.builder("large-bodies")
                        .singleNodeGroups(2)
                        .environment(ENVIRONMENT)
                        .build()
                        .start()
                        .awaitServing();
        cluster.api().callWithRetry("/create_database", Map.of("database_name", "d"));
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @AfterEach
    void assertMemoryReleasedAndNoErrors() throws IOException {
        for (Node node : cluster.nodes()) {
            await().atMost(TIMEOUT)
                    .until(
                            () -> metrics(node),
                            text ->
                                    text.contains("lynse_request_memory_bytes{kind=\"heap\"} 0.0")
                                            && text.contains(
                                                    "lynse_request_memory_bytes{kind=\"off_heap\"}"
                                                            + " 0.0"));
            assertThat(node.isAlive()).as(node.name()).isTrue();
            assertThat(node.output())
                    .as(node.name())
                    .doesNotContain("OutOfMemory")
                    .doesNotContain("\"level\":\"ERROR\"");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/bulk_add_binary", "/add_records_binary"})
    void aHundredThousandRowsAreWrittenEachWithItsOwnVector(String route) throws IOException {
        String name = collection(route.substring(1), 384);
        var rows = new NumberedRows(FIRST_ID, ROWS, 384);
        ApiResponse written = write(route, name, rows);
        // Nothing was written.
        for (int retries = 0;
                written.status() == 503 && written.isMetadataUnavailable() && retries < 20;
                retries++) {
            written = write(route, name, rows);
        }
        assertThat(written.status()).isEqualTo(200);
        assertThat(rowCount(name)).isEqualTo(ROWS);
        if (!route.equals("/bulk_add_binary")) {
            assertStored(name, rows, 0, 1, 2, 3, 49_999, 77_777, ROWS - 1);
        }
    }

    @Test
    void bodiesOf512MegabytesAreWrittenOrRejected() throws Exception {
        String name = collection("huge", 1_342); // 100,000 rows, 511.9 MiB
        var batches = new ArrayList<NumberedRows>();
        for (int i = 0; i < 4; i++) batches.add(new NumberedRows(FIRST_ID + i * ROWS, ROWS, 1_342));
        assertEachIsWrittenOrRejected(
                name, batches, batch -> write("/add_records_binary", name, batch));
    }

    /** Half of each body is text, so the fields are as large as the vectors. */
    @Test
    void jsonBodiesOf256MegabytesAreWrittenOrRejected() throws Exception {
        String name = collection("json", 160);
        var batches = new ArrayList<NumberedRows>();
        for (int i = 0; i < 4; i++) batches.add(new NumberedRows(FIRST_ID + i * ROWS, ROWS, 160));
        assertThat(batches.getFirst().json("d", name, 1_350).size())
                .isBetween(260_000_000L, 256L << 20);
        assertEachIsWrittenOrRejected(
                name, batches, batch -> send("/add", batch.json("d", name, 1_350)));
    }

    @Test
    void allRowsAreReadBackAsTheyWereWritten() throws Exception {
        String name = collection("read", 384);
        var rows = new NumberedRows(FIRST_ID, ROWS, 384);
        assertThat(write("/add_records_binary", name, rows).status()).isEqualTo(200);
        JsonNode ids =
                cluster.api()
                        .withTimeout(REQUEST_TIMEOUT)
                        .call(
                                "/query",
                                Map.of(
                                        "database_name",
                                        "d",
                                        "collection_name",
                                        name,
                                        "return_ids_only",
                                        true))
                        .get("result");
        assertThat(ids.size()).isEqualTo(ROWS);
        assertThat(
                        cluster.api()
                                .withTimeout(REQUEST_TIMEOUT)
                                .responseSize(
                                        "/query_vectors",
                                        Map.of("database_name", "d", "collection_name", name)))
                .isGreaterThan(ROWS * 384L * 7);
    }

    private interface BatchSender {
        ApiResponse send(NumberedRows batch) throws IOException;
    }

    private void assertEachIsWrittenOrRejected(
            String collection, List<NumberedRows> batches, BatchSender sender) throws Exception {
        int done = 0;
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var responses = new ArrayList<Future<ApiResponse>>();
            for (NumberedRows batch : batches) {
                responses.add(threads.submit(() -> sender.send(batch)));
            }
            for (int i = 0; i < batches.size(); i++) {
                ApiResponse response = responses.get(i).get();
                assertThat(response.status()).as("%s", response).isIn(200, 429);
                if (response.status() != 200) continue;
                done++;
                assertStored(collection, batches.get(i), 0, 1, ROWS / 2, ROWS - 1);
            }
        }
        assertThat(done).isPositive();
        assertThat(rowCount(collection)).isEqualTo((long) done * ROWS);
    }

    private String collection(String name, int dimension) throws IOException {
        cluster.api()
                .callWithRetry(
                        "/required_collection",
                        Map.of("database_name", "d", "collection_name", name, "dim", dimension));
        return name;
    }

    private ApiResponse write(String route, String collection, NumberedRows rows)
            throws IOException {
        String ids =
                route.equals("/bulk_add_binary")
                        ? ""
                        : "&return_ids=false&ids_encoding=range&ids_start=" + rows.first();
        return send(
                route
                        + "?database_name=d&collection_name="
                        + collection
                        + "&dim="
                        + rows.dimension()
                        + "&n_vectors="
                        + rows.count()
                        + ids,
                rows.binary());
    }

    private ApiResponse send(String path, StreamedBody body) throws IOException {
        return cluster.api()
                .withTimeout(REQUEST_TIMEOUT)
                .postStream(path, body.contentType(), body::open, body.size());
    }

    private long rowCount(String collection) throws IOException {
        return cluster.api()
                .call(
                        "/collection_shape",
                        Map.of("database_name", "d", "collection_name", collection))
                .at("/shape/0")
                .longValue();
    }

    private void assertStored(String collection, NumberedRows rows, int... positions)
            throws IOException {
        var ids = new ArrayList<Integer>();
        for (int position : positions) ids.add(rows.first() + position);
        JsonNode triple =
                cluster.api()
                        .call(
                                "/query_vectors",
                                Map.of(
                                        "database_name",
                                        "d",
                                        "collection_name",
                                        collection,
                                        "filter_ids",
                                        ids))
                        .get("result");
        for (int i = 0; i < positions.length; i++) {
            assertThat(triple.get(1).get(i).intValue()).isEqualTo(ids.get(i));
            assertThat(triple.get(0).get(i).size()).isEqualTo(rows.dimension());
            for (int component : new int[] {0, 1, rows.dimension() - 1}) {
                assertThat(triple.get(0).get(i).get(component).floatValue())
                        .as("row %d", ids.get(i))
                        .isEqualTo(rows.component(positions[i], component));
            }
        }
    }

    private static String metrics(Node node) throws IOException {
        return node.api().get("/metrics").text();
    }
}
