package io.lynse.engine.crash;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.engine.AttachmentAssertions;
import io.lynse.engine.Engine;
import io.lynse.engine.NaiveCollection;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.filter.RowSelection;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Rows;
import io.lynse.model.search.Hits;
import io.lynse.model.search.Query;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;

/**
 * Compares everything readable from an engine with the reference model: ids, vectors, fields,
 * stamps, tombstones, counts, attached vectors, blobs and search results.
 */
final class RecoveredStateCheck {

    private static final int ALL = 1_000_000;

    private RecoveredStateCheck() {}

    /**
     * @throws AssertionError describing the first difference
     */
    static void assertMatches(Engine engine, NaiveEngine model) {
        assertThat(engine.health().fatalFailure()).as("engine failure").isNull();
        assertThat(engine.appliedLsn().value()).as("applied LSN").isEqualTo(model.lsn());
        assertThat(engine.largestStamp()).as("largest stamp").isEqualTo(model.largestStamp());
        assertThat(engine.catalog().databases())
                .isEqualTo(model.hasDatabase ? List.of(Op.DATABASE) : List.of());
        assertThat(
                        engine.catalog().collections().stream()
                                .map(info -> info.id().value())
                                .sorted()
                                .toList())
                .as("collections")
                .isEqualTo(List.copyOf(model.collections.keySet()));
        model.collections.values().forEach(collection -> assertMatches(engine, collection));
    }

    static void assertMatches(Engine engine, NaiveEngine.ModelCollection collection) {
        CollectionId id = collection.id;
        String where = "collection " + id;
        NaiveCollection rows = collection.rows;
        var stats = engine.stats(id, true);
        CollectionInfo info = stats.info();
        assertThat(info.name().collection()).as(where).isEqualTo(collection.name);
        assertThat(info.dimension()).as("%s: dimension", where).isEqualTo(collection.dimension);
        assertThat(info.elementType()).as("%s: elements", where).isEqualTo(collection.elements);
        assertThat(info.description())
                .as("%s: description", where)
                .isEqualTo(collection.description);
        assertThat(stats.rows()).as("%s: rows", where).isEqualTo(rows.rows.size());
        assertThat(stats.tombstones()).as("%s: tombstones", where).isEqualTo(rows.deleted().size());
        assertThat(stats.maxId()).as("%s: max_id", where).isEqualTo(rows.maxId());
        assertThat(stats.holdsTextIds()).as("%s: text ids", where).isEqualTo(rows.holdsTextIds);
        var names = new TreeSet<String>();
        rows.rows.values().forEach(row -> names.addAll(row.fields().toMap().keySet()));
        assertThat(stats.fieldNames())
                .as("%s: field names", where)
                .containsExactlyElementsOf(names);
        assertMatches(
                where, engine.read(id, new RowSelection.Head(ALL), true, true), rows.inOrder());
        assertMatches(
                where + ", deleted",
                engine.read(id, new RowSelection.Deleted(), true, true),
                rows.deleted());
        AttachmentAssertions.assertMatches(engine, id, rows);
        AttachmentAssertions.assertPagesMatch(engine, id, rows);
        if (collection.dimension > 0 && !rows.rows.isEmpty()) {
            assertSearchMatches(engine, collection, where);
        }
    }

    private static void assertMatches(
            String where, Rows found, List<NaiveCollection.Row> expected) {
        assertThat(found.ids().toList())
                .as("%s: ids in order", where)
                .isEqualTo(expected.stream().map(NaiveCollection.Row::id).toList());
        for (int i = 0; i < expected.size(); i++) {
            NaiveCollection.Row row = expected.get(i);
            assertThat(found.vectors().row(i))
                    .as("%s: vector of %s", where, row.id())
                    .isEqualTo(row.vector());
            assertThat(found.fields().get(i))
                    .as("%s: fields of %s", where, row.id())
                    .isEqualTo(row.fields());
            assertThat(found.stamps()[i])
                    .as("%s: stamp of %s", where, row.id())
                    .isEqualTo(row.stamp());
        }
    }

    /**
     * Compares search results. Without an index, the search is exact and uses the default metric,
     * inner product. With a graph, it uses L2 and may miss rows, but must return only live rows
     * with correct scores.
     */
    private static void assertSearchMatches(
            Engine engine, NaiveEngine.ModelCollection collection, String where) {
        record Scored(RowId id, float score) {}
        float[] query = Workload.vector(collection.dimension, new Random(collection.rows.rowsEver));
        int k = 20;
        if (collection.hasGraph) {
            Hits hits =
                    engine.search(collection.id, new Query(query, new Query.Options(k, false, 0)));
            assertThat(hits.size())
                    .as("%s: search", where)
                    .isEqualTo(Math.min(k, collection.rows.searchable().size()));
            for (int i = 0; i < hits.size(); i++) {
                RowId id = hits.ids().get(i);
                NaiveCollection.Row row = collection.rows.rows.get(id);
                if (row == null || row.deleted() || collection.rows.withoutMain.contains(id)) {
                    throw new AssertionError(where + ": search returned an unsearchable row " + id);
                }
                assertThat(hits.scores()[i])
                        .as("%s: score of %s", where, id)
                        .isEqualTo(squaredDistance(query, row.vector()));
            }
            return;
        }
        var scored = new ArrayList<Scored>();
        for (NaiveCollection.Row row : collection.rows.searchable()) {
            scored.add(new Scored(row.id(), dotProduct(query, row.vector())));
        }
        scored.sort(
                Comparator.comparingDouble(Scored::score)
                        .reversed()
                        .thenComparing(Scored::id, RowId.ORDER));
        List<Scored> best = scored.subList(0, Math.min(k, scored.size()));
        Hits hits = engine.search(collection.id, new Query(query, new Query.Options(k, false, 0)));
        assertThat(hits.ids().toList())
                .as("%s: search", where)
                .isEqualTo(best.stream().map(Scored::id).toList());
        for (int i = 0; i < best.size(); i++) {
            assertThat(hits.scores()[i]).as("%s: score", where).isEqualTo(best.get(i).score);
        }
    }

    private static float squaredDistance(float[] a, float[] b) {
        double sum = 0;
        for (int i = 0; i < a.length; i++) sum += ((double) a[i] - b[i]) * ((double) a[i] - b[i]);
        return (float) sum;
    }

    private static float dotProduct(float[] a, float[] b) {
        double sum = 0;
        for (int i = 0; i < a.length; i++) sum += (double) a[i] * b[i];
        return (float) sum;
    }
}
