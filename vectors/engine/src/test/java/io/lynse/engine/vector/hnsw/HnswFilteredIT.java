package io.lynse.engine.vector.hnsw;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.engine.EmbeddingSet;
import io.lynse.engine.Engine;
import io.lynse.engine.TestEngine;
import io.lynse.engine.row.RowDocument;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.Condition;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.RowId;
import io.lynse.model.row.WriteKind;
import io.lynse.model.search.Query;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.IndexParameters;
import io.lynse.wire.v1.IndexSetting;
import io.lynse.wire.v1.UpdateCollection;

import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.store.FSDirectory;
import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalDouble;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Tests the recall of filtered HNSW search. */
class HnswFilteredIT {

    private static final int K = 10;
    private static final int BEAM = 64;
    private static final int NARROW_BEAM = 5;
    private static final int QUERIES = 200;

    @TempDir Path directory;

    @Test
    void keepsRecallWhenFilterSelectsHalfOrATenth() throws IOException {
        EmbeddingSet set = EmbeddingSet.sample();
        CollectionId id;
        try (var engine = new TestEngine(directory)) {
            id = engine.create("c", EmbeddingSet.DIMENSION, ElementType.FLOAT32);
            for (int at = 0; at < set.base().count(); at += 1_000) {
                List<@Nullable Fields> rows =
                        LongStream.range(at, at + 1_000)
                                .<@Nullable Fields>mapToObj(row -> Fields.of(Map.of("row", row)))
                                .toList();
                engine.write(
                        id,
                        new RowBatch(
                                WriteKind.ADD,
                                set.rows(at, at + 1_000),
                                null,
                                FieldBlock.of(rows)));
            }
            var setting =
                    IndexSetting.newBuilder()
                            .setMode("HNSW-L2")
                            .setParameters(IndexParameters.newBuilder().setEfSearch(NARROW_BEAM));
            engine.apply(
                    EntryType.UPDATE_COLLECTION,
                    UpdateCollection.newBuilder()
                            .setCollectionId(id.value())
                            .setIndex(setting)
                            .build());
            assertThat(engine.engine().indexes().built(id).join().linked())
                    .isEqualTo(set.base().count());
            assertThat(narrowBeamRecall(engine.engine(), id, set))
                    .as("recall with a beam too narrow to find every neighbor")
                    .isBetween(0.5, 0.999);
        }
        try (DirectoryReader reader =
                DirectoryReader.open(
                        FSDirectory.open(
                                directory.resolve("collections").resolve(id.toString())))) {
            LeafReader segment = reader.leaves().getFirst().reader();
            assertThat(segment.maxDoc())
                    .as("all rows are in one graph")
                    .isEqualTo(set.base().count());
            for (int stride : new int[] {2, 10}) {
                assertThat(recall(segment, set, stride))
                        .as("filter selects one row in " + stride)
                        .isGreaterThanOrEqualTo(0.95);
            }
        }
    }

    /**
     * Returns the recall with a beam so narrow that the search traverses the graph instead of
     * scanning. Also asserts that all hits match the filter.
     */
    private static double narrowBeamRecall(Engine engine, CollectionId id, EmbeddingSet set) {
        var where = new Condition("row >= 2500");
        Query.Options approximate = new Query.Options(NARROW_BEAM, false, NARROW_BEAM).where(where);
        Query.Options exact =
                new Query.Options(NARROW_BEAM, false, 0, OptionalDouble.of(1e30)).where(where);
        long found = 0;
        for (int q = 0; q < QUERIES; q++) {
            Ids near = engine.search(id, new Query(set.queries().row(q), approximate)).ids();
            assertThat(near.toList())
                    .hasSize(NARROW_BEAM)
                    .allMatch(row -> row instanceof RowId.IntId(long value) && value >= 2_500);
            found +=
                    EmbeddingSet.overlap(
                            near,
                            engine.search(id, new Query(set.queries().row(q), exact)).ids(),
                            NARROW_BEAM);
        }
        return (double) found / QUERIES / NARROW_BEAM;
    }

    private static double recall(LeafReader segment, EmbeddingSet set, int stride)
            throws IOException {
        var selected = new FixedBitSet(segment.maxDoc());
        for (int doc = 0; doc < segment.maxDoc(); doc += stride) selected.set(doc);
        float[][] vectors = vectors(segment);
        long found = 0;
        for (int q = 0; q < QUERIES; q++) {
            float[] query = set.queries().row(q);
            int[] candidates =
                    Objects.requireNonNull(
                            GraphSearch.candidates(
                                    segment,
                                    query,
                                    stride == 2 ? BEAM : BEAM / 4,
                                    K,
                                    selected,
                                    selected.cardinality()));
            assertThat(IntStream.of(candidates)).allMatch(selected::get);
            found +=
                    nearest(query, vectors, selected)
                            .filter(doc -> Arrays.binarySearch(candidates, doc) >= 0)
                            .count();
        }
        return (double) found / QUERIES / K;
    }

    private static IntStream nearest(float[] query, float[][] vectors, FixedBitSet selected) {
        return IntStream.range(0, vectors.length)
                .filter(selected::get)
                .boxed()
                .sorted(Comparator.comparingDouble(doc -> distance(query, vectors[doc])))
                .limit(K)
                .mapToInt(doc -> doc);
    }

    private static float[][] vectors(LeafReader segment) throws IOException {
        FloatVectorValues values = segment.getFloatVectorValues(RowDocument.VECTOR);
        var vectors = new float[values.size()][];
        for (int doc = 0; doc < vectors.length; doc++) {
            vectors[doc] = values.vectorValue(doc).clone();
        }
        return vectors;
    }

    private static double distance(float[] a, float[] b) {
        double sum = 0;
        for (int i = 0; i < a.length; i++) sum += (a[i] - b[i]) * (a[i] - b[i]);
        return sum;
    }
}
