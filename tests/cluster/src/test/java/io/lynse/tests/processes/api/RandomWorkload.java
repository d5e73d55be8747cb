package io.lynse.tests.processes.api;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.RequestBodies;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Generates writes and reads for one collection from a seed. Vector components are small multiples
 * of 1/2, so that distances are exact and many hits tie.
 */
final class RandomWorkload {

    /** A JSON request without the names of the database and the collection. */
    record Request(String path, Map<String, ?> body) {
        Request with(String key, Object value) {
            return new Request(path, RequestBodies.merge(body, Map.of(key, value)));
        }
    }

    /** Applies a write to every server under test. */
    interface Writer {
        JsonNode write(Request request) throws IOException;

        void writeBlob(String key, byte[] value) throws IOException;
    }

    static final List<String> BLOB_KEYS =
            List.of("a", "b", "c", "d", "model/weights", "größe", "7");

    private static final int DIMENSION = 8;
    private static final int NAMED_DIMENSION = 3;
    private static final int TENANTS = 12;
    private static final int WORDS = 40;

    private final Random random;
    private final List<Object> storedIds = new ArrayList<>();
    private final Set<Object> idsWithNamedVector = new HashSet<>();
    private final List<Object> freedIds = new ArrayList<>();
    private int generatedIds;

    RandomWorkload(long seed) {
        random = new Random(seed);
    }

    /** Creates the collection with its first rows. */
    void create(Writer writer) throws IOException {
        writer.write(new Request("/required_collection", Map.of("dim", DIMENSION)));
        writer.write(
                new Request(
                        "/create_vector_field",
                        Map.of("field_name", "image", "dim", NAMED_DIMENSION, "metric", "l2")));
        writer.write(rows("/add", newIds(300)));
    }

    /** Applies each kind of write once, in random order. */
    void writeRound(Writer writer) throws IOException {
        var kinds = new ArrayList<>(List.of(WriteKind.values()));
        Collections.shuffle(kinds, random);
        for (WriteKind kind : kinds) write(kind, writer);
    }

    private enum WriteKind {
        ADD,
        UPSERT,
        DELETE,
        RESTORE,
        DELETE_BY_FILTER,
        COMPACT,
        CHECKPOINT,
        ATTACH_SPARSE,
        ATTACH_NAMED,
        WRITE_BLOBS,
        DELETE_BLOB
    }

    private void write(WriteKind kind, Writer writer) throws IOException {
        switch (kind) {
            case ADD -> writer.write(rows("/add", newIds(120)));
            case UPSERT -> {
                List<Object> ids = sample(storedIds, 40);
                ids.addAll(newIds(10));
                Collections.shuffle(ids, random);
                writer.write(rows("/upsert", ids));
            }
            case DELETE ->
                    writer.write(new Request("/delete", Map.of("ids", sample(storedIds, 30))));
            case RESTORE ->
                    writer.write(new Request("/restore", Map.of("ids", sample(storedIds, 100))));
            case DELETE_BY_FILTER ->
                    writer.write(
                            new Request(
                                    "/delete",
                                    Map.of("where", "tenant = " + random.nextInt(TENANTS))));
            case COMPACT -> {
                if (random.nextBoolean()) compact(writer);
            }
            case CHECKPOINT -> writer.write(new Request("/checkpoint", Map.of()));
            case ATTACH_SPARSE -> {
                List<Object> ids = sample(storedIds, 120);
                var vectors = repeat(ids.size(), () -> sparseVector(random.nextInt(6)));
                writer.write(
                        new Request("/add_sparse_vectors", Map.of("ids", ids, "vectors", vectors)));
            }
            case ATTACH_NAMED -> {
                List<Object> ids = sample(storedIds, 120);
                ids.removeIf(id -> !idsWithNamedVector.add(id));
                var vectors = repeat(ids.size(), () -> vector(NAMED_DIMENSION));
                writer.write(
                        new Request(
                                "/add_named_vectors",
                                Map.of("field_name", "image", "ids", ids, "vectors", vectors)));
            }
            case WRITE_BLOBS -> {
                for (String key : sample(BLOB_KEYS, 3)) {
                    byte[] value = new byte[1 + random.nextInt(500)];
                    random.nextBytes(value);
                    writer.writeBlob(key, value);
                }
            }
            case DELETE_BLOB ->
                    writer.write(
                            new Request(
                                    "/delete_blob",
                                    Map.of("key", sample(BLOB_KEYS, 1).getFirst())));
        }
    }

