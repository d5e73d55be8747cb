package io.lynse.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.engine.collection.Collection;
import io.lynse.engine.filter.FilteredRows;
import io.lynse.engine.flush.FlushPhase;
import io.lynse.engine.flush.FlushScheduler;
import io.lynse.engine.flush.FlushThresholds;
import io.lynse.engine.index.hnsw.GraphBuilds;
import io.lynse.engine.index.hnsw.IndexScheduler;
import io.lynse.engine.index.kernels.ScanKernels;
import io.lynse.engine.memtable.ReadView;
import io.lynse.engine.read.RowReader;
import io.lynse.engine.search.ComputePool;
import io.lynse.engine.search.QuantizationSettings;
import io.lynse.engine.search.QuantizedVectorCache;
import io.lynse.engine.search.Searcher;
import io.lynse.memory.RequestMemory;
import io.lynse.model.CollectionId;
import io.lynse.model.ElementType;
import io.lynse.model.Ids;
import io.lynse.model.OrderStamp;
import io.lynse.model.Query;
import io.lynse.model.RowBatch;
import io.lynse.model.RowId;
import io.lynse.model.RowSelection;
import io.lynse.model.Vectors;
import io.lynse.model.WriteKind;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.Fields;
import io.lynse.model.index.Metric;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A read view is immutable: later writes, flushes, merges and compactions do not change its
 * results. The test writes randomly to one collection and keeps some views for a while, each with a
 * copy of the model.
 *
 * <p>The test name contains the seed. Reproduce a failure with {@code -Dlynse.seed=N}. {@code
 * -Dlynse.engine.seeds=N} sets the number of seeds (default 5), starting at seed 3.
 */
class OldViewsPropertyTest {

    private static final int STEPS = 400;
    private static final Metric[] METRICS = {Metric.IP, Metric.L2, Metric.COSINE, Metric.L1};

    private record RetainedView(ReadView view, NaiveCollection model) {}

    @TempDir Path directory;

    private final NaiveCollection model = new NaiveCollection();
    private final List<RetainedView> retained = new ArrayList<>();
    private final FlushGate gate = new FlushGate();
    private final ComputePool pool = new ComputePool(1, 10);
    private final Searcher searcher =
            new Searcher(
                    pool,
                    ScanKernels.best(),
                    new QuantizedVectorCache(new QuantizationSettings(1, 0, Duration.ZERO)));
    private Random random = new Random(0);
    private int dimension;
    private ElementType elements = ElementType.FLOAT32;
    private long lsn;

