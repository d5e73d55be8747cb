package io.lynse.tests.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.http.ApiResponse;

import tools.jackson.databind.JsonNode;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

/** Qdrant collections with three payload indexes and a few points each, one per customer. */
final class SmallCollections implements Content.Growing {

    private static final int DIMENSION = 384;
    private static final int FIRST_POINTS = 40;
    private static final Map<String, String> INDEXES =
            Map.of("customer", "keyword", "document", "keyword", "text", "text");

    private final ClusterClient qdrant;

    /** A collection has the points from 0 to below its count. */
    private final int[] counts;

    SmallCollections(ClusterClient qdrant, int collections) {
        this.qdrant = qdrant;
        counts = new int[collections];
    }

    @Override
    public void fill() {
        ClusterClient.forEach(counts.length, this::create);
    }

    private void create(int collection) {
        ApiResponse created =
                qdrant.respond(
                        "PUT",
                        path(collection),
                        Map.of("vectors", Map.of("size", DIMENSION, "distance", "Cosine")));
        // A retry finds the collection that an attempt with an unknown outcome has created.
        assertThat(created.status()).as("%s", created).isIn(200, 409);
        INDEXES.forEach((field, schema) ->
                qdrant.send(
                        "PUT",
                        path(collection) + "/index?wait=true",
                        Map.of("field_name", field, "field_schema", schema)));
        add(collection, FIRST_POINTS);
    }

    @Override
    public void write(Random random) {
        add(random.nextInt(counts.length), 1);
    }

    private void add(int collection, int count) {
        var points =
                IntStream.range(counts[collection], counts[collection] + count)
                        .mapToObj(id -> point(collection, id))
                        .toList();
        qdrant.send("PUT", path(collection) + "/points?wait=true", Map.of("points", points));
        counts[collection] += count;
    }

    @Override
    public void verify() {
        assertThat(qdrant.get("/collections").at("/result/collections").size())
                .isEqualTo(counts.length);
        ClusterClient.forEach(counts.length, this::verify);
    }

    /** One filtered search returns every point, with the newest as its first hit. */
    private void verify(int collection) {
        int newest = counts[collection] - 1;
        var ofCustomer = Map.of("key", "customer", "match", Map.of("value", "c" + collection));
        var search =
                Map.of(
                        "query", vector(collection, newest),
                        "limit", counts[collection] + 1,
                        "filter", Map.of("must", List.of(ofCustomer)));
        JsonNode hits =
                qdrant.send("POST", path(collection) + "/points/query", search)
                        .at("/result/points");
        int[] ids = hits.valueStream().mapToInt(hit -> hit.path("id").asInt()).toArray();
        assertThat(ids)
                .as(path(collection))
                .startsWith(newest)
                .containsExactlyInAnyOrder(IntStream.rangeClosed(0, newest).toArray());
    }

    private static Map<String, ?> point(int collection, int id) {
        var payload =
                Map.of(
                        "customer", "c" + collection,
                        "document", "d" + id / 10,
                        "text", "part " + id + " of the manual of customer " + collection);
        return Map.of("id", id, "vector", vector(collection, id), "payload", payload);
    }

    /** Small integers keep the requests short. */
    private static int[] vector(int collection, int id) {
        return new Random(collection * 1_000_003L + id).ints(DIMENSION, -9, 10).toArray();
    }

    private static String path(int collection) {
        return "/collections/customer" + collection;
    }

    @Override
    public String toString() {
        return counts.length + " collections with " + Arrays.stream(counts).sum() + " points";
    }
}
