package io.lynse.tests.growth;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.tests.growth.Items.Row;
import io.lynse.tests.ledger.Version;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Creates the collection with every kind of setting and content, and records the responses of both
 * APIs about them. No {@link ChangingContent} touches these rows, so the responses must not change.
 */
final class FixedContent {
    static final String FILTER = "fixed = true";

    /** Above the ids of {@link ChangingContent}, so that no generated id collides with either. */
    private static final long FIRST_ID = 1_000_000_000;

    private static final int BATCH = 1000;

    /** The first rows have attachments, and every seventh of them is deleted. */
    private static final int RICH_ROWS = 140;

    private static final String COLLECTION = "/collections/" + Items.NAME;
    private static final List<String> BLOBS = List.of("fixed-large", "fixed-small");
    private static final Map<String, ?> QDRANT_FILTER =
            Map.of("must", List.of(Map.of("key", "fixed", "match", Map.of("value", true))));

    private final Random random = new Random(1);
    private final List<Object> ids = new ArrayList<>();
    private final List<List<Integer>> vectors = new ArrayList<>();
    private final List<Object> deletedIds;
    private final Map<String, Object> responses;
    private final List<Row> rows;

    /** Creates the collection on one shard group. */
    FixedContent(Items items, int rowCount) {
        for (int n = 0; n < rowCount; n++) {
            ids.add(n % 3 == 0 ? new UUID(random.nextLong(), n).toString() : FIRST_ID + n);
            vectors.add(vector(Version.DIMENSION));
        }
        Collections.shuffle(ids, random); // The insertion order differs from the order of the ids.
        deletedIds = IntStream.range(0, RICH_ROWS / 7).mapToObj(n -> ids.get(7 * n)).toList();
        create(items);
        write(items);
        responses = read(items);
        rows = items.rows(Map.of("where", FILTER));
        assertThat(rows).hasSize(rowCount);
        assertThat(rows).filteredOn(Row::deleted).hasSameSizeAs(deletedIds);
        assertThat(rows.get(1).attachments().propertyNames())
                .contains("named", "sparse", "named_sparse");
    }

    private static void create(Items items) {
        var dense =
                Map.of(
                        "",
                        Map.of("size", Version.DIMENSION, "distance", "Euclid"),
                        "image",
                        Map.of("size", 3, "distance", "Dot", "datatype", "float16"),
                        "tokens",
                        Map.of(
                                "size",
                                2,
                                "distance",
                                "Dot",
                                "multivector_config",
                                Map.of("comparator", "max_sim")));
        items.qdrant(
                "PUT",
                COLLECTION,
                Map.of(
                        "vectors",
                        dense,
                        "sparse_vectors",
                        Map.of("words", Map.of()),
                        "shard_number",
                        1));
        items.qdrant(
                "PUT", COLLECTION + "/index", Map.of("field_name", "n", "field_schema", "integer"));
        items.call("/update_description", Map.of("description", "Größe 八"));
        // The Qdrant-compatible API enables automatic compaction, which would remove the deleted
        // rows.
        items.call(
                "/required_collection",
                Map.of(
                        "auto_compact",
                        false,
                        "language",
                        "english",
                        "properties",
                        Map.of("owner", "shop")));
        var alias =
                Map.of(
                        "action",
                        "create",
                        "alias_name",
                        Items.ALIAS,
                        "collection_name",
                        Items.NAME);
        items.callDatabase("/change_aliases", Map.of("actions", List.of(alias)));
    }

    private void write(Items items) {
        var points = new ArrayList<Map<String, ?>>();
        for (int n = 0; n < RICH_ROWS; n++) {
            var named = new HashMap<String, Object>();
            if (n % 10 != 9) named.put("", vectors.get(n));
            named.put("image", vector(3));
            named.put("tokens", Stream.generate(() -> vector(2)).limit(1 + n % 4).toList());
            named.put("words", sparseVector(n));
            points.add(Map.of("id", ids.get(n), "vector", named, "payload", fields(n)));
        }
        items.qdrant("PUT", COLLECTION + "/points?wait=true", Map.of("points", points));
        items.call(
                "/update",
                Map.of(
                        "ids",
                        ids.subList(0, RICH_ROWS),
                        "attachments",
                        IntStream.range(0, RICH_ROWS)
                                .mapToObj(n -> Map.of("sparse", sparseVector(n + 1)))
                                .toList()));
        for (int from = RICH_ROWS; from < ids.size(); from += BATCH) {
            int to = Math.min(from + BATCH, ids.size());
            items.call(
                    "/add",
                    Map.of(
                            "ids", ids.subList(from, to),
                            "vectors", vectors.subList(from, to),
                            "fields",
                                    IntStream.range(from, to)
                                            .mapToObj(FixedContent::fields)
                                            .toList()));
        }
        items.call("/delete", Map.of("ids", deletedIds));
        items.writeBlob(BLOBS.getFirst(), vector(50_000).toString());
        items.writeBlob(BLOBS.getLast(), "Größe");
        items.call(
                "/build_index",
                Map.of("index_mode", "HNSW-L2", "params", Map.of("m", 12, "ef_construction", 40)));
    }

    private static Map<String, ?> fields(int n) {
        if (n >= RICH_ROWS) return Map.of("fixed", true, "n", n);
        return Map.of(
                "fixed",
                true,
                "n",
                n,
                "title",
                n % 5 == 0 ? "running shoes" : "a hat",
                "nested",
                Map.of("list", List.of(n + 0.5, "八", (1L << 53) + 1)));
    }

