package io.lynse.engine.vector.hnsw.merge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.engine.TestIndexing;
import io.lynse.engine.derived.lifecycle.DerivedIndexes;
import io.lynse.engine.derived.lifecycle.IndexState;
import io.lynse.engine.derived.lifecycle.IndexState.Cause;
import io.lynse.engine.derived.lifecycle.IndexState.Phase;
import io.lynse.engine.row.RowDocument;
import io.lynse.engine.vector.hnsw.GraphBuildCounter;
import io.lynse.engine.vector.hnsw.GraphBuilds;
import io.lynse.engine.vector.hnsw.GraphHeapEstimate;
import io.lynse.engine.vector.hnsw.GraphMemory;
import io.lynse.engine.vector.hnsw.GraphRequest;
import io.lynse.engine.vector.hnsw.GraphSpec;
import io.lynse.engine.vector.hnsw.HnswIndex;
import io.lynse.engine.vector.hnsw.codec.VectorsFormat;
import io.lynse.model.field.Fields;
import io.lynse.model.index.Metric;
import io.lynse.model.row.ElementType;
import io.lynse.model.search.Query;

import org.apache.lucene.codecs.KnnVectorsFormat;
import org.apache.lucene.codecs.lucene104.Lucene104Codec;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.store.ByteBuffersDirectory;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.FilterDirectory;
import org.apache.lucene.store.FilterIndexOutput;
import org.apache.lucene.store.IOContext;
import org.apache.lucene.store.IndexOutput;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Tests graph merges that run out of disk space or heap, and the start of consolidations. */
class GraphMergesIT {

    private static final int ROWS = 3_000;
    private static final int DIMENSION = 6;
    private static final GraphSpec SPEC = new GraphSpec(Metric.L2, 8, 40);

    private final FillableDisk disk = new FillableDisk(new ByteBuffersDirectory());
    private final AtomicInteger ended = new AtomicInteger();
    private final List<Runnable> retries = new CopyOnWriteArrayList<>();
    private final RowDocument document = new RowDocument(DIMENSION);
    private final Random random = new Random(3);
    private final AtomicBoolean hasSpareSpace = new AtomicBoolean(true);
    private volatile Consumer<TrackedMerge> beforePublishing = _ -> {};
    private GraphBuilds builds;
    private GraphMerges merges;
    private IndexWriter writer;

    @BeforeEach
    void open() throws IOException {
        open(Long.MAX_VALUE);
    }

    @AfterEach
    void close() throws IOException {
        writer.rollback();
        disk.close();
    }

    @Test
    void fullDiskAbortsMergeWithoutClosingWriter() throws IOException {
        add(ROWS);
        disk.full = true;
        merges.request(GraphRequest.of(SPEC));
        writer.maybeMerge();
        await().atMost(Duration.ofMinutes(1)).until(() -> ended.get() > 0);
        assertThat(state().phase()).isEqualTo(Phase.FAILED);
        assertThat(state().problem())
                .satisfies(problem -> {
                    assertThat(problem.cause()).isEqualTo(Cause.DISK);
                    assertThat(problem.text()).contains("no space left");
                });
        assertThat(retries).isNotEmpty();
        assertThat(merges.counts().failed()).isEqualTo(1);
        writer.maybeMerge(); // No merge starts during the backoff.
        assertThat(ended).hasValue(1);
        add(10);
        assertThat(state().rows()).isEqualTo(ROWS + 10);

        disk.full = false;
        retries.forEach(Runnable::run);
        assertThat(ended).as("the end of the backoff triggers merge selection").hasValue(2);
        writer.maybeMerge();
        await().atMost(Duration.ofMinutes(1)).until(() -> state().phase() == Phase.READY);
        assertThat(state()).isEqualTo(new IndexState(Phase.READY, ROWS + 10, ROWS + 10, null));
        assertThat(merges.counts())
                .satisfies(counts -> {
                    assertThat(counts.completed()).isEqualTo(1);
                    assertThat(counts.failed()).isEqualTo(1);
                    assertThat(counts.spent()).isPositive();
                    assertThat(counts.progress()).isZero();
                });
    }

    @Test
    void aDiskThatFillsDuringTheCompoundFileOnlyDelaysTheMerge() throws IOException {
        disk.failingSuffix = ".cfs";
        disk.full = true;
        for (int i = 0; i <= SmallSegments.COUNT_MAX; i++) add(1);
        writer.maybeMerge();
        await().until(() -> ended.get() > 0);
        assertThat(retries).isNotEmpty();
        assertThat(segmentSizes()).containsExactly(1, 1, 1, 1);

        disk.full = false;
        retries.forEach(Runnable::run);
        writer.maybeMerge();

        await().until(() -> segmentSizes().equals(List.of(4)));
    }

    @Test
    void doesNotStartGraphThatExceedsHeap() throws IOException {
        writer.rollback();
        open(GraphHeapEstimate.bytes(ROWS - 1, SPEC.m()));
        add(ROWS);
        merges.request(GraphRequest.of(SPEC));
        writer.maybeMerge();
        assertThat(ended).hasValue(0);
        assertThat(state().phase()).isEqualTo(Phase.FAILED);
        assertThat(state().problem())
                .satisfies(problem -> {
                    assertThat(problem.cause()).isEqualTo(Cause.HEAP);
                    assertThat(problem.text()).contains("a graph of 3000 rows needs about", "-Xmx");
                });
    }

