package io.lynse.engine.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lynse.compute.ComputePool;
import io.lynse.engine.TestIndexing;
import io.lynse.engine.collection.Collection;
import io.lynse.engine.collection.IndexScheduler;
import io.lynse.engine.filter.FilterCache;
import io.lynse.engine.filter.FilteredRows;
import io.lynse.engine.flush.FlushObserver;
import io.lynse.engine.flush.FlushScheduler;
import io.lynse.engine.flush.FlushThresholds;
import io.lynse.engine.indexcache.SegmentIndexCache;
import io.lynse.engine.resources.IndexFileResources;
import io.lynse.engine.row.RowKey;
import io.lynse.engine.segment.PartRows;
import io.lynse.engine.vector.Distances;
import io.lynse.engine.vector.hnsw.GraphRequest;
import io.lynse.engine.vector.hnsw.GraphSpec;
import io.lynse.engine.vector.hnsw.HnswIndex;
import io.lynse.engine.vector.kernels.ScanKernels;
import io.lynse.engine.vector.quantized.QuantizationSettings;
import io.lynse.engine.vector.quantized.VectorQuantizer;
import io.lynse.engine.view.ReadView;
import io.lynse.engine.view.ViewPart;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.MemoryBudget;
import io.lynse.memory.RequestMemory;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.Fields;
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

import org.apache.lucene.util.FixedBitSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Queues searches behind a blocked pool thread, so that they share one pass. */
class SharedScansIT {

    private static final int DIMENSION = 64;
    private static final int SEGMENT_ROWS = 3_000;
    private static final Query.Options TEN = new Query.Options(10, false, 0);

    @TempDir Path directory;

    private final Random random = new Random(1);
    private final FlushScheduler flushes =
            new FlushScheduler(
                    new FlushThresholds(100_000, 32 << 20, Long.MAX_VALUE, Duration.ofHours(1)),
                    64 << 20,
                    1,
                    FlushObserver.NONE);

    private final ComputePool pool = new ComputePool("lynse-compute-", 1, 32);
    private final VectorQuantizer quantized =
            new VectorQuantizer(
                    new QuantizationSettings(1, 1 << 30, Duration.ZERO), TestIndexing.THREADS);
    private final IndexScheduler indexing =
            new IndexScheduler(
                    TestIndexing.THREADS,
                    TestIndexing.graphBuilds(),
                    IndexFileResources.withoutDiskLimit(),
                    quantized);
    private final VectorQuantizer disabled =
            new VectorQuantizer(
                    new QuantizationSettings(1, 0, Duration.ZERO), TestIndexing.THREADS);
    private final List<ReadView> views = new ArrayList<>();
    private Collection collection;
    private long lsn;

    @BeforeEach
    void open() {
        collection =
                Collection.open(
                        directory,
                        new CollectionId(1),
                        DIMENSION,
                        ElementType.FLOAT32,
                        Lsn.NONE,
                        Lsn.NONE,
                        flushes,
                        GraphRequest.NONE,
                        indexing,
                        Long.MAX_VALUE);
        add(SEGMENT_ROWS);
        collection.flush();
        add(50);
        ScanCost.of(view(), quantized);
        await().pollInterval(Duration.ofMillis(5))
                .atMost(Duration.ofMinutes(1))
                .until(() -> quantized.pending() == 0);
    }

    @AfterEach
    void close() throws IOException {
        pool.close();
        quantized.close();
        disabled.close();
        for (ReadView view : views) view.close();
        collection.close();
        indexing.close();
        flushes.close();
    }

    @ParameterizedTest(name = "{0}, quantized: {1}")
    @CsvSource({"IP, true", "L2, true", "COSINE, true", "L2, false"})
    void eachRequestKeepsItsViewFilterAndOptions(Metric metric, boolean quantize)
            throws IOException {
        ReadView before = view();
        collection.setTombstones(new Lsn(++lsn), Ids.range(0, SEGMENT_ROWS / 2), true);
        add(50);
        ReadView after = view();
        var threshold =
                OptionalDouble.of(metric == Metric.L2 ? 90 : metric == Metric.IP ? 20 : 0.7);
        List<ViewSearch> requests =
                List.of(
                        request(FilteredRows.all(before), metric, TEN, 1),
                        request(FilteredRows.all(after), metric, TEN, 2),
                        request(everyNth(before, 3), metric, new Query.Options(1, false, 0), 1),
                        request(everyNth(after, 50), metric, TEN, 1),
                        request(everyNth(after, 2), metric, new Query.Options(900, false, 0), 1),
                        request(
                                FilteredRows.all(after),
                                metric,
                                new Query.Options(500, false, 0, threshold),
                                1));

        List<CompletableFuture<List<Hits>>> results =
                runQueued(quantize ? quantized : disabled, requests);

        for (int i = 0; i < requests.size(); i++) {
            assertExact(requests.get(i), results.get(i).join());
        }
    }

