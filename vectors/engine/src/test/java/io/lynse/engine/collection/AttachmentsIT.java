package io.lynse.engine.collection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lynse.compute.ComputePool;
import io.lynse.engine.NaiveAttachments;
import io.lynse.engine.RandomRows;
import io.lynse.engine.TestIndexing;
import io.lynse.engine.checksum.RowChecksums;
import io.lynse.engine.filter.FilterCache;
import io.lynse.engine.filter.FilteredRows;
import io.lynse.engine.flush.FlushObserver;
import io.lynse.engine.flush.FlushScheduler;
import io.lynse.engine.flush.FlushThresholds;
import io.lynse.engine.indexcache.SegmentIndexCache;
import io.lynse.engine.named.NamedVectorSearcher;
import io.lynse.engine.search.ApproximateIndexes;
import io.lynse.engine.search.Searcher;
import io.lynse.engine.vector.hnsw.GraphRequest;
import io.lynse.engine.vector.hnsw.GraphSpec;
import io.lynse.engine.vector.kernels.FlatScanner;
import io.lynse.engine.vector.kernels.ScanKernels;
import io.lynse.engine.vector.quantized.QuantizationSettings;
import io.lynse.engine.vector.quantized.VectorQuantizer;
import io.lynse.engine.view.ReadView;
import io.lynse.engine.view.ViewPart;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.attachment.AttachmentBatch;
import io.lynse.model.attachment.SparseVector;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.Condition;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.index.Metric;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;
import io.lynse.model.search.Hits;
import io.lynse.model.search.Query;
import io.lynse.storage.dataset.CollectionUnavailableException;
import io.lynse.storage.dataset.RowChecksum;

import org.apache.lucene.index.CorruptIndexException;
import org.apache.lucene.util.FixedBitSet;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Attaches vectors to the rows of one collection, and searches a named field. */
class AttachmentsIT {

    private static final int DIMENSION = 12;
    private static final long BUDGET_BYTES = 4 << 20;
    private static final SparseVector SPARSE = SparseVector.of(new long[] {7}, new float[] {1});

    @TempDir Path directory;

    private final Random random = new Random(1);
    private final FlushScheduler flushes =
            new FlushScheduler(
                    new FlushThresholds(100_000, 1 << 20, Long.MAX_VALUE, Duration.ofHours(1)),
                    BUDGET_BYTES,
                    1,
                    FlushObserver.NONE);
    private final IndexScheduler indexing = TestIndexing.scheduler();
    private long lsn;

    @AfterEach
    void stop() {
        indexing.close();
        flushes.close();
    }

