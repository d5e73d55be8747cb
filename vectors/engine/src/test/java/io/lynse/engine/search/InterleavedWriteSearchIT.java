package io.lynse.engine.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.engine.EmbeddingSet;
import io.lynse.engine.EngineSettings;
import io.lynse.engine.TestEngine;
import io.lynse.engine.flush.FlushObserver;
import io.lynse.engine.flush.FlushPhase;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.RowId;
import io.lynse.model.row.WriteKind;
import io.lynse.model.search.Hits;
import io.lynse.model.search.Query;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Adds, replaces and deletes one row at a time, with a search after each step. Every search must
 * see every acknowledged write while flushes, merges and checkpoints run. Search latency is printed
 * but not asserted, because it depends on other load on the machine.
 */
class InterleavedWriteSearchIT {

    private static final long FIRST = 1_000_000;
    private static final int BLOCKS = 10;
    private static final int IDLE_SEARCHES_MAX = 300;
    private static final int WARM_UP_MAX = 3_000;
    private static final Query.Options TEN = new Query.Options(10, false, 0);

    private record Survivor(RowId row, float[] vector) {}

    @TempDir Path directory;

    private boolean exact = true;
    private final Random random = new Random(11);
    private final AtomicInteger flushes = new AtomicInteger();
    private final FlushObserver flushCounter =
            new FlushObserver() {
                @Override
                public void onPhase(FlushPhase phase) {
                    if (phase == FlushPhase.SWAPPED) flushes.incrementAndGet();
                }
            };
    private final List<Survivor> survivors = new ArrayList<>();
    private final Set<RowId> deleted = new HashSet<>();
    private final List<Long> nanos = new ArrayList<>();

    @Test
    void everySearchSeesEveryWriteOfTheSample() throws IOException {
        alternate(EmbeddingSet.sample(), "FLAT-L2", 500);
    }

    @Test
    void everySearchSeesEveryWriteOfTheSampleOnHnsw() throws IOException {
        alternate(EmbeddingSet.sample(), "HNSW-L2", 500);
    }

    @Test
    @Tag("long")
    @Tag("repetitions")
    void everySearchSeesEveryWriteOfTheSampleOnCosine() throws IOException {
        alternate(EmbeddingSet.sample(), "FLAT-COS", 2_000);
    }

    @Test
    @Tag("long")
    @Tag("size")
    void everySearchSeesEveryWriteOfTheFullSetOnFlat() throws IOException {
        alternate(EmbeddingSet.full(), "FLAT-L2", 10_000);
    }

    @Test
    @Tag("long")
    @Tag("size")
    void everySearchSeesEveryWriteOfTheFullSetOnHnsw() throws IOException {
        alternate(EmbeddingSet.full(), "HNSW-L2", 10_000);
    }

    private void alternate(EmbeddingSet set, String mode, int rounds) throws IOException {
        exact = mode.startsWith("FLAT");
        var defaults =
                EngineSettings.builder(directory).checkpointInterval(Duration.ofSeconds(1)).build();
        // Otherwise each block's checkpoint would flush all rows before the threshold is reached.
        EngineSettings settings =
                rounds < 1_000 ? defaults.toBuilder().flushRows(20).build() : defaults;
        try (var engine = new TestEngine(settings, flushCounter)) {
            CollectionId id = engine.create("c", EmbeddingSet.DIMENSION, ElementType.FLOAT32);
            for (int at = 0; at < set.base().count(); at += 1_000) {
                int to = Math.min(at + 1_000, set.base().count());
                engine.write(
                        id, new RowBatch(WriteKind.ADD, set.rows(at, to), null, FieldBlock.NONE));
            }
            engine.setIndex(id, mode, false);
            engine.engine().indexes().built(id).join();
            engine.engine().checkpoint();

            // Warms up the JIT and builds the quantized vectors.
            for (int i = 0; i < Math.min(rounds, WARM_UP_MAX); i++) measure(engine, id, set, i);
            flushes.set(0);
            // Each block is compared with idle searches just before it, because the load on the
            // machine changes within minutes.
            var idle = new double[BLOCKS];
            var busy = new double[BLOCKS];
            for (int block = 0; block < BLOCKS; block++) {
                engine.engine().checkpoint();
                nanos.clear();
                for (int i = 0; i < Math.min(rounds / BLOCKS, IDLE_SEARCHES_MAX); i++) {
                    measure(engine, id, set, i);
                }
                idle[block] = p50Millis();
                nanos.clear();
                for (int round = rounds * block / BLOCKS;
                        round < rounds * (block + 1) / BLOCKS;
                        round++) {
                    alternate(engine, id, RowId.of(FIRST + round), round);
                    measure(engine, id, set, round);
                }
                busy[block] = p50Millis();
            }
            double[] ratios =
                    IntStream.range(0, BLOCKS)
                            .mapToDouble(block -> busy[block] / idle[block])
                            .sorted()
                            .toArray();
            System.out.printf(
                    Locale.ROOT,
                    "%s, %,d rows, %,d rounds: p50 of a search %.3f ms, idle %.3f ms, ratio %.2f"
                            + " (%.2f to %.2f); %d flushes%n",
                    mode,
                    set.base().count(),
                    rounds,
                    median(busy),
                    median(idle),
                    median(ratios),
                    ratios[0],
                    ratios[BLOCKS - 1],
                    flushes.get());
            assertThat(flushes.get()).isPositive();
            assertThat(engine.engine().stats(id, false).live())
                    .isEqualTo(set.base().count() + survivors.size());
        }
    }

