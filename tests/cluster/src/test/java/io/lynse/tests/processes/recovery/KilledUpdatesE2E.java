package io.lynse.tests.processes.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.Node;
import io.lynse.tests.processes.ReplicatedGroup;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Kills primaries while clients increment counters with conditional updates. A lost update makes
 * the next condition fail. An update that is applied a second time fails its own condition. Either
 * case reports fewer changed rows.
 */
class KilledUpdatesE2E {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int CLIENTS = 4;
    private static final int ROWS_PER_CLIENT = 16;
    private static final int UPDATES_PER_PHASE = 100;

    private final AtomicLong acknowledged = new AtomicLong();
    private volatile boolean stopping;

    @Test
    void everyUpdateIsAppliedExactlyOnce() throws Exception {
        try (var group = new ReplicatedGroup("killed-updates", 2);
                var threads = Executors.newFixedThreadPool(CLIENTS)) {
            group.start();
            Map<String, ?> collection = group.createCollection("counters");
            var clients = new ArrayList<Future<Long>>();
            try {
                for (int client = 0; client < CLIENTS; client++) {
                    int number = client;
                    clients.add(threads.submit(() -> increment(group.api(), collection, number)));
                }
                for (int kill = 0; kill < 2; kill++) {
                    Node primary = group.member(kill);
                    Node replica = group.member(1 - kill);
                    group.awaitState(primary, "primary");
                    group.awaitState(replica, "active");
                    awaitUpdates(clients);
                    primary.kill();
                    group.awaitState(replica, "primary");
                    awaitUpdates(clients);
                    primary.start().awaitReady();
                }
            } finally {
                stopping = true;
            }
            for (int client = 0; client < CLIENTS; client++) {
                String where = "client = " + client + " AND counter = " + clients.get(client).get();
                JsonNode count =
                        group.api()
                                .callWithRetry(
                                        "/count",
                                        RequestBodies.merge(collection, Map.of("where", where)));
                assertThat(count.path("count").asInt()).as(where).isEqualTo(ROWS_PER_CLIENT);
            }
            group.awaitSameRows(collection);
        }
    }

    /** Waits for further updates, and throws the failure of any client that has stopped. */
    private void awaitUpdates(List<Future<Long>> clients)
            throws InterruptedException, ExecutionException {
        long target = acknowledged.get() + UPDATES_PER_PHASE;
        await().atMost(TIMEOUT)
                .until(() ->
                        acknowledged.get() >= target || clients.stream().anyMatch(Future::isDone));
        for (Future<Long> client : clients) {
            if (client.isDone()) client.get();
        }
    }

    /** Increments the counters of one client's rows, and returns their last value. */
    private long increment(Api api, Map<String, ?> collection, int client) {
        List<Integer> ids =
                IntStream.range(0, ROWS_PER_CLIENT)
                        .map(row -> client * ROWS_PER_CLIENT + row)
                        .boxed()
                        .toList();
        Map<String, ?> rows = RequestBodies.merge(collection, Map.of("ids", ids));
        Map<String, ?> initial =
                Map.of(
                        "mode",
                        "insert",
                        "vectors",
                        Collections.nCopies(ids.size(), List.of(1, client)),
                        "fields",
                        Collections.nCopies(ids.size(), Map.of("client", client, "counter", 0)));
        change(api, "/replace", RequestBodies.merge(rows, initial), "insert-" + client);
        long counter = 0;
        while (!stopping) {
            Map<String, ?> step =
                    Map.of("where", "counter = " + counter, "set", Map.of("counter", counter + 1));
            change(api, "/update", RequestBodies.merge(rows, step), client + "-" + counter);
            counter++;
            acknowledged.incrementAndGet();
        }
        return counter;
    }

    /** Repeats a request with its key until it succeeds, and checks that it changed every row. */
    private static void change(Api api, String path, Map<String, ?> body, String key) {
        var headers = Map.of("Content-Type", "application/json", "Idempotency-Key", key);
        ApiResponse response =
                await(key)
                        .atMost(TIMEOUT)
                        .pollInSameThread()
                        .pollDelay(Duration.ZERO)
                        .ignoreExceptionsInstanceOf(IOException.class)
                        .until(
                                () ->
                                        api.send(
                                                "POST",
                                                path,
                                                headers,
                                                Api.JSON.writeValueAsBytes(body)),
                                each -> each.status() == 200);
        assertThat(response.params().path("changed").asInt()).as(key).isEqualTo(ROWS_PER_CLIENT);
    }
}