    /** The budgets hold nothing, only the directories, and everything. */
    @ParameterizedTest(name = "{0}, cache of {1} bytes, quantized from {2} rows")
    @CsvSource({
        "FLOAT32, 0, 100000",
        "FLOAT32, 24000, 100000",
        "FLOAT16, 24000, 100000",
        "FLOAT32, 10000000, 100000",
        "FLOAT16, 10000000, 100000",
        "FLOAT32, 10000000, 600",
        "FLOAT16, 10000000, 600"
    })
    void aNamedFieldGivesTheHitsOfAnEqualMainVector(
            ElementType elements, long cacheBytes, int quantizedRowsMin) throws IOException {
        var field =
                new VectorField("f", DIMENSION, elements, IndexMode.DEFAULT, IndexParameters.NONE);
        var cache = new SegmentIndexCache(cacheBytes);
        try (Collection collection = open(elements);
                var pool = new ComputePool("lynse-compute-", 1, 10);
                var disabled =
                        new VectorQuantizer(
                                new QuantizationSettings(1, 0, Duration.ZERO),
                                TestIndexing.THREADS);
                var quantization =
                        new VectorQuantizer(
                                new QuantizationSettings(quantizedRowsMin, 1 << 30, Duration.ZERO),
                                TestIndexing.THREADS)) {
            addWithEqualNamedVectors(collection, 1_000, elements);
            collection.flush();
            addWithEqualNamedVectors(collection, 100, elements);
            collection.flush();
            addWithEqualNamedVectors(collection, 100, elements);
            collection.setTombstones(next(), Ids.range(950, 100), true);
            var main =
                    new Searcher(
                            pool,
                            ScanKernels.best(),
                            disabled,
                            new FilterCache(new SegmentIndexCache(0)));
            var named =
                    new NamedVectorSearcher(
                            pool,
                            main,
                            cache,
                            quantization,
                            new ApproximateIndexes(ScanKernels.best()));
            try (ReadView view = collection.view()) {
                var first =
                        new Query(
                                RandomRows.vector(random, DIMENSION),
                                new Query.Options(1, false, 0));
                named.search(
                        FilteredRows.all(view),
                        field,
                        first,
                        RequestMemory.unbounded(),
                        deadline());
                await().atMost(Duration.ofMinutes(1))
                        .pollDelay(Duration.ZERO)
                        .until(() -> cache.pending() == 0);
                if (cacheBytes > 1 << 20) {
                    long packedBytes = 880L * DIMENSION * elements.bytes();
                    boolean quantized = quantizedRowsMin < 800 && FlatScanner.isAvailable();
                    assertThat(cache.bytes() - packedBytes - 880L * 8 > 800L * DIMENSION)
                            .isEqualTo(quantized);
                    assertThat(cache.bytes()).isGreaterThan(packedBytes);
                }
                for (Metric metric : Metric.values()) {
                    for (int oneIn : new int[] {1, 2, 40})
                        compare(main, named, view, field, metric, oneIn);
                }
            }
        }
    }

    /** Compares a top-k and a threshold search over about one in {@code oneIn} rows. */
    private void compare(
            Searcher main,
            NamedVectorSearcher named,
            ReadView view,
            VectorField field,
            Metric metric,
            int oneIn)
            throws IOException {
        var selected = new ArrayList<FixedBitSet>();
        var selectedWithVector = new ArrayList<FixedBitSet>();
        for (ViewPart part : view.parts()) {
            selected.add(new FixedBitSet(part.size()));
            selectedWithVector.add(new FixedBitSet(part.size()));
            for (int row = 0; row < part.size(); row++) {
                if (random.nextInt(oneIn) > 0) continue;
                selected.getLast().set(row);
                if (!part.rows().attachments(row).isEmpty()) selectedWithVector.getLast().set(row);
            }
        }
        float[] query = RandomRows.vector(random, DIMENSION);
        OptionalDouble threshold = OptionalDouble.empty();
        for (int k : new int[] {10, 500}) {
            Query.Options options = new Query.Options(k, true, 0, threshold).withMetric(metric);
            Hits expected =
                    main.search(
                                    new FilteredRows(view, selectedWithVector),
                                    metric,
                                    null,
                                    new float[][] {query},
                                    options,
                                    RequestMemory.unbounded(),
                                    deadline())
                            .getFirst();
            Hits actual =
                    named.search(
                            new FilteredRows(view, oneIn == 1 ? null : selected),
                            field,
                            new Query(query, options),
                            RequestMemory.unbounded(),
                            deadline());
            assertThat(actual.ids().toList())
                    .as("%s", metric)
                    .isNotEmpty()
                    .isEqualTo(expected.ids().toList());
            assertThat(actual.scores()).isEqualTo(expected.scores());
            for (int i = 0; i < expected.scores().length; i++) {
                assertThat(actual.fields().get(i)).isEqualTo(expected.fields().get(i));
            }
            float last = expected.scores()[expected.scores().length - 1];
            if (Float.isFinite(last)) threshold = OptionalDouble.of(last);
        }
    }

