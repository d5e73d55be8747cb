package io.lynse.tests.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.LynseProcess;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.streams.NumberedEvents;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Writes vectors, a blob and log events through one server, and reads answers that a restore must
 * keep.
 */
record SampleData(Api api) {
    static final int ROWS = 300;
    static final int EVENTS = 500;
    private static final Map<String, Object> COLLECTION =
            Map.of("database_name", "db", "collection_name", "rows");

    private static final String BLOB = "?database_name=db&collection_name=rows&key=notes";

    /** The answers that must not change. */
    record Answers(
            long rows,
            String indexMode,
            JsonNode nearestIds,
            JsonNode imageIds,
            String blob,
            List<Long> events) {}

    void load() throws IOException {
        api.callWithRetry("/create_database", Map.of("database_name", "db"));
        api.callWithRetry("/required_collection", with(Map.of("dim", 4)));
        addRows(ROWS);
        api.call("/build_index", with(Map.of("index_mode", "HNSW-L2")));
        api.callWithRetry("/create_vector_field", with(Map.of("field_name", "image", "dim", 1)));
        api.call(
                "/add_named_vectors",
                with(
                        Map.of(
                                "field_name",
                                "image",
                                "ids",
                                List.of(1, 2),
                                "vectors",
                                List.of(List.of(1), List.of(2)))));
        api.postBinary("/write_blob" + BLOB, "a note".getBytes(StandardCharsets.UTF_8))
                .orFail("write blob");
        events().send(0, EVENTS, null).orFail("ingest");
    }

    /** Adds rows with generated ids. */
    void addRows(int count) throws IOException {
        ByteBuffer vectors =
                ByteBuffer.allocate(count * 4 * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        for (int n = 0; n < count; n++)
            vectors.putFloat((float) n)
                    .putFloat((float) (n % 7))
                    .putFloat((float) (n % 11))
                    .putFloat((float) count);
        api.postBinary(
                        "/bulk_add_binary?database_name=db&collection_name=rows&dim=4&n_vectors="
                                + count,
                        vectors.array())
                .orFail("add");
    }

    NumberedEvents events() {
        return new NumberedEvents(api, "app");
    }

    /** Returns when the object store has every acknowledged write. */
    void upload() throws IOException {

        api.call("/checkpoint", COLLECTION);
        // A coordinator reports the last probe, which can predate the last write.
        Duration probes =
                api.get("/coordinator_status").status() == 404
                        ? Duration.ZERO
                        : Duration.ofSeconds(3);
        await().atMost(Server.TIMEOUT)
                .during(probes)
                .until(() -> status().path("pending_uploads").asInt(-1) == 0);
    }

    JsonNode status() throws IOException {
        return api.get("/api/v1/cluster/status").orFail("status").json().path("data");
    }

    void awaitReady() {
        await().atMost(Server.TIMEOUT).until(() -> LynseProcess.isReady(api));
    }

    ApiResponse shape() throws IOException {
        return api.post("/collection_shape", COLLECTION);
    }

    long rows() throws IOException {
        return shape().orFail("shape").params().at("/shape/0").asLong();
    }

    Answers answers() throws IOException {
        JsonNode hits =
                api.call("/search", with(Map.of("vector", List.of(41.3, 6, 8, ROWS), "k", 5)));
        assertThat(hits.at("/items/ids")).as("%s", hits).hasSize(5);
        JsonNode images =
                api.call(
                        "/search",
                        with(Map.of("vector_field", "image", "vector", List.of(1), "k", 5)));
        assertThat(images.at("/items/ids")).as("%s", images).hasSize(2);
        return new Answers(
                rows(),
                api.call("/index_mode", COLLECTION).path("index_mode").asString(),
                hits.at("/items/ids"),
                images.at("/items/ids"),
                api.get("/read_blob" + BLOB).orFail("read blob").text(),
                events().stored());
    }

    /** Checks that new rows, events and collections are stored beside the restored ones. */
    void assertAcceptsWrites(String newCollection) throws IOException {
        long rows = rows();
        long events = events().count();
        addRows(20);
        events().send(events, events + 20, null).orFail("ingest");
        Map<String, Object> created =
                Map.of("database_name", "db", "collection_name", newCollection);
        api.callWithRetry("/required_collection", RequestBodies.merge(created, Map.of("dim", 4)));
        assertThat(api.call("/collection_shape", created).at("/shape/0").asLong()).isZero();
        assertThat(rows()).isEqualTo(rows + 20);
        assertThat(events().stored()).isEqualTo(NumberedEvents.numbers(0, events + 20));
    }

    private static Map<String, Object> with(Map<String, ?> fields) {
        return RequestBodies.merge(COLLECTION, fields);
    }
}