    /** Removes the deleted rows. Later writes use their ids again. */
    void compact(Writer writer) throws IOException {
        JsonNode deleted = writer.write(new Request("/list_deleted_ids", Map.of())).required("ids");
        writer.write(new Request("/compact", Map.of()));
        for (JsonNode node : deleted) {
            Object id = node.isString() ? node.asString() : (Object) node.asLong();
            storedIds.remove(id);
            idsWithNamedVector.remove(id);
            freedIds.add(id);
        }
    }

    /** Returns one search of each kind, without a filter. */
    List<Request> searches() {
        Map<String, ?> hybrid = Map.of("vector", vector(DIMENSION), "text", text(3));
        return Stream.of(
                        new Request("/search", Map.of("vector", vector(DIMENSION))),
                        new Request(
                                "/search",
                                Map.of("vector", vector(NAMED_DIMENSION), "vector_field", "image")),
                        new Request(
                                "/batch_search",
                                Map.of("vectors", repeat(2, () -> vector(DIMENSION)))),
                        new Request("/bm25_search", Map.of("text", text(3))),
                        new Request(
                                "/bm25_search",
                                Map.of("text", text(4), "text_fields", List.of("title"))),
                        new Request("/sparse_search", Map.of("vector", sparseVector(8))),
                        new Request("/hybrid_search", hybrid),
                        new Request("/hybrid_search", hybrid)
                                .with("fusion", "weighted")
                                .with("text_weight", 0.5))
                .map(search -> search.with("k", 15).with("return_fields", true))
                .toList();
    }

    /** Returns filters of several kinds, each of which matches a large share of the rows. */
    List<String> filters() {
        return List.of(
                "tenant IN (0, 2, 3, 5, %d)".formatted(random.nextInt(TENANTS)),
                "price >= %d AND meta.source != 's0'".formatted(random.nextInt(40)),
                "tags CONTAINS 't%d' OR price < 20".formatted(random.nextInt(4)));
    }

    private List<Object> newIds(int count) {
        var ids = new ArrayList<Object>();
        while (ids.size() < count / 4 && !freedIds.isEmpty()) ids.add(freedIds.removeLast());
        while (ids.size() < count) {
            // The ids are distinct, and their order differs from the insertion order.
            long number = ++generatedIds * 7_919L % 1_000_003;
            ids.add(random.nextBoolean() ? "row-" + number : (Object) number);
        }
        storedIds.addAll(ids);
        return ids;
    }

    private Request rows(String path, List<Object> ids) {
        return new Request(
                path,
                Map.of(
                        "ids", ids,
                        "vectors", repeat(ids.size(), () -> vector(DIMENSION)),
                        "fields", repeat(ids.size(), this::fields)));
    }

    private JsonNode fields() {
        var fields = new LinkedHashMap<String, Object>();
        fields.put("tenant", random.nextInt(TENANTS));
        fields.put("price", random.nextInt(200) / 2.0);
        if (random.nextInt(10) > 0) {
            fields.put("title", text(1 + random.nextInt(4)));
            fields.put("body", text(random.nextInt(20)));
            fields.put("tags", repeat(2, () -> "t" + random.nextInt(4)));
            fields.put("meta", Map.of("source", "s" + random.nextInt(4)));
        }
        return Api.JSON.valueToTree(fields);
    }

    /** Returns words with a skewed distribution, so that their document frequencies differ. */
    private String text(int words) {
        return Stream.generate(() -> "w" + random.nextInt(1 + random.nextInt(WORDS)))
                .limit(words)
                .collect(Collectors.joining(" "));
    }

    private List<Double> vector(int dimension) {
        return repeat(dimension, () -> random.nextInt(-4, 5) / 2.0);
    }

    private Map<String, ?> sparseVector(int components) {
        return Map.of(
                "indices", repeat(components, () -> random.nextInt(16) * 1_000),
                "values", vector(components));
    }

    private <T> List<T> sample(List<T> values, int count) {
        var shuffled = new ArrayList<>(values);
        Collections.shuffle(shuffled, random);
        return new ArrayList<>(shuffled.subList(0, count));
    }

    private static <T> List<T> repeat(int count, Supplier<T> value) {
        return Stream.generate(value).limit(count).toList();
    }
}
