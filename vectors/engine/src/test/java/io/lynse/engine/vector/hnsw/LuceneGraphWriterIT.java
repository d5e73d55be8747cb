package io.lynse.engine.vector.hnsw;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.engine.TestIndexing;
import io.lynse.engine.derived.lifecycle.DerivedIndexes;
import io.lynse.engine.derived.sidecar.SidecarDirectory;
import io.lynse.engine.row.RowDocument;
import io.lynse.engine.vector.graph.Links;
import io.lynse.engine.vector.graph.scoring.GraphCodes;
import io.lynse.engine.vector.hnsw.codec.VectorsFormat;
import io.lynse.engine.vector.hnsw.merge.GraphMerge;
import io.lynse.model.index.Metric;
import io.lynse.model.row.ElementType;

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
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.NoMergePolicy;
import org.apache.lucene.index.SegmentCommitInfo;
import org.apache.lucene.index.SegmentInfos;
import org.apache.lucene.index.SegmentReadState;
import org.apache.lucene.index.SegmentWriteState;
import org.apache.lucene.index.SerialMergeScheduler;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.store.ByteBuffersDirectory;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.IOContext;
import org.apache.lucene.store.MMapDirectory;
import org.apache.lucene.util.hnsw.HnswGraph;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Compares graphs with those from Lucene's own writer, which links every row. Data from released
 * versions contains such graphs.
 */
class LuceneGraphWriterIT {

    private static final GraphSpec SPEC = new GraphSpec(Metric.L2, 8, 32);
    private static final int ROWS = 1_500;
    private static final KnnVectorsFormat LYNSE =
            VectorsFormat.forWriting(
                    ElementType.FLOAT32, TestIndexing.graphBuilds(), new GraphBuildCounter());

    private final Random random = new Random(1);

    @Test
    void luceneFindsEveryRowInTheWrittenGraph() throws IOException {
        List<float[]> rows = IntStream.range(0, ROWS).mapToObj(_ -> vector()).toList();
        try (DirectoryReader reader = DirectoryReader.open(merged(segment(LYNSE, rows)))) {
            LeafReader segment = reader.leaves().getFirst().reader();
            assertThat(SegmentGraph.find(segment, null, SPEC.metric())).isNull();
            for (int row = 0; row < ROWS; row++) {
                assertThat(GraphSearch.candidates(segment, rows.get(row), 64, 1, null, ROWS))
                        .contains(row);
            }
        }
    }

    @Test
    void loadsAndSearchesLuceneGraph(@TempDir Path path) throws IOException {
        List<float[]> rows = rows();
        var memory = memory(Long.MAX_VALUE);
        try (Directory stored = onDisk(path, rows, true);
                DirectoryReader reader = open(stored)) {
            load(reader, memory);
            assertThat(graphReader(reader).readLinks(Arena.ofAuto(), () -> {}).entry())
                    .isEqualTo(graphReader(reader).graph().entryNode());
            for (int row = 0; row < ROWS; row += 10)
                assertThat(search(reader, rows.get(row), 1)).containsExactly(row);
        }
        assertThat(memory.bytes()).as("closing the segment frees the codes").isZero();
    }

    @Test
    void loadDecodesTheSameListsAndDuplicatesAsLucenesReader() throws IOException {
        float[] repeated = vector();
        List<float[]> rows =
                IntStream.range(0, 2 * ROWS)
                        .mapToObj(row ->
                                row % 10 == 0 ? repeated : row % 17 == 0 ? new float[8] : vector())
                        .toList();
        for (Directory stored :
                List.of(segment(new LuceneWriterFormat(), rows), merged(segment(LYNSE, rows)))) {
            try (DirectoryReader reader = open(stored)) {
                GraphReader graph = graphReader(reader);
                Duplicates expected = Duplicates.read(graph.graph());
                Links links = graph.readLinks(Arena.ofAuto(), () -> {});

                Duplicates actual = graph.duplicates();
                assertThat(actual.unlinkedRepresentatives())
                        .isEqualTo(expected.unlinkedRepresentatives());
                var topLevels = new int[rows.size()];
                Arrays.fill(topLevels, Links.NONE);
                graph.forEachList(
                        () -> {},
                        (level, node, neighbors, count) -> {
                            topLevels[node] = level;
                            assertThat(links.neighbors(level, node))
                                    .isEqualTo(Arrays.copyOf(neighbors, count));
                        });
                for (int row = 0; row < rows.size(); row++) {
                    assertThat(links.topLevel(row)).isEqualTo(topLevels[row]);
                    assertThat(actual.isLinked(row)).isEqualTo(expected.isLinked(row));
                    assertThat(actual.of(row).toArray()).isEqualTo(expected.of(row).toArray());
                }
            }
        }
    }

