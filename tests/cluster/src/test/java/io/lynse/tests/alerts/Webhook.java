package io.lynse.tests.alerts;

import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;

import io.lynse.testkit.http.Api;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** A webhook on loopback that records the alerts that it accepts. */
public final class Webhook implements AutoCloseable {
    private final HttpServer server =
            HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    final List<JsonNode> alerts = new CopyOnWriteArrayList<>();

    /** The path and the Authorization header of each request. */
    final Set<String> requests = ConcurrentHashMap.newKeySet();

    volatile int status = 200;

    public Webhook() throws IOException {
        server.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        int reply = status;
                        requests.add(
                                exchange.getRequestURI()
                                        + " "
                                        + exchange.getRequestHeaders().getFirst("Authorization"));
                        JsonNode body = Api.JSON.readTree(exchange.getRequestBody().readAllBytes());
                        if (reply == 200) body.path("alerts").forEach(alerts::add);
                        exchange.getResponseHeaders().set("Location", "/moved");
                        exchange.sendResponseHeaders(reply, -1);
                    }
                });
        server.start();
    }

    public String address() {
        return "127.0.0.1:" + server.getAddress().getPort();
    }

    public List<JsonNode> find(String state, String name) {
        return alerts.stream()
                .filter(alert ->
                        alert.path("status").asString().equals(state)
                                && alert.at("/labels/alertname").asString().equals(name))
                .toList();
    }

    public JsonNode awaitAlert(String state, String name) {
        return await(state + " " + name)
                .atMost(Duration.ofMinutes(2))
                .until(() -> find(state, name), found -> !found.isEmpty())
                .getFirst();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