    static LongStream seeds() {
        Long given = Long.getLong("lynse.seed");
        // Seeds 3 to 7 are the smallest range that covers every combination of element type,
        // dimension and memory budget in seeds 1 to 8.
        return given != null
                ? LongStream.of(given)
                : LongStream.range(3, 3 + Integer.getInteger("lynse.engine.seeds", 5));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void oldViewsKeepTheirResults(long seed) throws IOException {
        random = new Random(seed);
        elements = seed % 2 == 0 ? ElementType.FLOAT16 : ElementType.FLOAT32;
        // Long vectors are stored in memory that later memtables reuse.
        dimension = seed % 3 == 0 ? 8_000 : 7;
        var limits =
                new FlushThresholds(
                        1 + random.nextInt(80),
                        32 << 20,
                        1 + random.nextInt(5_000),
                        Duration.ofHours(1));
        try (pool;
                var flushes = new FlushScheduler(limits, seed % 4 == 1 ? 700 : 64 << 20, 2, gate);
                var indexing = new IndexScheduler(GraphBuilds.ofThisProcess());
                var collection =
                        Collection.open(
                                directory,
                                new CollectionId(1),
                                dimension,
                                elements,
                                Lsn.NONE,
                                Lsn.NONE,
                                flushes,
                                null,
                                indexing,
                                Long.MAX_VALUE)) {
            for (int step = 0; step < STEPS; step++) {
                step(collection);
                if (random.nextInt(4) == 0) {
                    retained.add(new RetainedView(collection.view(), model.copy()));
                }
                if (!retained.isEmpty() && random.nextInt(3) == 0) {
                    compare(retained.get(random.nextInt(retained.size())));
                }
                if (retained.size() > 12) release();
            }
            for (RetainedView old : retained) compare(old);
            while (!retained.isEmpty()) release();
        }
    }

    private void step(Collection collection) {
        switch (random.nextInt(20)) {
            case 0, 1, 2, 3 -> write(collection, WriteKind.ADD, null);
            case 4, 5, 6, 7, 8 ->
                    write(collection, WriteKind.UPSERT, RandomRows.distinctIds(random));
            case 9, 10, 11 -> mark(collection, true);
            case 12, 13 -> mark(collection, false);
            case 14 -> {
                if (random.nextInt(3) == 0) {
                    assertThat(collection.compact(next())).isEqualTo(model.compact());
                }
            }
            case 15, 16 -> {
                FlushPhase phase = FlushPhase.values()[random.nextInt(FlushPhase.values().length)];
                if (!gate.isHolding()) {
                    gate.hold(
                            phase,
                            () -> write(collection, WriteKind.UPSERT, oneId()),
                            collection::requestFlush);
                }
            }
            case 17 -> gate.open();
            case 18 -> collection.flush();
            default -> {
                if (random.nextInt(3) > 0) return;
                collection.prepareCommit(Lsn.NONE);
                collection.finishCommit();
            }
        }
    }

    private void write(Collection collection, WriteKind kind, @Nullable List<RowId> ids) {
        int count = ids == null ? 1 + random.nextInt(9) : ids.size();
        if (count == 0) return;
        float[][] vectors =
                Stream.generate(() -> RandomRows.vector(random, dimension))
                        .limit(count)
                        .toArray(float[][]::new);
        var fields = new ArrayList<@Nullable Fields>();
        for (int row = 0; row < count; row++) {
            fields.add(random.nextInt(3) > 0 ? RandomRows.fields(random) : null);
        }
        long clock = lsn + 1;
        Ids written =
                collection.write(
                        next(),
                        new RowBatch(
                                kind,
                                Vectors.of(vectors),
                                ids == null ? null : Ids.of(ids),
                                FieldBlock.of(fields)),
                        clock);
        for (int row = 0; row < count; row++) {
            model.upsert(
                    written.get(row),
                    stored(vectors[row]),
                    fields.get(row),
                    new OrderStamp(clock, row));
        }
    }

    private float[] stored(float[] given) {
        return elements == ElementType.FLOAT16 ? RandomRows.toFloat16(given).row(0) : given;
    }

    /** A batch of one row always fits into the memtable. */
    private List<RowId> oneId() {
        return List.of(RowId.of(random.nextInt(400)));
    }

    private void mark(Collection collection, boolean deleted) {
        var ids = RandomRows.distinctIds(random);
        List<RowId> stored = List.copyOf(model.rows.keySet());
        for (int i = 0; i < 4 && !stored.isEmpty(); i++) {
            ids.add(stored.get(random.nextInt(stored.size())));
        }
        collection.setTombstones(next(), Ids.of(ids), deleted);
        ids.forEach(id -> model.mark(id, deleted));
    }

    private void compare(RetainedView old) throws IOException {
        ReadView view = old.view;
        NaiveCollection expected = old.model;
        assertThat(view.counts().rows()).isEqualTo(expected.rows.size());
        assertThat(view.counts().tombstones()).isEqualTo(expected.deleted().size());
        assertThat(view.counts().maxId()).isEqualTo(expected.maxId());
        ModelAssertions.assertMatches(
                new RowReader(view)
                        .read(new RowSelection.Head(10_000), true, true, RequestMemory.unbounded()),
                expected.inOrder());
        ModelAssertions.assertMatches(
                new RowReader(view)
                        .read(new RowSelection.Deleted(), true, true, RequestMemory.unbounded()),
                expected.deleted());
        List<RowId> requested =
                Stream.concat(RandomRows.distinctIds(random).stream(), model.rows.keySet().stream())
                        .distinct()
                        .toList();
        ModelAssertions.assertMatches(
                new RowReader(view)
                        .read(
                                new RowSelection.ById(Ids.of(requested)),
                                true,
                                true,
                                RequestMemory.unbounded()),
                requested.stream().filter(expected::has).map(expected.rows::get).toList());
        Metric metric = METRICS[random.nextInt(METRICS.length)];
        float[] query = RandomRows.vector(random, dimension);
        var options = new Query.Options(1 + random.nextInt(20), true, 0);
        ModelAssertions.assertMatches(
                searcher.search(
                                FilteredRows.all(view),
                                metric,
                                null,
                                new float[][] {query},
                                options,
                                RequestMemory.unbounded())
                        .getFirst(),
                expected,
                metric,
                query,
                options);
    }

    private void release() throws IOException {
        retained.remove(random.nextInt(retained.size())).view.close();
    }

    private Lsn next() {
        return new Lsn(++lsn);
    }
}