    @Test
    void aRejectedBatchChangesNothing() throws IOException {
        try (Collection collection = open(ElementType.FLOAT32)) {
            add(collection, 3);
            attach(collection, named(new long[] {2}, 1));
            RowChecksum before = checksum(collection);
            var tooLong = Ids.of(List.of(RowId.of(0), RowId.of("x".repeat(100_000))));

            assertInvalid(() -> attach(collection, named(new long[] {0, 3}, 1)));
            assertInvalid(() -> attach(collection, named(new long[] {0, 2}, 1)));
            assertInvalid(() -> attach(collection, named(new long[] {0, 0}, 1)));
            assertInvalid(() -> attach(collection, named(new long[] {0}, Float.NaN)));
            assertInvalid(() ->
                    collection.attach(next(), named(new long[] {0}, 1e6f), ElementType.FLOAT16));
            assertInvalid(() ->
                    attach(
                            collection,
                            new AttachmentBatch.Sparse(Ids.range(0, 2), List.of(SPARSE))));
            assertInvalid(() ->
                    attach(
                            collection,
                            new AttachmentBatch.Sparse(tooLong, List.of(SPARSE, SPARSE))));
            assertInvalid(
                    () -> collection.deleteMatching(next(), Ids.range(0, 3), new Condition("n >")));

            assertThat(checksum(collection)).isEqualTo(before);
            assertThat(collection.applied()).isEqualTo(new Lsn(lsn));
        }
    }

    @Test
    void removingTheLastAttachmentRestoresTheChecksum() throws IOException {
        try (Collection collection = open(ElementType.FLOAT32)) {
            Ids ids = add(collection, 1);
            RowChecksum plain = checksum(collection);
            attach(collection, new AttachmentBatch.Sparse(ids, List.of(SPARSE)));
            collection.flush();
            assertThat(checksum(collection)).isNotEqualTo(plain);

            attach(collection, new AttachmentBatch.Sparse(ids, List.of(SparseVector.EMPTY)));
            collection.flush();

            assertThat(checksum(collection)).isEqualTo(plain);
        }
    }

    @Test
    void attachmentsSurviveAGraphMergeAndAnUpsertAfterARestart() throws Exception {
        var expected = new NaiveAttachments();
        try (Collection collection = open(ElementType.FLOAT32)) {
            add(collection, 1_100);
            collection.flush();
            Ids ids = add(collection, 1_100);
            attach(
                    collection,
                    new AttachmentBatch.Sparse(ids, Collections.nCopies(ids.size(), SPARSE)));
            ids.toList().forEach(id -> expected.setSparse(id, SPARSE));
            collection.requestIndex(GraphRequest.of(new GraphSpec(Metric.L2, 4, 8)));
            collection.indexBuilt().get();
            try (ReadView linked = collection.view()) {
                assertThat(collection.indexStats(linked).builds().completed()).isPositive();
            }
            collection.prepareCommit(new Lsn(lsn));
            collection.finishCommit();
        }
        try (Collection collection = open(ElementType.FLOAT32)) {
            collection.write(
                    next(),
                    new RowBatch(
                            WriteKind.UPSERT, vectors(10), Ids.range(1_095, 10), FieldBlock.NONE),
                    lsn);
            collection.flush();

            assertThat(collection.scrub(bytes -> true)).isTrue();
            try (ReadView view = collection.view()) {
                expected.assertMatches(view);
            }
        }
    }

    @Test
    void aSmallBatchThatCopiesLargeRowsBypassesTheMemtable() throws IOException {
        var large = new float[4_000];
        var matrix = Vectors.of(Collections.nCopies(300, large).toArray(float[][]::new));
        try (Collection collection = open(ElementType.FLOAT32)) {
            Ids ids = add(collection, 300);
            attach(collection, new AttachmentBatch.Named(ids, "large", matrix));
            assertFlushedWithAttachments(collection);

            attach(collection, new AttachmentBatch.Sparse(ids, Collections.nCopies(300, SPARSE)));
            assertFlushedWithAttachments(collection);

            collection.write(
                    next(),
                    new RowBatch(WriteKind.UPSERT, vectors(300), ids, FieldBlock.NONE),
                    lsn);
            assertFlushedWithAttachments(collection);
        }
    }

