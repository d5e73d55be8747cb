package io.lynse.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.backend.InMemoryDatabases;
import io.lynse.http.app.RequestBudgets;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryRegion;
import io.lynse.memory.RequestMemory;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Map;

/** Small requests and writes get their memory while other requests have exhausted the budget. */
class MemoryPlanIT {

    private static final int BUDGET_BYTES = 16 << 20;
    private static final String NAME = "{\"database_name\":\"d\",\"collection_name\":\"c\"";
    private static final String SMALL_ADD = NAME + ",\"ids\":[1],\"vectors\":[[1,0]]}";
    private static final String SMALL_SEARCH = NAME + ",\"vector\":[1,0],\"k\":1}";

    /** The body fits into one heap block, but not into the headroom. */
    private static final int LARGE_ROWS = 1_000;

    private static final int WIDE_DIMENSION = 240;

    private static TestServer server;

    @BeforeAll
    static void start() {
        server =
                new TestServer(
                        new InMemoryDatabases(false),
                        Map.of("lynse.http.request-heap", BUDGET_BYTES + "B"));
        server.params("/create_database", "{\"database_name\":\"d\"}");
        server.params("/required_collection", NAME + ",\"dim\":2}");
        server.params(
                "/required_collection",
                NAME.replace("\"c\"", "\"wide\"") + ",\"dim\":" + WIDE_DIMENSION + "}");
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    /** A request releases its memory after its response. */
    @BeforeEach
    void awaitEmptyBudget() {
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> metrics().contains("lynse_request_memory_bytes{kind=\"heap\"} 0.0"));
    }

    @Test
    void smallRequestsSucceedBesideALargeWrite() {
        try (RequestMemory large = server.bean(RequestBudgets.class).forWrite()) {
            large.countHeap(BUDGET_BYTES);

            assertThat(server.json("/add", SMALL_ADD).statusCode()).isEqualTo(200);
            assertThat(server.json("/search", SMALL_SEARCH).statusCode()).isEqualTo(200);
            assertThat(server.get("/healthz").statusCode()).isEqualTo(200);
            assertThat(largeWriteStatus()).isEqualTo(429);
            assertThat(metrics())
                    .containsPattern(series("share_refused_total", "write_requests") + "[1-9]");
        }
    }

    @Test
    void writesSucceedBesideALargeRead() {
        try (RequestMemory large = server.bean(RequestBudgets.class).forRead()) {
            large.countHeap(BUDGET_BYTES);

            assertThat(largeWriteStatus()).isEqualTo(200);
            assertThat(largeSearchStatus()).isEqualTo(429);
            assertThat(metrics()).containsPattern(series("share_bytes", "read_requests") + "[1-9]");
        }
    }

    @Test
    void theMetricsListEveryShare() {
        String metrics = metrics();

        assertThat(metrics).containsPattern("lynse_memory_limit_bytes\\{kind=\"off_heap\"} [1-9]");
        for (var share : MemoryPool.ofThisProcess().usage(MemoryRegion.HEAP).shares()) {
            assertThat(metrics)
                    .containsPattern(series("share_max_bytes", share.name()))
                    .containsPattern(series("share_reserved_bytes", share.name()));
        }
    }

    private static int largeWriteStatus() {
        String path =
                "/bulk_add_binary?database_name=d&collection_name=wide&dim="
                        + WIDE_DIMENSION
                        + "&n_vectors=";
        return server.binary(path + LARGE_ROWS, largeBody()).statusCode();
    }

    private static int largeSearchStatus() {
        String path =
                "/batch_search_binary?database_name=d&collection_name=wide&dim="
                        + WIDE_DIMENSION
                        + "&k=1&n_queries=";
        return server.binary(path + LARGE_ROWS, largeBody()).statusCode();
    }

    private static byte[] largeBody() {
        return new byte[LARGE_ROWS * WIDE_DIMENSION * Float.BYTES];
    }

    private static String series(String name, String share) {
        return "lynse_memory_" + name + "\\{kind=\"heap\",share=\"" + share + "\"} ";
    }

    private static String metrics() {
        return TestServer.text(server.get("/metrics"));
    }
}
