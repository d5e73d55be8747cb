package io.lynse.tests.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;

import tools.jackson.databind.JsonNode;

import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Creates collections, streams and live tails under names that never repeat, to reveal state that
 * outlives them. The collections are dropped, the streams expire, and the tails are abandoned.
 */
final class ShortLivedObjects implements Workload {
    private static final String PREFIX = "short-lived-";
    private static final int ROUNDS_PER_OBJECT = 20;

    private final RetryingClient client;
    private final Api survivor;
    private int rounds;
    private int created;

    ShortLivedObjects(RetryingClient client, Api survivor) {
        this.client = client;
        this.survivor = survivor;
    }

    @Override
    public void runRound() {
        if (rounds++ % ROUNDS_PER_OBJECT != 0) return;
        if (created > 0) client.call("/drop_collection", PREFIX + created, Map.of());
        String name = PREFIX + ++created;
        List<Integer> ids = IntStream.range(0, 20).boxed().toList();
        client.call("/required_collection", name, Map.of("dim", 2));
        client.call(
                "/add",
                name,
                Map.of("ids", ids, "vectors", ids.stream().map(id -> List.of(id, 1)).toList()));
        JsonNode hits =
                client.call(
                        "/search", name, Map.of("vector", List.of(1, 0), "consistency", "strong"));
        assertThat(hits.at("/items/ids/0").asInt()).as(name).isEqualTo(ids.getLast());
        client.ingest(name, List.of("host=%s field_%d=1".formatted(name, created)));
        abandonTail(name);
    }

    private void abandonTail(String stream) {
        var request =
                HttpRequest.newBuilder(
                                URI.create(survivor.base() + "/api/v1/tail?q=index%3D" + stream))
                        .timeout(RetryingClient.TIMEOUT)
                        .build();
        var response =
                survivor.client().sendAsync(request, HttpResponse.BodyHandlers.ofLines()).join();
        response.body().close();
        assertThat(response.statusCode()).as("tail of %s", stream).isIn(200, 503, 504);
    }

    @Override
    public void verify() {
        // A node can list the collections from an older image of the metadata.
        await().atMost(RetryingClient.TIMEOUT)
                .untilAsserted(
                        () -> assertThat(listCollections()).containsExactly(PREFIX + created));
    }

    private List<String> listCollections() {
        return client.post("/show_collections", Map.of("database_name", RetryingClient.DATABASE))
                .at("/params/collections")
                .valueStream()
                .map(JsonNode::asString)
                .filter(name -> name.startsWith(PREFIX))
                .toList();
    }

    @Override
    public String toString() {
        return "short-lived: " + created + " collections, streams and tails";
    }
}