    @Test
    void graphSearchesShareTheirScanOfManyUnlinkedRows() throws IOException {
        assertThat(graphRequest().isSharable()).isFalse();
        add(11 * SEGMENT_ROWS);
        collection.flush();
        List<ViewSearch> requests =
                List.of(
                        graphRequest(),
                        request(everyNth(view(), 3), Metric.IP, TEN, 1),
                        graphRequest());
        assertThat(requests).allMatch(request -> request.isSharable() && !request.isShort());
        List<CompletableFuture<List<Hits>>> results = runQueued(disabled, requests);
        for (int i = 0; i < requests.size(); i++) {
            assertExact(requests.get(i), results.get(i).join());
        }
    }

    @Test
    void anExactScanOfATenantsGraphCodesIsShortAndNotShared() {
        add(11 * SEGMENT_ROWS);
        collection.flush();
        assertThat(request(everyNth(view(), 20), Metric.IP, TEN, 4))
                .matches(request -> request.isSharable() && !request.isShort());

        collection.requestIndex(GraphRequest.of(new GraphSpec(Metric.IP, 4, 16)));
        assertThat(collection.indexBuilt()).succeedsWithin(Duration.ofMinutes(2));

        assertThat(request(everyNth(view(), 20), Metric.IP, TEN, 4))
                .matches(request -> request.isShort() && !request.isSharable());
        assertThat(request(FilteredRows.all(view()), Metric.IP, TEN, 4))
                .matches(request -> request.isSharable() && !request.isShort());
    }

    private ViewSearch graphRequest() {
        ViewSearch exact = request(FilteredRows.all(view()), Metric.IP, TEN, 1);
        var graph = new GraphCandidates(new HnswIndex(new GraphSpec(Metric.IP, 16, 128), 64));
        return new ViewSearch(
                exact.view(),
                exact.parts(),
                Metric.IP,
                graph,
                exact.queries(),
                TEN,
                exact.memory(),
                exact.deadline());
    }

    @Test
    void aFailedRequestDoesNotFailTheOthers() throws IOException {
        ViewSearch good = request(FilteredRows.all(view()), Metric.IP, TEN, 1);
        // A caller that saw this deadline pass would leave the queue before the pass starts.
        var passedOnThePool = new Deadline(1, () -> Thread.currentThread().isVirtual() ? 0 : 1);
        var late = with(good, good.queries(), good.memory(), passedOnThePool);
        var breaksThePass = with(good, List.of(new float[1]), good.memory(), good.deadline());
        var none = new MemoryBudget("heap", 1);
        ViewSearch withFields =
                request(FilteredRows.all(view()), Metric.IP, new Query.Options(1_000, true, 0), 1);
        var overBudget =
                with(withFields, good.queries(), new RequestMemory(none, none), good.deadline());

        for (ViewSearch bad : List.of(late, breaksThePass, overBudget)) {
            List<CompletableFuture<List<Hits>>> results =
                    runQueued(quantized, List.of(bad, good, withFields));

            assertThatThrownBy(results.getFirst()::join).hasCauseInstanceOf(RuntimeException.class);
            assertExact(good, results.get(1).join());
            assertExact(withFields, results.get(2).join());
        }
        assertThatThrownBy(runQueued(quantized, List.of(late)).getFirst()::join)
                .cause()
                .isInstanceOfSatisfying(
                        LynseException.class,
                        failure ->
                                assertThat(failure.error())
                                        .isInstanceOf(LynseError.DeadlineExceeded.class));
    }

    @Test
    void aShortSearchIsAbandonedIfItsIndexLeavesALongScan() throws IOException {
        var exact =
                new ExactSearch(
                        pool,
                        ScanKernels.best(),
                        quantized,
                        new FilterCache(new SegmentIndexCache(0)));
        ViewSearch exactRequest = request(FilteredRows.all(view()), Metric.IP, TEN, 640);
        ApproximateIndex findsNothing = (_, _, _, _, _) -> null;
        var request =
                new ViewSearch(
                        exactRequest.view(),
                        exactRequest.parts(),
                        Metric.IP,
                        findsNothing,
                        exactRequest.queries(),
                        TEN,
                        exactRequest.memory(),
                        exactRequest.deadline());

        assertThat(request.areShort(ExactSearch.searchIndexes(List.of(request)).passes()))
                .isFalse();
        ViewSearch single = request.withQueries(0, 1);
        ExactSearch.PendingScans pending = ExactSearch.searchIndexes(List.of(single));
        assertThat(single.areShort(pending.passes())).isTrue();
        assertThat(exact.finish(pending).getFirst()).hasSize(1);
    }

