package io.lynse.tests.processes.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.LynseProcess;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** On a node with a heap of 512 MB, a query that exceeds its memory fails alone. */
class CorrelationMemoryE2E {
    private static final int EVENTS = 100_000;
    private static final int BATCH_EVENTS = 5_000;
    private static final String PADDING = "x".repeat(600);

    @Test
    void aCommandThatExceedsItsMemoryFailsAlone() throws Exception {
        String options = LynseProcess.FAST_START_OPTIONS + " " + LynseProcess.FIXED_MEMORY;
        try (Node node =
                Node.shard(
                                "a",
                                FreePorts.find(1).getFirst(),
                                Repository.freshDirectory("query-memory"))
                        .withVariables(Map.of("LYNSE_JAVA_OPTS", options))) {
            check(node.start().awaitReady().api().withTimeout(Duration.ofMinutes(5)));
            assertThat(node.output()).doesNotContain("OutOfMemoryError");
        }
    }

    static void check(Api api) throws IOException, InterruptedException, ExecutionException {
        for (int first = 0; first < EVENTS; first += BATCH_EVENTS)
            ingest(api, "big", first, BATCH_EVENTS);
        int written = 0;
        for (String command :
                List.of("join n [from big]", "transaction user", "eventstats count")) {
            try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
                Future<ApiResponse> greedy =
                        threads.submit(() -> query(api, "from big | " + command));
                do {
                    ingest(api, "small", written++, 1);
                    assertThat(firstCell(api, "from small | eventstats count | stats max(count)"))
                            .isEqualTo(written);
                } while (!greedy.isDone());
                ApiResponse refusal = greedy.get();
                assertThat(refusal.status()).as(command).isEqualTo(400);
                assertThat(refusal.text())
                        .contains("QUERY_MEMORY_EXCEEDED", "command " + command.split(" ", 2)[0]);
            }
        }
        // The memory is free again, and is enough if the shards send only the fields that are used.
        assertThat(firstCell(api, "from big | transaction user | stats sum(eventcount)"))
                .isEqualTo(EVENTS);
    }

    private static void ingest(Api api, String stream, int first, int count) throws IOException {
        String lines =
                IntStream.range(first, first + count)
                        .mapToObj(n ->
                                "ts=%d n=%d user=u%d %s"
                                        .formatted(1_700_000_000 + n, n, n % 500, PADDING))
                        .collect(Collectors.joining("\n"));
        api.send(
                        "POST",
                        "/api/v1/ingest/raw",
                        Map.of("X-Index", stream),
                        lines.getBytes(StandardCharsets.UTF_8))
                .orFail("ingest");
    }

    private static ApiResponse query(Api api, String text) throws IOException {
        return api.post("/api/v1/query", Map.of("q", text));
    }

    private static int firstCell(Api api, String text) throws IOException {
        return query(api, text).orFail(text).json().at("/data/rows/0/0").asInt();
    }
}
