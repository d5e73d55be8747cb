package io.lynse.tests.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.row.RowId;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.tests.ledger.Ledger;
import io.lynse.tests.ledger.ObservedRow;
import io.lynse.tests.ledger.Version;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Upserts, deletes, adds and searches rows of a collection with an HNSW index. A row with a new id
 * replaces each deleted row, so the size of the collection is constant.
 */
final class ChangingRows implements Workload {
    private static final String COLLECTION = "changing";

    /** A member builds no graph for fewer than 2,048 rows. */
    private static final int ROWS_PER_GROUP = 3000;

    private final RetryingClient client;
    private final int rowsPerRound;
    private final Random random;
    private final List<Version> live = new ArrayList<>();
    private Ledger ledger = new Ledger();
    private long nextId;
    private long rounds;

    ChangingRows(RetryingClient client, SoakSettings settings) {
        this.client = client;
        rowsPerRound = settings.rowsPerRound();
        random = new Random(settings.seed());
        client.call("/required_collection", COLLECTION, Map.of("dim", Version.DIMENSION));
        for (int i = 0; i < settings.groups(); i++) add(ROWS_PER_GROUP);
        client.call("/build_index", COLLECTION, Map.of("index_mode", "HNSW-L2"));
    }

    @Override
    public void runRound() {
        List<Version> chosen =
                Stream.generate(() -> live.remove(random.nextInt(live.size())))
                        .limit(rowsPerRound)
                        .toList();
        if (rounds++ % 4 == 0) {
            client.call("/delete", COLLECTION, Map.of("ids", ids(chosen)));
            chosen.forEach(row -> ledger.acknowledged(row.tombstone()));
            add(chosen.size());
            assertThat(search(chosen.getFirst(), Map.of()))
                    .as("hits after a delete")
                    .hasSize(10)
                    .doesNotContainAnyElementsOf(ids(chosen));
        } else {
            write("/upsert", chosen.stream().map(Version::next).toList());
            Version row = live.getLast();
            assertThat(search(row, Map.of("where", "name = '" + row.fields().get("name") + "'")))
                    .as("hits for %s", row)
                    .isEqualTo(ids(List.of(row)));
        }
    }

    @Override
    public void verify() {
        JsonNode deleted =
                client.call("/list_deleted_ids", COLLECTION, Map.of("consistency", "strong"))
                        .required("ids");
        List<ObservedRow> rows =
                client.readPages("/query_vectors", COLLECTION, Map.of()).stream()
                        .flatMap(page -> ObservedRow.of(page, deleted).stream())
                        .toList();
        assertThat(ledger.problems(rows)).as(COLLECTION).isEmpty();
    }

    /** Removes the deleted rows. If one of them returns, the new ledger reports a phantom. */
    @Override
    public void maintain() {
        client.call("/compact", COLLECTION, Map.of());
        ledger = new Ledger();
        live.forEach(ledger::acknowledged);
        assertThat(client.call("/bm25_search", COLLECTION, Map.of("text", "row")).at("/items/ids"))
                .hasSize(10);
    }

    private void add(int count) {
        write(
                "/add",
                Stream.generate(() -> Version.first(RowId.of(nextId++))).limit(count).toList());
    }

    private void write(String path, List<Version> rows) {
        client.call(
                path,
                COLLECTION,
                Map.of(
                        "ids",
                        ids(rows),
                        "vectors",
                        rows.stream().map(Version::vector).toList(),
                        "fields",
                        rows.stream().map(Version::fields).toList()));
        rows.forEach(ledger::acknowledged);
        live.addAll(rows);
    }

    private List<Object> search(Version near, Map<String, ?> options) {
        return client.call(
                        "/search",
                        COLLECTION,
                        RequestBodies.merge(
                                options,
                                Map.of("vector", near.vector(), "k", 10, "consistency", "strong")))
                .at("/items/ids")
                .valueStream()
                .<Object>map(JsonNode::asLong)
                .toList();
    }

    private static List<Object> ids(List<Version> rows) {
        return rows.stream().map(row -> ObservedRow.json(row.id())).toList();
    }

    @Override
    public String toString() {
        return COLLECTION + ": " + rounds * rowsPerRound + " rows changed";
    }
}