    private List<Integer> vector(int dimension) {
        return random.ints(dimension, -100, 100).boxed().toList();
    }

    private static Map<String, ?> sparseVector(int n) {
        return Map.of("indices", List.of(n % 4, 70_000), "values", List.of(n + 1, 0.5));
    }

    /** The scores are sums of small integers, so they do not depend on the order of the terms. */
    private Map<String, Object> read(Items items) {
        var read = new LinkedHashMap<String, Object>();
        var config =
                (ObjectNode)
                        items.call("/get_collection_config", Map.of("collection_name", Items.ALIAS))
                                .required("config");
        read.put("config", config.without(List.of("bucket_to_group", "next_id")));
        read.put("collections", items.callDatabase("/show_collections", Map.of()));
        read.put("aliases", items.callDatabase("/list_aliases", Map.of()));
        read.put("indexes", items.call("/list_vector_fields", Map.of("include_params", true)));
        for (String key : BLOBS) read.put(key, items.readBlob(key));
        read.put(
                "named search",
                hits(
                        items,
                        "/search",
                        Map.of("vector_field", "image", "vector", List.of(3, -1, 2))));
        read.put("sparse search", hits(items, "/sparse_search", Map.of("vector", sparseVector(2))));
        read.put(
                "multivector search",
                hits(
                        items,
                        "/score_search",
                        Map.of(
                                "vector_field",
                                "tokens",
                                "query",
                                List.of(List.of(1, 0), List.of(0, 1)))));
        // Only the collection's language makes "runs" match "running".
        read.put(
                "text search",
                hits(items, "/bm25_search", Map.of("text", "runs", "text_fields", List.of("title")))
                        .required("ids"));
        // Two groups have different graphs, but the wide beam makes the search exact.
        read.put(
                "search",
                hits(items, "/search", Map.of("vector", vectors.getLast(), "nprobe", 1000)));

        JsonNode description = items.qdrant("GET", COLLECTION, Map.of());
        ((ObjectNode) description.requiredAt("/config/params")).remove("shard_number");
        read.put("Qdrant's config", description.required("config"));
        read.put("Qdrant's payload index", description.requiredAt("/payload_schema/n/data_type"));
        read.put("Qdrant's aliases", items.qdrant("GET", "/aliases", Map.of()));
        String points = "/collections/" + Items.ALIAS + "/points";
        read.put(
                "Qdrant's points",
                items.qdrant(
                        "POST",
                        points,
                        Map.of("ids", ids.subList(0, RICH_ROWS), "with_vector", true)));
        read.put(
                "Qdrant's scroll",
                items.qdrant(
                        "POST", points + "/scroll", Map.of("filter", QDRANT_FILTER, "limit", 50)));
        Map.of(
                        "words",
                        sparseVector(1),
                        "image",
                        List.of(1, 2, 3),
                        "tokens",
                        List.of(List.of(2, 1)))
                .forEach((name, query) -> {
                    JsonNode found =
                            items.qdrant(
                                            "POST",
                                            points + "/query",
                                            Map.of(
                                                    "using",
                                                    name,
                                                    "query",
                                                    query,
                                                    "filter",
                                                    QDRANT_FILTER))
                                    .required("points");
                    assertThat(found).as(name).hasSize(10);
                    read.put("Qdrant's query of " + name, found);
                });
        return read;
    }

    private static JsonNode hits(Items items, String path, Map<String, ?> query) {
        var body = new HashMap<String, Object>(query);
        body.put("where", FILTER);
        JsonNode hits = items.call(path, body).required("items");
        assertThat(hits.required("ids")).as("%s %s", path, query).hasSize(10);
        return hits;
    }

    int rowCount() {
        return ids.size();
    }

    int liveRowCount() {
        return ids.size() - deletedIds.size();
    }

    /** Returns a lower bound of the live rows that have a main vector. */
    int indexedRowCount() {
        return ids.size() - RICH_ROWS;
    }

    /** Verifies the settings, the rows in their order, the blobs and the searches. */
    void assertUnchanged(Items items) {
        Map<String, Object> actual = read(items);
        responses.forEach(
                (name, expected) -> assertThat(actual.get(name)).as(name).isEqualTo(expected));
        assertSameRows(items.rows(Map.of("where", FILTER)), rows);
    }

    /** Reports the first difference, instead of both lists. */
    static void assertSameRows(List<Row> actual, List<Row> expected) {
        for (int i = 0; i < Math.min(actual.size(), expected.size()); i++) {
            assertThat(actual.get(i)).as("row %d in insertion order", i).isEqualTo(expected.get(i));
        }
        assertThat(actual.size()).as("rows").isEqualTo(expected.size());
    }

    /** Restores the deleted rows, verifies that they are complete, and deletes them again. */
    void assertDeletedRowsAreRestorable(Items items) {
        items.call("/restore", Map.of("ids", deletedIds));
        assertThat(items.countLive(FILTER)).isEqualTo(rowCount());
        assertSameRows(
                items.rows(Map.of("where", FILTER + " AND n < " + RICH_ROWS)),
                rows.stream()
                        .filter(row -> row.fields().required("n").asInt() < RICH_ROWS)
                        .map(row ->
                                new Row(
                                        row.id(),
                                        row.vector(),
                                        row.fields(),
                                        row.attachments(),
                                        false))
                        .toList());
        items.call("/delete", Map.of("ids", deletedIds));
    }
}