    @Test
    void corruptLinksAreNotLoaded(@TempDir Path path) throws IOException {
        Directory source = merged(segment(LYNSE, rows()));
        try (Directory stored = new SidecarDirectory(new MMapDirectory(path), _ -> true)) {
            for (String name : source.listAll())
                stored.copyFrom(source, name, name, IOContext.DEFAULT);
            String linkFile =
                    Arrays.stream(stored.listAll())
                            .filter(name -> name.endsWith(".vex"))
                            .findFirst()
                            .orElseThrow();
            byte[] content = Files.readAllBytes(path.resolve(linkFile));
            content[content.length / 2] ^= 1;
            Files.write(path.resolve(linkFile), content);
            var memory = memory(Long.MAX_VALUE);
            try (DirectoryReader reader = open(stored)) {
                LeafReader segment = reader.leaves().getFirst().reader();
                assertThat(load(reader, memory).problem()).isNotNull();
                assertThat(SegmentGraph.find(segment, null, SPEC.metric())).isNull();
                assertThat(memory.bytes()).isZero();
            }
        }
    }

    @Test
    void aGraphIsMappedUntilAnotherHasFreedTheBudget(@TempDir Path path) throws IOException {
        List<float[]> rows = rows();
        var memory = memory(graphBytes());
        try (Directory stored = onDisk(path, rows, true);
                DirectoryReader reader = open(stored)) {
            try (DirectoryReader other = open(stored)) {
                load(other, memory);
                load(reader, memory);
                assertThat(graph(reader).isMapped()).isTrue();
                assertThat(memory.usage().bytes()).isEqualTo(graphBytes());
                assertThat(search(reader, rows.get(7), 10))
                        .isEqualTo(search(other, rows.get(7), 10));
            }
            await().atMost(Duration.ofMinutes(1)).until(() -> !graph(reader).isMapped());
        }
    }

    @Test
    void verificationReplacesAFileThatWasCorruptedWhileMapped(@TempDir Path path)
            throws IOException {
        try (Directory stored = onDisk(path, rows(), true);
                DirectoryReader reader = open(stored)) {
            var indexes = (DerivedIndexes) reader.directory();
            CollectionGraphs graphs = load(reader, memory(0));
            Path file = graphFiles(path).getFirst();
            byte[] intact = Files.readAllBytes(file);
            Files.write(file, new byte[intact.length / 2], StandardOpenOption.WRITE);

            indexes.verify(_ -> true);
            indexes.onPublished(reader);

            await().atMost(Duration.ofMinutes(1)).until(() -> !graphs.isLoading());
            assertThat(file).hasBinaryContent(intact);
        }
    }

    @Test
    void storedCodesAreReusedOnlyIfIntactAndOfTheSameSegment(@TempDir Path path)
            throws IOException {
        List<float[]> rows = rows();
        try (Directory stored = onDisk(path.resolve("a"), rows, true);
                Directory other = onDisk(path.resolve("b"), rows, true)) {

            int[] expected = loadAndSearch(stored, rows.get(7));
            Path file = graphFiles(path.resolve("a")).getFirst();
            byte[] intact = Files.readAllBytes(file);
            Files.setLastModifiedTime(file, FileTime.fromMillis(0));
            assertThat(loadAndSearch(stored, rows.get(7))).isEqualTo(expected);
            assertThat(Files.getLastModifiedTime(file).toMillis()).isZero();

            loadAndSearch(other, rows.get(7));
            byte[] flipped = intact.clone();
            flipped[flipped.length / 2] ^= 1;
            for (byte[] unusable :
                    List.of(
                            flipped,
                            Arrays.copyOf(intact, 500),
                            Files.readAllBytes(graphFiles(path.resolve("b")).getFirst()))) {
                Files.write(file, unusable);
                assertThat(loadAndSearch(stored, rows.get(7))).isEqualTo(expected);
                assertThat(file).hasBinaryContent(intact);
            }
        }
    }

    @Test
    void theCodeFilesOfEarlierReleasesAreDeleted(@TempDir Path path) throws IOException {
        try (Directory stored = onDisk(path, rows(), true)) {
            Path file = Files.createFile(path.resolve("_0.codes"));
            new IndexWriter(stored, config(LYNSE)).rollback();
            assertThat(file).doesNotExist();
        }
    }

