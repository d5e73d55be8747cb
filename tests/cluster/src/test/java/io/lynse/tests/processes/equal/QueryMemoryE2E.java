package io.lynse.tests.processes.equal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.Node;
import io.lynse.tests.streams.NumberedEvents;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Parallel aggregations that need more than the 512 MB heap of the test nodes. */
class QueryMemoryE2E {
    private static final int PARALLEL_QUERIES = 10;
    private static final int ROUNDS = 3;

    @Test
    void oversizedAggregationsFailAndTheNodesKeepRunning() throws Exception {
        try (var cluster = new EqualCluster("query-memory", 3, 12);
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var events = new NumberedEvents(cluster.start().node(0).api(), "app");
            var lines = new RandomLines(events);
            lines.sendMegabytes(100);
            Callable<ApiResponse> oversized = () -> query(events, "stats count by _raw");

            for (int round = 0; round < ROUNDS; round++) {
                // A query that runs alone fills the shards' result caches.
                assertRefused(oversized.call());
                for (Future<ApiResponse> response :
                        threads.invokeAll(Collections.nCopies(PARALLEL_QUERIES, oversized)))
                    assertRefused(response.get());
            }

            assertThat(cluster.nodes()).allMatch(Node::isAlive);
            // Shards may still be working for the queries that have failed.
            ApiResponse fitting =
                    await().atMost(Duration.ofMinutes(3))
                            .until(
                                    () ->
                                            query(
                                                    events,
                                                    "where n < 15000 | stats count by _raw | stats"
                                                            + " count"),
                                    response -> response.status() != 429);
            assertThat(fitting.orFail("query").json().at("/data/rows/0/0").asLong())
                    .isEqualTo(15_000);
            ApiResponse paged = query(events, "stats count by _raw | stats sum(count)");
            assertThat(paged.orFail("query").json().at("/data/rows/0/0").asLong())
                    .isEqualTo(lines.count());
            lines.send(100);
            assertThat(events.stored()).isEqualTo(NumberedEvents.numbers(0, lines.count()));
        }
    }

    /** Retries while a slow machine misses probes. */
    private static ApiResponse query(NumberedEvents events, String commands) {
        return await().atMost(Duration.ofMinutes(3))
                .pollDelay(Duration.ZERO)
                .until(() -> events.query(commands), response -> response.status() != 503);
    }

    private static void assertRefused(ApiResponse response) {
        assertThat(response.json().at("/error/code").asString())
                .as("status %d", response.status())
                .isIn("QUERY_MEMORY_EXCEEDED", "TOO_MANY_REQUESTS");
    }
}