    @Test
    void aConsolidationWaitsForSearchesDiskSpaceLargeMergesAndErasures() throws IOException {
        addGraphAndTail();
        search(100);
        assertNoMergeStarts();

        hasSpareSpace.set(false);
        search(100_000);
        assertNoMergeStarts();

        hasSpareSpace.set(true);
        builds.onLargeMergeStarted();
        assertNoMergeStarts();

        builds.onLargeMergeEnded();
        merges.requestRewrites(new ErasureBound(1));
        assertNoMergeStarts();

        merges.requestRewrites(ErasureBound.NONE);
        int notifications = ended.get();
        search(10_000);
        assertThat(ended).hasValue(notifications + 1);
        writer.maybeMerge();
        await().until(() -> segmentSizes().size() == 1 && !merges.isMerging());

        add(100);
        search(10_000_000);
        assertNoMergeStarts(); // The first consolidation has left too much debt.
    }

    @Test
    void aConsolidationIsNoPendingBuildAndYieldsToAnErasure() throws IOException {
        addGraphAndTail();
        var running = new CompletableFuture<TrackedMerge>();
        var resumed = new CompletableFuture<Boolean>();
        beforePublishing =
                merge -> {
                    running.complete(merge);
                    resumed.join();
                };
        try {
            search(100_000);
            writer.maybeMerge();
            await().until(running::isDone);
            assertThat(state().phase()).isEqualTo(Phase.READY);
            try (DirectoryReader reader = DirectoryReader.open(writer)) {
                assertThat(merges.isBuildDue(reader, 2_000)).isFalse();
            }

            merges.requestRewrites(new ErasureBound(1));
            assertThat(running.join().isAborted()).isTrue();
        } finally {
            resumed.complete(true);
        }
        await().until(() -> !merges.isMerging());
        try (DirectoryReader reader = DirectoryReader.open(writer)) {
            assertThat(merges.isBuildDue(reader, 2_000)).isTrue();
        }
        assertThat(state().problem()).isNull();
    }

    private void addGraphAndTail() throws IOException {
        add(Consolidation.ROWS_MIN);
        merges.request(GraphRequest.of(SPEC));
        writer.maybeMerge();
        await().until(() -> ended.get() > 0);
        add(100);
    }

    private void search(int queries) throws IOException {
        try (DirectoryReader reader = DirectoryReader.open(writer)) {
            merges.onPublished(reader);
        }
        merges.recordSearches(
                new HnswIndex(SPEC, 64), new Query.Options(10, false, 0), queries, () -> 1);
    }

    private void assertNoMergeStarts() throws IOException {
        writer.maybeMerge();
        assertThat(writer.getMergingSegments()).isEmpty();
        assertThat(segmentSizes()).hasSize(2);
    }

    private void open(long heapMax) throws IOException {
        builds =
                new GraphBuilds(
                        TestIndexing.THREADS,
                        heapMax,
                        new GraphMemory(
                                TestIndexing.THREADS,
                                Long.MAX_VALUE,
                                Long.MAX_VALUE,
                                Long.MAX_VALUE,
                                true));
        var buildCounter = new GraphBuildCounter();
        merges = merges(builds, buildCounter);
        var config =
                new IndexWriterConfig()
                        .setUseCompoundFile(false)
                        .setCommitOnClose(false)
                        .setCodec(
                                new Lucene104Codec() {
                                    private final KnnVectorsFormat vectors =
                                            VectorsFormat.forWriting(
                                                    ElementType.FLOAT32, builds, buildCounter);

                                    @Override
                                    public KnnVectorsFormat getKnnVectorsFormatForField(
                                            String field) {
                                        return vectors;
                                    }
                                });
        merges.configure(config, (_, merge) -> beforePublishing.accept(merge));
        writer = new IndexWriter(new CompoundMergeDirectory(disk), config);
    }

    private GraphMerges merges(GraphBuilds builds, GraphBuildCounter buildCounter) {
        return new GraphMerges(
                new DerivedIndexes(disk, TestIndexing.THREADS, () -> {}),
                builds,
                buildCounter,
                ended::incrementAndGet,
                _ -> hasSpareSpace.get(),
                retries::add);
    }

    private void add(int rows) throws IOException {
        for (int row = 0; row < rows; row++) {
            for (int i = 0; i < DIMENSION; i++) document.vector()[i] = random.nextFloat();
            writer.addDocument(
                    document.of(
                            document.key(random.nextLong() >>> 1),
                            Fields.EMPTY.encoded(),
                            row,
                            0,
                            false));
        }
        writer.flush();
    }

    private List<Integer> segmentSizes() throws IOException {
        try (DirectoryReader reader = DirectoryReader.open(writer)) {
            return reader.leaves().stream().map(leaf -> leaf.reader().numDocs()).toList();
        }
    }

    private IndexState state() throws IOException {
        try (DirectoryReader reader = DirectoryReader.open(writer)) {
            return merges.state(reader);
        }
    }

    /** A directory that fails merge writes while {@code full} is set. */
    private static final class FillableDisk extends FilterDirectory {

        private volatile boolean full;
        private volatile String failingSuffix = "";

        FillableDisk(Directory in) {
            super(in);
        }

        @Override
        public IndexOutput createOutput(String name, IOContext context) throws IOException {
            IndexOutput output = in.createOutput(name, context);
            if (context.context() != IOContext.Context.MERGE) return output;
            return new FilterIndexOutput("small", name, output) {
                @Override
                public void writeBytes(byte[] bytes, int offset, int length) throws IOException {
                    if (full && name.endsWith(failingSuffix))
                        throw new IOException("no space left");
                    super.writeBytes(bytes, offset, length);
                }
            };
        }
    }
}
