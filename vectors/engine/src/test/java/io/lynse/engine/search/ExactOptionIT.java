package io.lynse.engine.search;

import static io.lynse.engine.vector.hnsw.HnswFixture.DIMENSION;
import static io.lynse.engine.vector.hnsw.HnswFixture.K;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.engine.TestEngine;
import io.lynse.engine.vector.hnsw.HnswFixture;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.model.search.Hits;
import io.lynse.model.search.Query;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.IndexParameters;
import io.lynse.wire.v1.IndexSetting;
import io.lynse.wire.v1.UpdateCollection;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Tests {@link Query.Options#exactly} on the main vector. */
class ExactOptionIT {

    private static final int ROWS = 2_100;
    private static final Query.Options TOP = new Query.Options(K, false, 0);

    @TempDir Path directory;

    private final HnswFixture fixture = new HnswFixture();

    @Test
    void anExactSearchIgnoresAPoorGraph() {
        try (var engine = new TestEngine(directory)) {
            CollectionId id = engine.create("c", DIMENSION, ElementType.FLOAT32);
            engine.bulkAdd(id, fixture.vectors(2 * ROWS));
            engine.setIndex(id, "FLAT-L2", false);
            List<float[]> queries = Stream.generate(fixture::vector).limit(30).toList();
            List<List<RowId>> scanned = search(engine, id, queries, TOP);

            // Without ef_search, the beam would grow until the search becomes a scan.
            var poor = IndexParameters.newBuilder().setM(2).setEfConstruction(8).setEfSearch(K);
            engine.apply(
                    EntryType.UPDATE_COLLECTION,
                    UpdateCollection.newBuilder()
                            .setCollectionId(id.value())
                            .setIndex(
                                    IndexSetting.newBuilder()
                                            .setMode("HNSW-L2")
                                            .setParameters(poor))
                            .build());
            HnswFixture.awaitBuilt(engine, id);

            assertThat(search(engine, id, queries, TOP)).isNotEqualTo(scanned);
            assertThat(search(engine, id, queries, TOP.exactly())).isEqualTo(scanned);
        }
    }

    @Test
    void aZeroVectorHasTheCosineDistanceOneToEveryVector() {
        try (var engine = new TestEngine(directory)) {
            CollectionId id = engine.create("c", DIMENSION, ElementType.FLOAT32);
            float[][] vectors = fixture.vectors(ROWS);
            vectors[0] = new float[DIMENSION];
            engine.add(id, Ids.range(0, ROWS), vectors);
            HnswFixture.build(engine, id, "HNSW-COS");

            for (Query.Options options : List.of(TOP, TOP.exactly())) {
                Hits hits = engine.engine().search(id, new Query(vectors[0], options));
                assertThat(hits.scores()).hasSize(K).containsOnly(1);
            }
            Hits all = engine.engine().search(id, HnswFixture.nearest(vectors[1], ROWS));
            assertThat(all.scores()[all.ids().toList().indexOf(new RowId.IntId(0))]).isOne();
        }
    }

    private static List<List<RowId>> search(
            TestEngine engine, CollectionId id, List<float[]> queries, Query.Options options) {
        return queries.stream()
                .map(query -> engine.engine().search(id, new Query(query, options)).ids().toList())
                .toList();
    }
}
