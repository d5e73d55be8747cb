package io.lynse.tests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A client-side load balancer that never retries a request. Thread-safe. */
final class RoundRobin {
    private static final Map<String, String> JSON_HEADERS =
            Map.of("Content-Type", "application/json");

    private final List<Api> servers;
    private final List<Api> inFlight = new ArrayList<>();
    private int next;

    RoundRobin(List<Api> servers) {
        this.servers = new ArrayList<>(servers);
    }

    /** Sends a request that must succeed to the next server. */
    JsonNode call(String path, Map<String, ?> body) throws IOException {
        return sendJson("POST", path, body).path("params");
    }

    /** Posts any body to the next server. The request must succeed. */
    ApiResponse send(String path, Map<String, String> headers, byte[] body) throws IOException {
        return send("POST", path, headers, body, 200);
    }

    /** Sends JSON to the next server, and returns the response's JSON. The request must succeed. */
    JsonNode sendJson(String method, String path, Map<String, ?> body) throws IOException {
        return send(method, path, JSON_HEADERS, Api.JSON.writeValueAsBytes(body), 200).json();
    }

    /** Sends any request to the next server, which must respond with the given status. */
    ApiResponse send(
            String method, String path, Map<String, String> headers, byte[] body, int status)
            throws IOException {
        Api server = acquire();
        try {
            ApiResponse response = server.send(method, path, headers, body);
            assertThat(response.status())
                    .as(() -> server.base() + path + " returned " + response)
                    .isEqualTo(status);
            return response;
        } finally {
            release(server);
        }
    }

    synchronized void add(Api server) {
        servers.add(server);
    }

    /** Removes a server, and waits until its running requests have ended. */
    void remove(Api server) {
        synchronized (this) {
            servers.remove(server);
        }
        await().atMost(Duration.ofMinutes(2)).until(() -> isIdle(server));
    }

    private synchronized Api acquire() {
        next = (next + 1) % servers.size();
        inFlight.add(servers.get(next));
        return servers.get(next);
    }

    private synchronized void release(Api server) {
        inFlight.remove(server);
    }

    private synchronized boolean isIdle(Api server) {
        return !inFlight.contains(server);
    }
}
