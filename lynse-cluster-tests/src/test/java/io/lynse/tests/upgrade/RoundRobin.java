package io.lynse.tests.upgrade;

import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;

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
        Api server = acquire();
        try {
            return server.post(path, body).orFail(server.base() + path).params();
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