    @Test
    void anUpsertDoesNotGiveCorruptAttachmentsAValidHash() throws IOException {
        try (Collection collection = open(ElementType.FLOAT32)) {
            // A small segment is verified when it opens, so the upsert would never see it.
            var large = Vectors.of(new float[100][4_096]);
            attach(collection, new AttachmentBatch.Named(add(collection, 100), "marker", large));
            collection.prepareCommit(new Lsn(lsn));
            collection.finishCommit();
        }
        flipByteAfter("marker");
        try (Collection collection = open(ElementType.FLOAT32, /* verifyOnOpenBytes= */ 0)) {
            var upsert =
                    new RowBatch(WriteKind.UPSERT, vectors(1), Ids.range(0, 1), FieldBlock.NONE);

            assertThatThrownBy(() -> collection.write(next(), upsert, lsn))
                    .isInstanceOf(CollectionUnavailableException.class)
                    .hasCauseInstanceOf(CorruptIndexException.class);
        }
    }

    private void flipByteAfter(String marker) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                byte[] content = Files.readAllBytes(file);
                int found = new String(content, StandardCharsets.ISO_8859_1).indexOf(marker);
                if (found < 0) continue;
                content[found + marker.length()] ^= 1;
                Files.write(file, content);
            }
        }
    }

    private static void assertFlushedWithAttachments(Collection collection) throws IOException {
        try (ReadView view = collection.view()) {
            assertThat(view.memtables()).isEmpty();
            int attached = 0;
            for (ViewPart part : view.parts()) {
                for (int row = 0; row < part.size(); row++) {
                    if (part.isLive(row) && part.rows().attachments(row).named("large") != null)
                        attached++;
                }
            }
            assertThat(attached).isEqualTo(view.counts().rows());
        }
    }

    private Collection open(ElementType elements) {
        return open(elements, Long.MAX_VALUE);
    }

    private Collection open(ElementType elements, long verifyOnOpenBytes) {
        return Collection.open(
                directory,
                new CollectionId(1),
                DIMENSION,
                elements,
                Lsn.NONE,
                Lsn.NONE,
                flushes,
                GraphRequest.NONE,
                indexing,
                verifyOnOpenBytes);
    }

    private Ids add(Collection collection, int count) {
        return collection.write(
                next(), new RowBatch(WriteKind.ADD, vectors(count), null, FieldBlock.NONE), lsn);
    }

    /** Adds rows, and attaches the main vector of four in five rows as the field {@code f}. */
    private void addWithEqualNamedVectors(Collection collection, int count, ElementType elements) {
        Vectors vectors = vectors(count);
        var fields = new ArrayList<@Nullable Fields>();
        for (long row = 0; row < count; row++) fields.add(Fields.of(Map.of("n", row)));
        Ids ids =
                collection.write(
                        next(),
                        new RowBatch(WriteKind.ADD, vectors, null, FieldBlock.of(fields)),
                        lsn);
        int[] rows = IntStream.range(0, count).filter(row -> row % 5 != 2).toArray();
        var picked = Vectors.of(IntStream.of(rows).mapToObj(vectors::row).toArray(float[][]::new));
        collection.attach(next(), new AttachmentBatch.Named(ids.pick(rows), "f", picked), elements);
    }

    private Vectors vectors(int count) {
        return Vectors.of(
                Stream.generate(() -> RandomRows.vector(random, DIMENSION))
                        .limit(count)
                        .toArray(float[][]::new));
    }

    private static AttachmentBatch named(long[] ids, float component) {
        float[][] vectors =
                Collections.nCopies(ids.length, new float[] {component}).toArray(float[][]::new);
        return new AttachmentBatch.Named(new Ids.Ints(ids), "f", Vectors.of(vectors));
    }

    private void attach(Collection collection, AttachmentBatch batch) {
        collection.attach(next(), batch, ElementType.FLOAT32);
    }

    private static RowChecksum checksum(Collection collection) throws IOException {
        try (ReadView view = collection.view()) {
            return new RowChecksums().compute(view);
        }
    }

    private static void assertInvalid(ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        LynseException.class,
                        rejected ->
                                assertThat(rejected.error())
                                        .isInstanceOf(LynseError.InvalidArgument.class));
    }

    private static Deadline deadline() {
        return Deadline.after(Duration.ofHours(1));
    }

    private Lsn next() {
        return new Lsn(++lsn);
    }
}
