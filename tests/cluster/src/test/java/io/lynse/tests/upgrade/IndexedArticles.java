package io.lynse.tests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * A Qdrant collection that is large enough for index and graph files. The vectors and the payload
 * of a point are functions of its key. Each revision gives some points a new key, so a stale index
 * returns wrong points. Thread-safe.
 */
final class IndexedArticles {
    /** A graph needs 2,048 rows, and index files need a segment of 1 MiB. */
    private static final int POINTS = 2_600;

    private static final String PADDING = "x".repeat(500);

    /**
     * A revision changes too few points to cause a merge, which would replace the files. After
     * twenty revisions, the first segment still has enough points for a graph.
     */
    private static final int REVISE_EVERY = 100;

    private final RoundRobin client;
    private final String collection;
    private int revision;
    private List<String> denseVectors = List.of("old", "new");

    IndexedArticles(RoundRobin client, String collection) {
        this.client = client;
        this.collection = collection;
    }

    Map<String, ?> nativeName() {
        return Map.of("database_name", "qdrant", "collection_name", collection);
    }

    synchronized void create() throws IOException {
        var dense = Map.of("size", NumberedRows.DIMENSION, "distance", "Euclid");
        call(
                "PUT",
                "",
                Map.of(
                        "vectors",
                        Map.of("old", dense, "new", dense),
                        "sparse_vectors",
                        Map.of("words", Map.of()),
                        "shard_number",
                        1));
        call("PUT", "/index", Map.of("field_name", "key", "field_schema", "integer"));
        call("PUT", "/index", Map.of("field_name", "title", "field_schema", "text"));
        upsert(IntStream.range(0, POINTS));
    }

    synchronized void revise() throws IOException {
        upsert(IntStream.iterate(revision++, id -> id < POINTS, id -> id + REVISE_EVERY));
    }

    /** Finds a random point through each index. */
    synchronized void read() throws IOException {
        int id = ThreadLocalRandom.current().nextInt(POINTS);
        assertIndexed(id, revision);
        for (String name : denseVectors) assertThat(nearest(name, key(id, revision))).hasSize(1);
    }

    /**
     * Removes one dense vector, and maps the graph of the other.
     *
     * @param removed "old" is stored as a named vector, and "new" as the main vector
     */
    synchronized void changeModel(String removed) throws IOException {
        client.send("DELETE", path() + "/vectors/" + removed, Map.of(), new byte[0], 200);
        denseVectors = denseVectors.stream().filter(name -> !name.equals(removed)).toList();
        call("PATCH", "", Map.of("hnsw_config", Map.of("on_disk", true)));
    }

    String status() throws IOException {
        return client.send("GET", path(), Map.of(), new byte[0], 200)
                .json()
                .at("/result/status")
                .asString();
    }

    /** Returns a check of the current contents, which later changes do not affect. */
    synchronized ContinuousLoad.Operation currentContents() {
        int expectedRevision = revision;
        List<String> expectedVectors = denseVectors;
        return () -> verify(expectedRevision, expectedVectors);
    }

    /** Takes a snapshot, and returns a check that loads the snapshot into another collection. */
    synchronized ContinuousLoad.Operation snapshot() throws IOException {
        String name = call("POST", "/snapshots", Map.of()).required("name").asString();
        var source = Map.of("location", "file:///snapshots/" + collection + "/" + name);
        var restored = new IndexedArticles(client, collection + "-restored");
        restored.revision = revision;
        restored.denseVectors = denseVectors;
        return () -> {
            restored.call("PUT", "/snapshots/recover", source);
            restored.currentContents().run();
        };
    }

    private void verify(int revision, List<String> vectors) throws IOException {
        var scroll =
                Map.of("limit", POINTS + 1, "with_vector", true, "with_payload", List.of("key"));
        JsonNode points = call("POST", "/points/scroll", scroll).required("points");
        assertThat(points.size()).isEqualTo(POINTS);
        for (int id = 0; id < POINTS; id++) {
            JsonNode point = points.get(id);
            assertThat(point.at("/payload/key").asInt()).isEqualTo(key(id, revision));
            assertThat(point.path("vector")).hasSize(vectors.size() + 1);
            for (String name : vectors)
                assertThat(NumberedPoints.integers(point.at("/vector/" + name)))
                        .isEqualTo(vector(name, key(id, revision)));
        }
        // These are a point of each revision, and an unchanged point.
        for (int id = 0; id <= revision; id++) assertIndexed(id, revision);
        for (String name : vectors) {
            int found = 0;
            for (int id = 0; id < 20; id++)
                found += nearest(name, key(id, revision)).contains(id) ? 1 : 0;
            assertThat(found)
                    .as("points of 20 that a search of " + name + " finds")
                    .isGreaterThan(18);
        }
    }

    private void assertIndexed(int id, int revision) throws IOException {
        assertMatches(key(id, revision), List.of(id));
        if (key(id, revision) != key(id, 0)) assertMatches(key(id, 0), List.of());
    }

    private void assertMatches(int key, List<Integer> ids) throws IOException {
        for (Map<String, ?> query :
                List.of(
                        filter("key", Map.of("value", key)),
                        filter("title", Map.of("text", "w" + key)),
                        Map.of("using", "words", "query", words(key))))
            assertThat(query(query)).as("%s", query).isEqualTo(ids);
    }

    private List<Integer> nearest(String name, int key) throws IOException {
        return query(
                Map.of(
                        "using",
                        name,
                        "query",
                        vector(name, key),
                        "limit",
                        1,
                        "params",
                        Map.of("hnsw_ef", 200)));
    }

    private List<Integer> query(Map<String, ?> query) throws IOException {
        return call("POST", "/points/query", query)
                .required("points")
                .valueStream()
                .map(point -> point.required("id").asInt())
                .toList();
    }

    private void upsert(IntStream ids) throws IOException {
        call(
                "PUT",
                "/points",
                Map.of("points", ids.mapToObj(id -> point(id, key(id, revision))).toList()));
    }

    private JsonNode call(String method, String route, Map<String, ?> body) throws IOException {
        return client.sendJson(method, path() + route, body).path("result");
    }

    private String path() {
        return "/collections/" + collection;
    }

    /** Keys are odd, because some even numbers share a vector. */
    private static int key(int id, int revision) {
        return 2 * (id % REVISE_EVERY < revision ? POINTS + id : id) + 1;
    }

    private Map<String, ?> point(int id, int key) {
        var vectors = new HashMap<String, Object>(Map.of("words", words(key)));
        for (String name : denseVectors) vectors.put(name, vector(name, key));
        return Map.of(
                "id", id,
                "vector", vectors,
                "payload", Map.of("key", key, "title", "article w" + key, "body", PADDING));
    }

    private static List<Integer> vector(String name, int key) {
        return NumberedRows.vector(name.equals("old") ? key : -key);
    }

    private static Map<String, ?> words(int key) {
        return Map.of("indices", List.of(key), "values", List.of(1));
    }

    private static Map<String, ?> filter(String field, Map<String, ?> match) {
        return Map.of("filter", Map.of("must", List.of(Map.of("key", field, "match", match))));
    }
}