    @Test
    void storedCodesLiveAsLongAsTheirSegment(@TempDir Path path) throws IOException {
        try (SidecarDirectory stored = onDisk(path, rows(), true)) {
            Path file = Files.createFile(path.resolve("_0.0a.graph"));
            Path orphan = Files.createFile(path.resolve("_9.0a.graph"));
            stored.deleteOrphans();
            new IndexWriter(stored, config(LYNSE)).rollback();
            assertThat(file).exists();
            assertThat(orphan).doesNotExist();

            new IndexWriter(stored.getDelegate(), config(LYNSE)).rollback();
            assertThat(file).as("an earlier release deletes the file").doesNotExist();

            Files.createFile(file);
            try (var writer = new IndexWriter(stored, config(LYNSE))) {
                writer.deleteAll();
            }
            assertThat(file).doesNotExist();
        }
    }

    @Test
    void codesAreNotStoredOnALowDisk(@TempDir Path path) throws IOException {
        try (Directory stored = onDisk(path, rows(), false)) {
            assertThat(loadAndSearch(stored, vector())).isNotEmpty();
            assertThat(graphFiles(path)).isEmpty();
        }
    }

    @Test
    void readsGraphWithLinkedDuplicatesAndRebuildsItOnMerge() throws IOException {
        float[] repeated = vector();
        List<float[]> rows =
                IntStream.range(0, ROWS)
                        .mapToObj(row -> row % 10 == 0 ? repeated : vector())
                        .toList();
        Directory stored = segment(new LuceneWriterFormat(), rows);
        try (DirectoryReader reader = open(stored)) {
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
        try (DirectoryReader reader = open(stored)) {
            assertThat(graphReader(reader).duplicates().of(0).toArray())
                    .isEqualTo(IntStream.range(1, ROWS / 10).map(i -> 10 * i).toArray());
        }
    }

    @Test
    void mergeReusesStoredGraph() throws IOException {
        List<float[]> rows = IntStream.range(0, ROWS).mapToObj(_ -> vector()).toList();
        // A narrow beam makes the stored graph differ from a rebuilt one.
        Directory stored = segment(new LuceneWriterFormat(4), rows);
        var before = new HashSet<>(links(stored));
        // The merge replaces only the few links that it needs to make every row reachable.
        assertThat(links(merged(stored)).stream().filter(before::contains).count())
                .isGreaterThan(before.size() * 99L / 100);
        assertThat(links(merged(segment(LYNSE, rows))).stream().filter(before::contains).count())
                .isLessThan(before.size() * 90L / 100);
    }

    private List<float[]> rows() {
        return IntStream.range(0, ROWS).mapToObj(_ -> vector()).toList();
    }

    private static SidecarDirectory onDisk(Path path, List<float[]> rows, boolean hasSpace)
            throws IOException {
        Directory source = segment(new LuceneWriterFormat(), rows);
        var target = new SidecarDirectory(new MMapDirectory(path), _ -> hasSpace);
        for (String name : source.listAll()) target.copyFrom(source, name, name, IOContext.DEFAULT);
        return target;
    }

    private static int[] loadAndSearch(Directory directory, float[] query) throws IOException {
        try (DirectoryReader reader = open(directory)) {
            load(reader, memory(Long.MAX_VALUE));
            return search(reader, query, 10);
        }
    }

    private static DirectoryReader open(Directory directory) throws IOException {
        return DirectoryReader.open(new DerivedIndexes(directory, TestIndexing.THREADS, () -> {}));
    }

    private static CollectionGraphs load(DirectoryReader reader, GraphMemory memory) {
        var indexes = (DerivedIndexes) reader.directory();
        var graphs =
                new CollectionGraphs(
                        indexes,
                        new GraphBuilds(TestIndexing.THREADS, Long.MAX_VALUE, memory),
                        new GraphBuildCounter(),
                        () -> {});
        graphs.request(GraphRequest.of(SPEC));
        indexes.onPublished(reader);
        await().atMost(Duration.ofMinutes(1)).until(() -> !graphs.isLoading());
        return graphs;
    }

    private static SegmentGraph graph(DirectoryReader reader) {
        return Objects.requireNonNull(
                SegmentGraph.find(reader.leaves().getFirst().reader(), null, SPEC.metric()));
    }

    private static int[] search(DirectoryReader reader, float[] query, int k) throws IOException {
        return Objects.requireNonNull(
                GraphSearch.candidates(
                        graph(reader), query, 64, k, null, ROWS, Float.POSITIVE_INFINITY));
    }

    private static List<Path> graphFiles(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".graph")).toList();
        }
    }

    private static GraphMemory memory(long offHeapBytes) {
        return new GraphMemory(
                TestIndexing.THREADS, offHeapBytes, Long.MAX_VALUE, Long.MAX_VALUE, true);
    }

    private static long graphBytes() {
        return GraphCodes.bytes(ROWS, 8) + Links.levelZeroBytes(ROWS, SPEC.m());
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
        try (DirectoryReader reader = open(directory)) {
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
            FlatVectorsFormat flat = VectorsFormat.flat(ElementType.FLOAT32, SPEC.metric());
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
