package io.lynse.engine.collection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lynse.engine.TestIndexing;
import io.lynse.engine.derived.lifecycle.IndexState;
import io.lynse.engine.flush.FlushObserver;
import io.lynse.engine.flush.FlushScheduler;
import io.lynse.engine.flush.FlushThresholds;
import io.lynse.engine.row.RowCounts;
import io.lynse.engine.row.RowDocument;
import io.lynse.engine.vector.hnsw.GraphRequest;
import io.lynse.engine.vector.hnsw.GraphSpec;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.Fields;
import io.lynse.model.index.Metric;
import io.lynse.model.row.ElementType;
import io.lynse.storage.dataset.CollectionUnavailableException;

import org.apache.lucene.codecs.KnnVectorsFormat;
import org.apache.lucene.codecs.lucene104.Lucene104Codec;
import org.apache.lucene.codecs.lucene99.Lucene99HnswVectorsFormat;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.store.MMapDirectory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Tests segments whose vectors use Lucene's stock format name, as written by older Lynse versions.
 */
class LegacySegmentsIT {

    private static final int ROWS = 3_000;
    private static final int DIMENSION = 8;

    @TempDir Path directory;

    @Test
    void readsLegacySegmentsAndBuildsGraph() throws IOException {
        writeLegacySegments();
        var builds = TestIndexing.graphBuilds();
        try (var indexScheduler = new IndexScheduler(TestIndexing.THREADS, builds);
                var files =
                        CollectionFiles.open(
                                directory,
                                ElementType.FLOAT32,
                                new IndexScheduler(TestIndexing.THREADS, builds),
                                () -> {},
                                new PinnedCommits())) {
            assertThat(files.initialCommit().counts().rows()).isEqualTo(ROWS);
            try (DirectoryReader reader = files.read()) {
                assertVectors(reader);
            }
            files.merges().request(GraphRequest.of(new GraphSpec(Metric.L2, 16, 100)));
            files.writer().maybeMerge();
            await().atMost(Duration.ofMinutes(1)).until(() -> state(files).linked() == ROWS);
            try (DirectoryReader reader = files.read()) {
                assertVectors(reader);
            }
        }
    }

    /**
     * Float32 vectors must never be read as float16. Opening fails with an error that names both
     * types.
     */
    @Test
    void float16CollectionRejectsLegacySegments() throws IOException {
        writeLegacySegments();
        try (var flushScheduler =
                        new FlushScheduler(
                                FlushThresholds.DEFAULT, 1 << 20, 1, FlushObserver.NONE);
                var indexScheduler = TestIndexing.scheduler()) {
            assertThatThrownBy(() ->
                            Collection.open(
                                    directory,
                                    new CollectionId(1),
                                    DIMENSION,
                                    ElementType.FLOAT16,
                                    Lsn.NONE,
                                    new Lsn(5),
                                    flushScheduler,
                                    GraphRequest.NONE,
                                    indexScheduler,
                                    Long.MAX_VALUE))
                    .isInstanceOf(CollectionUnavailableException.class)
                    .hasMessageContainingAll(
                            directory.toString(),
                            "stores float32 vectors, but the collection uses float16");
        }
    }

    private static IndexState state(CollectionFiles files) throws IOException {
        try (DirectoryReader reader = files.read()) {
            return files.merges().state(reader);
        }
    }

    private static void assertVectors(DirectoryReader reader) throws IOException {
        var seen = 0;
        for (var leaf : reader.leaves()) {
            FloatVectorValues vectors = leaf.reader().getFloatVectorValues(RowDocument.VECTOR);
            var clocks = leaf.reader().getNumericDocValues(RowDocument.CLOCK);
            for (int doc = 0; doc < leaf.reader().maxDoc(); doc++) {
                assertThat(clocks.advanceExact(doc)).isTrue();
                assertThat(vectors.vectorValue(doc)).isEqualTo(vector((int) clocks.longValue()));
                seen++;
            }
        }
        assertThat(seen).isEqualTo(ROWS);
    }

    private void writeLegacySegments() throws IOException {
        var config = new IndexWriterConfig().setCodec(new LegacyCodec()).setUseCompoundFile(false);
        try (var lucene = new MMapDirectory(directory);
                var writer = new IndexWriter(lucene, config)) {
            var document = new RowDocument(DIMENSION);
            for (int row = 0; row < ROWS; row++) {
                System.arraycopy(vector(row), 0, document.vector(), 0, DIMENSION);
                writer.addDocument(
                        document.of(document.key(row), Fields.EMPTY.encoded(), row, 0, false));
                if (row == ROWS / 2) writer.flush();
            }
            var counts = new RowCounts(ROWS, 0, ROWS, ROWS - 1, false, ROWS);
            writer.setLiveCommitData(new CommitData(new Lsn(5), counts).toMap().entrySet());
            writer.commit();
            assertThat(lucene.listAll())
                    .anyMatch(file -> file.contains("Lucene99HnswVectorsFormat"));
        }
    }

    private static float[] vector(int row) {
        var vector = new float[DIMENSION];
        for (int i = 0; i < DIMENSION; i++) vector[i] = (float) Math.sin(row * (i + 1.0));
        return vector;
    }

    private static final class LegacyCodec extends Lucene104Codec {
        @Override
        public KnnVectorsFormat getKnnVectorsFormatForField(String field) {
            return new Lucene99HnswVectorsFormat(16, 100, 1, null, Integer.MAX_VALUE);
        }
    }
}
