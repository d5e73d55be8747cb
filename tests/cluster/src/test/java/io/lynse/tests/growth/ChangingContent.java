package io.lynse.tests.growth;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.row.RowId;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.tests.BinaryBodyBuilder;
import io.lynse.tests.growth.Items.Row;
import io.lynse.tests.ledger.Ledger;
import io.lynse.tests.ledger.ObservedRow;
import io.lynse.tests.ledger.Version;
import io.lynse.tests.upgrade.ContinuousLoad;
import io.lynse.tests.upgrade.ContinuousLoad.Operation;

import tools.jackson.databind.JsonNode;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Changes rows, attachments and blobs of the collection, and verifies every response.
 *
 * <p>Each writer owns its rows and retries until a write is acknowledged, so it knows their exact
 * state. It reads each write back through any node. The reader continues while writes are paused.
 */
final class ChangingContent {
    private static final int BATCH = 8;
    private static final long IDS_PER_WRITER = 100_000_000;

    private final Items items;
    private final FixedContent fixed;
    private final Ledger ledger = new Ledger();
    private final List<RowWriter> rowWriters = List.of(new RowWriter(1), new RowWriter(2));
    private final GeneratedIdWriter generated = new GeneratedIdWriter();
    private final AttachmentWriter attachments = new AttachmentWriter();
    private final Random readerRandom = new Random(1);
    private final AtomicLong longestWriteNanos = new AtomicLong();

    ChangingContent(Items items, FixedContent fixed) {
        this.items = items;
        this.fixed = fixed;
    }

    /** Runs each writer and the reader in a thread of its own. */
    ContinuousLoad startLoad() {
        var operations =
                new ArrayList<Operation>(List.of(generated::write, attachments::write, this::read));
        rowWriters.forEach(writer -> operations.add(writer::write));
        return new ContinuousLoad(operations);
    }

    /** Performs every kind of write in this thread. No load may be running. */
    void writeEachKind() {
        for (int i = 0; i < RowWriter.KINDS; i++) rowWriters.getFirst().write();
        for (int i = 0; i < 3; i++) attachments.write();
        generated.write();
    }

    /** Returns the longest latency of a write since the last call, including its retries. */
    Duration takeLongestWrite() {
        return Duration.ofNanos(longestWriteNanos.getAndSet(0));
    }

    private JsonNode timed(Supplier<JsonNode> write) {
        long start = System.nanoTime();
        JsonNode response = write.get();
        longestWriteNanos.accumulateAndGet(System.nanoTime() - start, Math::max);
        return response;
    }

    private void read() {
        ledger.beginRead(readerRandom)
                .filter(read -> read.minVersion() > 0)
                .ifPresent(read -> {
                    JsonNode triple =
                            items.call(
                                            "/read_by_only_id",
                                            Map.of("id", ObservedRow.json(read.id())))
                                    .required("item");
                    ObservedRow row = ObservedRow.of(triple, Api.JSON.createArrayNode()).getFirst();
                    assertThat(ledger.endRead(read, row)).isEmpty();
                });
        // A read of both generations, or of an incomplete one, would count other rows.
        assertThat(items.countLive(FixedContent.FILTER))
                .as("fixed rows")
                .isEqualTo(fixed.liveRowCount());
        var search = Map.of("vector", new float[Version.DIMENSION], "k", 20);
        assertThat(items.call("/search", search).requiredAt("/items/ids"))
                .hasSize(20)
                .doesNotHaveDuplicates();
    }

    /** Verifies that the collection has each acknowledged write once. No load may be running. */
    void assertStored() {
        List<Row> rows = items.rows(Map.of());
        List<ObservedRow> versioned =
                rows.stream()
                        .filter(row -> row.fields().has("version"))
                        .map(row ->
                                new ObservedRow(
                                        RowId.of(row.id().asLong()),
                                        row.vector(),
                                        row.fields(),
                                        row.deleted()))
                        .toList();
        assertThat(ledger.problems(versioned)).isEmpty();
        generated.assertStored(rows.stream().filter(row -> row.fields().isEmpty()).toList());
        attachments.assertStored();
        assertThat(rows.size())
                .as("all rows")
                .isEqualTo(
                        fixed.rowCount()
                                + versioned.size()
                                + generated.serials.size()
                                + attachments.rows.size());
    }

