package io.lynse.tests.access;

import static io.lynse.tests.access.ScopeChecks.HIDDEN;
import static io.lynse.tests.access.ScopeChecks.MINE;
import static io.lynse.tests.access.ScopeChecks.SECRET;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.http.routetable.Route;
import io.lynse.http.routetable.RouteTable;
import io.lynse.http.routetable.Trait;
import io.lynse.testkit.http.Api;
import io.lynse.tests.inprocess.Server;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;

/** Checks that the endless routes keep a key's scope, for stored and for live events. */
record ScopedTails(Api unlimited, Api limited) {
    void check(RouteTable table) throws IOException {
        for (Route route : table.routes()) {
            if (!route.traits().contains(Trait.ENDLESS)) continue;
            String path = route.path().text();
            if (path.startsWith("/loki/")) {
                String target = ScopeRequest.defaultFor("GET", route).target();
                check("socket", (client, received) -> openWebSocket(client, target, received));
                check("loki", (client, received) -> openEventStream(client, target, received));
            } else {
                check(
                        "native-" + path.length(),
                        (client, received) -> openEventStream(client, path, received));
            }
        }
    }

    private void check(String name, BiConsumer<HttpClient, Queue<String>> open) throws IOException {
        var received = new ConcurrentLinkedQueue<String>();
        HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        try {
            ingest("stored-" + name);
            open.accept(client, received);
            awaitText(received, "stored-" + name);
            ingest("live-" + name);
            awaitText(received, "live-" + name);
            assertThat(String.join("", received)).as(name).doesNotContain(HIDDEN, SECRET);
        } finally {
            client.shutdownNow();
        }
    }

    /** Both events have one host, so a tail that leaks would deliver the hidden one first. */
    private void ingest(String line) throws IOException {
        for (String stream : List.of(HIDDEN, MINE)) {
            unlimited
                    .send(
                            "POST",
                            "/api/v1/ingest/raw",
                            Map.of("X-Index", stream, "X-Host", "web"),
                            (stream.equals(MINE) ? line : SECRET).getBytes(UTF_8))
                    .orFail("ingest");
        }
    }

    private static void awaitText(Queue<String> received, String text) {
        await().atMost(Server.TIMEOUT)
                .untilAsserted(() -> assertThat(String.join("", received)).contains(text));
    }

    private void openEventStream(HttpClient client, String target, Queue<String> received) {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(limited.base() + target))
                        .header("Accept", "text/event-stream")
                        .header("Authorization", "Bearer " + limited.apiKey())
                        .build();
        var _ =
                client.sendAsync(
                        request,
                        HttpResponse.BodyHandlers.ofByteArrayConsumer(part ->
                                part.ifPresent(bytes -> received.add(new String(bytes, UTF_8)))));
    }

    private void openWebSocket(HttpClient client, String target, Queue<String> received) {
        var listener =
                new WebSocket.Listener() {
                    @Override
                    public @Nullable CompletionStage<?> onText(
                            WebSocket socket, CharSequence text, boolean last) {
                        received.add(text.toString());
                        socket.request(1);
                        return null;
                    }
                };
        URI uri = URI.create(limited.base().replace("http:", "ws:") + target);
        client.newWebSocketBuilder()
                .header("Authorization", "Bearer " + limited.apiKey())
                .buildAsync(uri, listener)
                .join();
    }
}
