package io.lynse.tests.upgrade;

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
    private final List<Api> servers;
    private final List<Api> inFlight = new ArrayList<>();
    private int next;

    RoundRobin(List<Api> servers) {
        this.servers = new ArrayList<>(servers);
    }

    /** Sends a request that must succeed to the next server. */
    JsonNode call(String path, Map<String, ?> body) throws IOException {
        var headers = Map.of("Content-Type", "application/json");
        return send(path, headers, Api.JSON.writeValueAsBytes(body)).params();
    }

    /** Posts any body to the next server. The request must succeed. */
    ApiResponse send(String path, Map<String, String> headers, byte[] body) throws IOException {
        Api server = acquire();
        try {
            return server.send("POST", path, headers, body).orFail(server.base() + path);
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