    /** Adds, replaces, updates, deletes and restores batches of rows, in turn. */
    private final class RowWriter {
        static final int KINDS = 7;

        private final Random random;
        private final List<Version> live = new ArrayList<>();
        private final List<Version> deleted = new ArrayList<>();
        private long nextId;
        private int writes;

        RowWriter(int number) {
            random = new Random(number);
            nextId = number * IDS_PER_WRITER;
        }

        /** The conditional writes change no row, or fail, if they are applied a second time. */
        void write() {
            switch (writes++ % KINDS) {
                case 0 -> writeRows("/add", newRows(), Map.of());
                case 1 -> assertChanged(writeRows("/replace", newRows(), Map.of("mode", "insert")));
                case 2 ->
                        writeRows(
                                "/upsert",
                                take(live, BATCH).stream().map(Version::next).toList(),
                                Map.of());
                case 3 -> update(take(live, BATCH));
                case 4 ->
                        send(
                                "/delete",
                                take(live, BATCH).stream().map(Version::tombstone).toList(),
                                Map.of());
                case 5 ->
                        send(
                                "/restore",
                                take(deleted, 2).stream()
                                        .map(row -> new Version(row.id(), row.number(), false))
                                        .toList(),
                                Map.of());
                default ->
                        writeRows(
                                "/upsert",
                                take(deleted, 2).stream().map(Version::next).toList(),
                                Map.of());
            }
        }

        private List<Version> newRows() {
            return Stream.generate(() -> Version.first(RowId.of(nextId++))).limit(BATCH).toList();
        }

        private List<Version> take(List<Version> rows, int count) {
            return Stream.generate(() -> rows.remove(random.nextInt(rows.size())))
                    .limit(count)
                    .toList();
        }

        private void update(List<Version> current) {
            List<Version> next = current.stream().map(Version::next).toList();
            assertChanged(
                    send(
                            "/update",
                            next,
                            Map.of(
                                    "where", matching(current),
                                    "vectors", next.stream().map(Version::vector).toList(),
                                    "changes",
                                            next.stream()
                                                    .map(row -> Map.of("overwrite", row.fields()))
                                                    .toList())));
        }

        private JsonNode writeRows(String path, List<Version> rows, Map<String, ?> options) {
            var content =
                    Map.of(
                            "vectors", rows.stream().map(Version::vector).toList(),
                            "fields", rows.stream().map(Version::fields).toList());
            return send(path, rows, RequestBodies.merge(content, options));
        }

        private JsonNode send(String path, List<Version> rows, Map<String, ?> arguments) {
            var ids = Map.of("ids", rows.stream().map(row -> ObservedRow.json(row.id())).toList());
            rows.forEach(ledger::inDoubt);
            JsonNode response = timed(() -> items.call(path, RequestBodies.merge(ids, arguments)));
            rows.forEach(ledger::acknowledged);
            boolean isDelete = rows.getFirst().deleted();
            (isDelete ? deleted : live).addAll(rows);
            assertThat(items.countLive(matching(rows)))
                    .as("live rows after %s of %s", path, rows)
                    .isEqualTo(isDelete ? 0 : rows.size());
            return response;
        }

        private static void assertChanged(JsonNode response) {
            assertThat(response.required("changed").asInt()).as("changed rows").isEqualTo(BATCH);
        }

        private static String matching(List<Version> rows) {
            return rows.stream()
                    .map(row -> "'" + row.fields().get("name") + "'")
                    .collect(Collectors.joining(", ", "name IN (", ")"));
        }
    }

    /** Adds rows without ids and fields. The first component of a vector numbers the row. */
    private final class GeneratedIdWriter {
        private final Map<Long, Integer> serials = new HashMap<>();