    private void alternate(TestEngine engine, CollectionId id, RowId row, int round) {
        Ids ids = Ids.of(List.of(row));
        float[] first = randomUnitVector();
        engine.add(id, ids, first);
        assertThat(nearest(engine, id, first)).isEqualTo(row);
        assertThat(containsVector(engine, id, first)).isTrue();

        float[] second = randomUnitVector();
        engine.upsert(id, ids, second);
        assertThat(nearest(engine, id, second)).isEqualTo(row);
        if (round % 4 == 0) {
            survivors.add(new Survivor(row, second));
        } else {
            engine.setDeleted(id, ids, true);
            deleted.add(row);
        }
        assertThat(containsVector(engine, id, first)).isFalse();
        assertThat(containsVector(engine, id, second)).isEqualTo(round % 4 == 0);
        // Check an older row, which is flushed or being flushed. HNSW may miss a row that is far
        // from all others.
        Survivor other = survivors.get(random.nextInt(survivors.size()));
        if (exact) assertThat(nearest(engine, id, other.vector)).isEqualTo(other.row);
        assertThat(engine.engine().hasRow(id, other.row)).isTrue();
    }

    private RowId nearest(TestEngine engine, CollectionId id, float[] vector) {
        return search(engine, id, vector).ids().get(0);
    }

    /** Returns whether a row has exactly this vector. */
    private boolean containsVector(TestEngine engine, CollectionId id, float[] vector) {
        return search(engine, id, vector).scores()[0] < 1e-6f;
    }

    private Hits search(TestEngine engine, CollectionId id, float[] vector) {
        Hits hits = engine.engine().search(id, new Query(vector, TEN));
        assertThat(hits.ids().toList()).hasSize(10).noneMatch(deleted::contains);
        return hits;
    }

    /** Times an ordinary search. */
    private void measure(TestEngine engine, CollectionId id, EmbeddingSet set, int number) {
        var query = new Query(set.queries().row(number % set.queries().count()), TEN);
        long begin = System.nanoTime();
        Hits hits = engine.engine().search(id, query);
        nanos.add(System.nanoTime() - begin);
        assertThat(hits.size()).isEqualTo(10);
    }

    private static double median(double[] values) {
        return Arrays.stream(values).sorted().skip(values.length / 2).findFirst().orElseThrow();
    }

    private double p50Millis() {
        return nanos.stream().sorted().skip(nanos.size() / 2).findFirst().orElseThrow() / 1e6;
    }

    /**
     * Returns a random unit vector. It is far from all other rows, so its own row is the nearest.
     */
    private float[] randomUnitVector() {
        var vector = new float[EmbeddingSet.DIMENSION];
        double squares = 0;
        for (int i = 0; i < vector.length; i++) {
            vector[i] = (float) random.nextGaussian();
            squares += vector[i] * vector[i];
        }
        for (int i = 0; i < vector.length; i++) vector[i] /= (float) Math.sqrt(squares);
        return vector;
    }
}
