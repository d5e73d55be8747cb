package io.lynse.tests.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.tests.soak.RetryingClient;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

/** Sends requests to one kind of port of all nodes, and retries during an outage. Thread-safe. */
final class ClusterClient {

    private static final int CONCURRENT_REQUESTS = 4;

    private final RetryingClient client;

    ClusterClient(List<Api> ports) {
        client = new RetryingClient(ports, 1);
    }

    /** Returns the first response that is not a temporary failure. */
    ApiResponse respond(String method, String path, Map<String, ?> body) {
        return respond(method, path, "application/json", Api.JSON.writeValueAsBytes(body));
    }

    ApiResponse respond(String method, String path, String contentType, byte[] body) {
        return client.respond(method, path, contentType, body);
    }

    JsonNode send(String method, String path, Map<String, ?> body) {
        return respond(method, path, body).orFail(path).json();
    }

    JsonNode get(String path) {
        return send("GET", path, Map.of());
    }

    /** Calls a native route, and returns the {@code params} of the response. */
    JsonNode call(String path, Map<String, ?> body) {
        return send("POST", path, body).path("params");
    }

    /** Asserts that a limit refused the request, and that the message names that limit. */
    static void assertRefused(ApiResponse response, int status, int limit) {
        assertThat(response.status()).as("%s", response).isEqualTo(status);
        assertThat(response.text().replace(",", "")).contains(Integer.toString(limit));
    }

    /** Runs the action for the numbers below the count, on several threads, until one fails. */
    static void forEach(int count, IntConsumer action) {
        var next = new AtomicInteger();
        Runnable worker =
                () -> {
                    try {
                        for (int i; (i = next.getAndIncrement()) < count; ) action.accept(i);
                    } finally {
                        next.set(count);
                    }
                };
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Stream.generate(() -> CompletableFuture.runAsync(worker, threads))
                    .limit(CONCURRENT_REQUESTS)
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }
}
