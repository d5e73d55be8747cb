package io.lynse.engine.index.hnsw;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.engine.row.RowDocument;
import io.lynse.model.ElementType;
import io.lynse.model.index.Metric;

import org.apache.lucene.codecs.KnnVectorsFormat;
import org.apache.lucene.codecs.KnnVectorsReader;
import org.apache.lucene.codecs.KnnVectorsWriter;
import org.apache.lucene.codecs.hnsw.FlatVectorsFormat;
import org.apache.lucene.codecs.lucene104.Lucene104Codec;
import org.apache.lucene.codecs.lucene99.Lucene99HnswVectorsWriter;
import org.apache.lucene.document.KnnFloatVectorField;
import org.apache.lucene.index.CodecReader;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.FilterMergePolicy;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.NoMergePolicy;
import org.apache.lucene.index.SegmentCommitInfo;
import org.apache.lucene.index.SegmentInfos;
import org.apache.lucene.index.SegmentReadState;
import org.apache.lucene.index.SegmentWriteState;
import org.apache.lucene.index.SerialMergeScheduler;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.store.ByteBuffersDirectory;
import org.apache.lucene.store.Directory;
import org.apache.lucene.util.hnsw.HnswGraph;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Compares graphs with those from Lucene's own writer, which links every row. Data from released
 * versions contains such graphs.
 */
class GraphFilesIT {

    private static final GraphSpec SPEC = new GraphSpec(Metric.L2, 8, 32);
    private static final int ROWS = 1_500;
    private static final KnnVectorsFormat LYNSE =
            VectorsFormat.forWriting(
                    ElementType.FLOAT32, GraphBuilds.ofThisProcess(), new GraphBuildCounter());

    private final Random random = new Random(1);

    @Test
    void matchesLuceneGraphWithoutDuplicates() throws IOException {
        List<float[]> rows = IntStream.range(0, ROWS).mapToObj(_ -> vector()).toList();
        assertThat(links(merged(segment(LYNSE, rows))))
                .isEqualTo(links(segment(new LuceneWriterFormat(), rows)));
    }

    @Test
    void readsGraphWithLinkedDuplicatesAndRebuildsItOnMerge() throws IOException {
        float[] repeated = vector();
        List<float[]> rows =
                IntStream.range(0, ROWS)
                        .mapToObj(row -> row % 10 == 0 ? repeated : vector())
                        .toList();
        Directory stored = segment(new LuceneWriterFormat(), rows);
        try (DirectoryReader reader = DirectoryReader.open(stored)) {
            assertThat(graphReader(reader).duplicates().isEmpty()).isTrue();
            assertThat(
                            GraphSearch.candidates(
                                    reader.leaves().getFirst().reader(),
                                    rows.get(7),
                                    64,
                                    1,
                                    null,
                                    ROWS))
                    .contains(7);
        }
        assertThat(links(merged(stored))).isEqualTo(links(merged(segment(LYNSE, rows))));
        try (DirectoryReader reader = DirectoryReader.open(stored)) {
            assertThat(graphReader(reader).duplicates().of(0).toArray())
                    .isEqualTo(IntStream.range(1, ROWS / 10).map(i -> 10 * i).toArray());
        }
    }

    @Test
    void mergeReusesStoredGraph() throws IOException {
        List<float[]> rows = IntStream.range(0, ROWS).mapToObj(_ -> vector()).toList();
        // A build from scratch would insert the rows in the same order, so the stored graph gets a
        // narrower beam.
        Directory stored = segment(new LuceneWriterFormat(4), rows);
        List<String> before = links(stored);
        assertThat(links(merged(stored)))
                .isEqualTo(before)
                .isNotEqualTo(links(merged(segment(LYNSE, rows))));
    }

    private float[] vector() {
        var vector = new float[8];
        for (int i = 0; i < vector.length; i++) vector[i] = (float) random.nextGaussian();
        return vector;
    }

    private static Directory segment(KnnVectorsFormat format, List<float[]> rows)
            throws IOException {
        var directory = new ByteBuffersDirectory();
        try (var writer =
                new IndexWriter(directory, config(format).setMergePolicy(NoMergePolicy.INSTANCE))) {
            for (float[] row : rows) {
                writer.addDocument(List.of(new KnnFloatVectorField(RowDocument.VECTOR, row)));
            }
        }
        return directory;
    }

    /** Rewrites the directory's segment in a graph merge. */
    private static Directory merged(Directory directory) throws IOException {
        var once =
                new FilterMergePolicy(NoMergePolicy.INSTANCE) {
                    private boolean proposed;

                    @Override
                    public MergeSpecification findForcedMerges(
                            SegmentInfos infos,
                            int max,
                            Map<SegmentCommitInfo, Boolean> segments,
                            MergeContext context) {
                        var merges = new MergeSpecification();
                        if (!proposed) merges.add(new GraphMerge(infos.asList(), SPEC));
                        proposed = true;
                        return merges;
                    }
                };
        try (var writer = new IndexWriter(directory, config(LYNSE).setMergePolicy(once))) {
            writer.forceMerge(1);
        }
        return directory;
    }

    private static IndexWriterConfig config(KnnVectorsFormat format) {
        var codec =
                new Lucene104Codec() {
                    @Override
                    public KnnVectorsFormat getKnnVectorsFormatForField(String field) {
                        return format;
                    }
                };
        return new IndexWriterConfig()
                .setCodec(codec)
                .setMergeScheduler(new SerialMergeScheduler());
    }

    private static GraphReader graphReader(DirectoryReader reader) {
        var segment = (CodecReader) reader.leaves().getFirst().reader();
        return Objects.requireNonNull(GraphReader.of(segment.getVectorReader()));
    }

    private static List<String> links(Directory directory) throws IOException {
        try (DirectoryReader reader = DirectoryReader.open(directory)) {
            reader.leaves().getFirst().reader().checkIntegrity();
            HnswGraph graph = graphReader(reader).graph();
            var links = new ArrayList<>(List.of("entry " + graph.entryNode()));
            for (int level = 0; level < graph.numLevels(); level++) {
                for (HnswGraph.NodesIterator nodes = graph.getNodesOnLevel(level);
                        nodes.hasNext(); ) {
                    int node = nodes.nextInt();
                    graph.seek(level, node);
                    for (int to = graph.nextNeighbor();
                            to != DocIdSetIterator.NO_MORE_DOCS;
                            to = graph.nextNeighbor()) {
                        links.add(level + ": " + node + " -> " + to);
                    }
                }
            }
            return links;
        }
    }

    /** Writes segments of {@link VectorsFormat} with Lucene's graph writer. */
    private static final class LuceneWriterFormat extends KnnVectorsFormat {

        private final int beam;

        LuceneWriterFormat() {
            this(SPEC.efConstruction());
        }

        LuceneWriterFormat(int beam) {
            super(LYNSE.getName());
            this.beam = beam;
        }

        @Override
        public KnnVectorsWriter fieldsWriter(SegmentWriteState state) throws IOException {
            SPEC.writeTo(state.segmentInfo);
            FlatVectorsFormat flat =
                    VectorsFormat.flat(ElementType.FLOAT32, SPEC.metric(), _ -> {});
            return new Lucene99HnswVectorsWriter(
                    state, SPEC.m(), beam, flat, flat.fieldsWriter(state), 1, null, 0);
        }

        @Override
        public KnnVectorsReader fieldsReader(SegmentReadState state) throws IOException {
            return LYNSE.fieldsReader(state);
        }

        @Override
        public int getMaxDimensions(String field) {
            return LYNSE.getMaxDimensions(field);
        }
    }
}