    /** The batches are large enough for several threads. */
    @ParameterizedTest(name = "{0}, quantized: {1}")
    @CsvSource({"IP, true, 90", "COSINE, false, 40", "L1, false, 5"})
    void idleThreadsDoNotChangeTheResults(Metric metric, boolean quantize, int queries)
            throws IOException {
        ViewSearch request = request(everyNth(view(), 2), metric, TEN, queries);
        try (var idle = new ComputePool("lynse-compute-", 3, 8)) {
            var exact =
                    new ExactSearch(
                            idle,
                            ScanKernels.best(),
                            quantize ? quantized : disabled,
                            new FilterCache(new SegmentIndexCache(0)));

            assertExact(request, Searcher.hits(request, exact.run(List.of(request)).getFirst()));
        }
    }

    /**
     * Queues the requests in order, and verifies that the first takes all others from the queue.
     */
    private List<CompletableFuture<List<Hits>>> runQueued(
            VectorQuantizer cache, List<ViewSearch> requests) {
        var shared =
                new SharedScans(
                        pool,
                        new ExactSearch(
                                pool,
                                ScanKernels.best(),
                                cache,
                                new FilterCache(new SegmentIndexCache(0))));
        var blocker = new Semaphore(0);
        var results = new ArrayList<CompletableFuture<List<Hits>>>();
        var queuedAfterFirst = new CompletableFuture<Integer>();
        pool.execute(blocker::acquireUninterruptibly);
        awaitQueued(0);
        for (ViewSearch request : requests) {
            int queued = pool.queued().size();
            results.add(
                    CompletableFuture.supplyAsync(
                            () -> shared.search(request), Thread::startVirtualThread));
            awaitQueued(queued + 1);
            if (queued == 0) pool.execute(() -> queuedAfterFirst.complete(pool.queued().size()));
        }
        blocker.release();
        assertThat(queuedAfterFirst.join()).isZero();
        return results;
    }

    private void awaitQueued(int tasks) {
        await().pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofMinutes(1))
                .until(() -> pool.queued().size() == tasks);
    }

    private record Scored(RowId id, float score) {}

    private static void assertExact(ViewSearch request, List<Hits> results) throws IOException {
        assertThat(results).hasSameSizeAs(request.queries());
        Metric metric = request.metric();
        OptionalDouble threshold = request.options().threshold();
        for (int q = 0; q < results.size(); q++) {
            var all = new ArrayList<Scored>();
            for (SearchedPart part : request.parts()) {
                PartRows rows = ((ViewPart) part.part()).rows();
                for (int row = part.next(0); row >= 0; row = part.next(row + 1)) {
                    float score =
                            (float)
                                    Distances.of(metric)
                                            .between(request.queries().get(q), rows.vector(row));
                    if (threshold.isEmpty()
                            || metric.compareScores(score, (float) threshold.getAsDouble()) <= 0) {
                        all.add(new Scored(RowKey.id(rows.key(row)), score));
                    }
                }
            }
            // The sort is stable, and the rows are in id order.
            all.sort(Comparator.comparing(Scored::score, metric::compareScores));
            Hits hits = results.get(q);
            assertThat(
                            IntStream.range(0, hits.scores().length)
                                    .mapToObj(i -> new Scored(hits.ids().get(i), hits.scores()[i])))
                    .containsExactlyElementsOf(
                            all.subList(0, Math.min(all.size(), request.options().k())));
        }
    }

    private ViewSearch request(
            FilteredRows rows, Metric metric, Query.Options options, int queries) {
        return new ViewSearch(
                rows.view(),
                SearchedPart.of(rows),
                metric,
                null,
                Stream.generate(this::vector).limit(queries).toList(),
                options,
                RequestMemory.unbounded(),
                Deadline.after(Duration.ofHours(1)));
    }

    private static ViewSearch with(
            ViewSearch base, List<float[]> queries, RequestMemory memory, Deadline deadline) {
        return new ViewSearch(
                base.view(),
                base.parts(),
                base.metric(),
                null,
                queries,
                base.options(),
                memory,
                deadline);
    }

    private static FilteredRows everyNth(ReadView view, int step) {
        var selected = new ArrayList<FixedBitSet>();
        for (ViewPart part : view.parts()) {
            var bits = new FixedBitSet(part.size());
            for (int row = 0; row < part.size(); row += step) bits.set(row);
            selected.add(bits);
        }
        return new FilteredRows(view, selected);
    }

    private ReadView view() {
        views.add(collection.view());
        return views.getLast();
    }

    private void add(int count) {
        var vectors =
                Vectors.of(Stream.generate(this::vector).limit(count).toArray(float[][]::new));
        var fields =
                FieldBlock.of(
                        Collections.nCopies(count, Fields.of(Map.of("text", "x".repeat(300)))));
        collection.write(new Lsn(++lsn), new RowBatch(WriteKind.ADD, vectors, null, fields), lsn);
    }

    private float[] vector() {
        var vector = new float[DIMENSION];
        for (int i = 0; i < DIMENSION; i++) vector[i] = (float) random.nextGaussian();
        return vector;
    }
}