        void write() {
            int first = serials.size();
            var body = new BinaryBodyBuilder();
            for (int i = 0; i < BATCH; i++) {
                float[] vector = new Version(RowId.of(first + i), 1, false).vector();
                vector[0] = (float) (first + i);
                body.vector(vector);
            }
            String query =
                    "dim=%d&n_vectors=%d&return_ids=true".formatted(Version.DIMENSION, BATCH);
            JsonNode ids =
                    timed(() -> items.postBinary("/bulk_add_binary", query, body.bytes()))
                            .required("ids");
            JsonNode stored =
                    items.call("/read_by_only_id", Map.of("id", ids)).requiredAt("/item/0");
            for (int i = 0; i < BATCH; i++) {
                assertThat(serials.put(ids.required(i).asLong(), first + i))
                        .as("an earlier row with a new id")
                        .isNull();
                assertThat(stored.required(i).required(0).asInt())
                        .as("row %s", ids.get(i))
                        .isEqualTo(first + i);
            }
        }

        void assertStored(List<Row> rows) {
            assertThat(rows.size()).as("rows with generated ids").isEqualTo(serials.size());
            assertThat(rows)
                    .allMatch(row ->
                            !row.deleted()
                                    && Integer.valueOf(row.vector().required(0).asInt())
                                            .equals(serials.get(row.id().asLong())));
            assertThat(rows.stream().map(row -> row.vector().required(0).asInt() / BATCH).toList())
                    .as("batches in insertion order")
                    .isSorted();
        }
    }

    /** Changes only the attachments of a few rows, and writes and deletes blobs. */
    private final class AttachmentWriter {
        private static final int ROWS = 4;
        private static final int BLOBS = 5;
        private static final long FIRST_ID = 3 * IDS_PER_WRITER;

        private final Map<Long, JsonNode> rows = new HashMap<>();
        private final Map<String, String> blobs = new LinkedHashMap<>();
        private int writes;

        void write() {
            int n = ++writes;
            long id = FIRST_ID + n % ROWS;
            var sparse = Map.of("indices", List.of(n), "values", List.of(1.0));
            // The named field stores float16, which is exact up to 2,048.
            var named =
                    Map.of(
                            "image",
                            List.of(n % 2048.0, 1.0, 2.0),
                            "tokens",
                            List.of(List.of((double) n, 1.0)));
            Map<String, ?> attached =
                    Map.of(
                            "sparse",
                            sparse,
                            "named_sparse",
                            Map.of("words", sparse),
                            "named",
                            named);
            Map<String, ?> change = Map.of("ids", List.of(id), "attachments", List.of(attached));
            Map<String, ?> row =
                    Map.of(
                            "vectors",
                            List.of(new float[Version.DIMENSION]),
                            "fields",
                            List.of(Map.of("attached", true)));
            timed(() ->
                    rows.containsKey(id)
                            ? items.call("/update", change)
                            : items.call("/replace", RequestBodies.merge(change, row)));
            rows.put(id, Api.JSON.readTree(Api.JSON.writeValueAsString(attached)));

            String key = "changing-" + n % BLOBS;
            if (n % 3 == 0) {
                items.call("/delete_blob", Map.of("key", key));
                blobs.remove(key);
            } else {
                blobs.put(key, "version " + n);
                items.writeBlob(key, "version " + n);
                assertThat(items.readBlob(key)).isEqualTo("version " + n);
            }
            assertRowsAndBlobKeys();
        }

        private void assertRowsAndBlobKeys() {
            JsonNode page =
                    items.call(
                            "/query_vectors",
                            Map.of(
                                    "where",
                                    "attached = true",
                                    "limit",
                                    2 * ROWS,
                                    "include_attachments",
                                    true));
            JsonNode ids = page.requiredAt("/result/1");
            assertThat(ids).hasSize(rows.size());
            for (int i = 0; i < ids.size(); i++) {
                assertThat(page.required("attachments").required(i))
                        .isEqualTo(rows.get(ids.required(i).asLong()));
            }
            assertThat(items.blobKeys())
                    .filteredOn(key -> key.startsWith("changing-"))
                    .containsExactlyInAnyOrderElementsOf(blobs.keySet());
        }

        void assertStored() {
            assertRowsAndBlobKeys();
            blobs.forEach(
                    (key, content) -> assertThat(items.readBlob(key)).as(key).isEqualTo(content));
        }
    }
}
