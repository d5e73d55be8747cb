package io.lynse.engine.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lynse.engine.EngineSettings;
import io.lynse.engine.TestEngine;
import io.lynse.engine.vector.kernels.FlatScanner;
import io.lynse.engine.vector.quantized.QuantizationSettings;
import io.lynse.engine.vector.quantized.VectorQuantizer;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Vectors;
import io.lynse.model.search.Hits;
import io.lynse.model.search.Query;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalDouble;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Quantized vectors change how a segment is searched, but never the results. Two engines, one with
 * quantization and one without, receive the same entries.
 */
class QuantizedSearchIT {

    private static final int DIMENSION = 24;
    private static final int ROWS = 1_500;
    private static final long MIB = 1 << 20;

    @TempDir Path directory;

    private final Random random = new Random(5);
    private TestEngine quantized;
    private TestEngine plain;
    private CollectionId id = new CollectionId(1);

    @BeforeEach
    void open() {
        assumeTrue(
                FlatScanner.isAvailable() || "true".equals(System.getenv("CI")),
                "this machine has no vector instructions for the kernels");
        var settings =
                EngineSettings.builder(directory.resolve("copying"))
                        .flushRows(700)
                        .checkpointInterval(Duration.ofHours(1))
                        .build();
        quantized =
                new TestEngine(
                        settings.toBuilder()
                                .quantization(new QuantizationSettings(1, 64 * MIB, Duration.ZERO))
                                .build());
        plain =
                new TestEngine(
                        EngineSettings.builder(directory.resolve("plain"))
                                .quantization(new QuantizationSettings(1, 0, Duration.ZERO))
                                .build());
    }

    @AfterEach
    void close() {
        quantized.close();
        plain.close();
    }

    @ParameterizedTest
    @CsvSource({"FLAT-IP, FLOAT32", "FLAT-COS, FLOAT32", "FLAT-L2, FLOAT16"})
    void quantizationNeverChangesResults(String mode, ElementType elements) {
        create(mode, elements);
        add(0, ROWS);
        compare();
        awaitQuantization();
        compare();

        onBothEngines(engine -> engine.setDeleted(id, ids(0, 400), true));
        compare();
        onBothEngines(engine -> engine.setDeleted(id, ids(100, 200), false));
        float[][] replaced = vectors(300);
        onBothEngines(engine -> engine.upsert(id, ids(1_200, 1_500), replaced));
        compare();
        awaitQuantization();
        compare();

        onBothEngines(engine -> engine.compact(id));
        add(ROWS, 2 * ROWS);
        compare();
        awaitQuantization();
        compare();

        VectorQuantizer closed = quantized.engine().quantizer();
        onBothEngines(TestEngine::reopen);
        assertThat(closed.bytes()).isZero();
        compare();
        awaitQuantization();
        compare();
    }

    /**
     * {@code StockFallbackIT} also compares results with and without quantization for these modes.
     */
    @ParameterizedTest
    @CsvSource({"FLAT-L2, FLOAT32", "FLAT-IP, FLOAT16", "FLAT-COS, FLOAT16"})
    void quantizationNeverChangesResultsInOtherModes(String mode, ElementType elements) {
        quantizationNeverChangesResults(mode, elements);
    }

    @Test
    void quantizedVectorsAreReusedAcrossViews() {
        create("FLAT-L2");
        add(0, ROWS);
        awaitQuantization();
        long bytes = quantized.engine().quantizer().bytes();
        onBothEngines(engine -> engine.setDeleted(id, ids(0, 10), true));
        compare();
        assertThat(quantized.engine().quantizer().pending()).isZero();
        assertThat(quantized.engine().quantizer().bytes()).isEqualTo(bytes);
    }

    @Test
    void dropFreesQuantizedVectors() {
        create("FLAT-IP");
        add(0, ROWS);
        awaitQuantization();
        quantized.drop(id);
        await().until(() -> quantized.engine().quantizer().bytes() == 0);
    }

    @Test
    void mergeFreesQuantizedVectorsOfSourceSegments() {
        create("FLAT-L2");
        // Every batch becomes a segment with quantized vectors. Merges keep the number of segments
        // low.
        for (int batch = 0; batch < 40; batch++) {
            add(batch * 60, batch * 60 + 60);
            awaitQuantization();
        }
        compare();
        // Merged rows are counted once. A leak would also retain the quantized vectors of the
        // source segments.
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> {
                    search(quantized, List.of(vector()), new Query.Options(1, false, 0));
                    assertThat(quantized.engine().quantizer().pending()).isZero();
                    assertThat(quantized.engine().quantizer().bytes())
                            .isBetween(
                                    (long) 2_400 * DIMENSION,
                                    (long) 2_400 * (DIMENSION + 24) * 3 / 2);
                });
    }

    @Test
    void quantizedVectorsStayWithinMemoryLimit() {
        quantized.close();
        long twoThirds = ROWS * 2L / 3 * (DIMENSION + 24);
        quantized =
                new TestEngine(
                        EngineSettings.builder(directory.resolve("small"))
                                .flushRows(700)
                                .quantization(new QuantizationSettings(1, twoThirds, Duration.ZERO))
                                .build());
        create("FLAT-L2");
        add(0, ROWS / 2);
        compare();
        awaitQuantization();
        add(ROWS / 2, ROWS);
        compare();
        await().atMost(Duration.ofSeconds(60))
                .until(() -> quantized.engine().quantizer().pending() == 0);
        assertThat(quantized.engine().quantizer().bytes()).isBetween(1L, twoThirds);
        compare();
    }

    @Test
    void closeCancelsRunningQuantization() {
        quantized.close();
        plain.close();
        assertThat(quantizationThreads()).isEmpty();
        // The warm-up limit is far longer than the kernels need, but their warm-up still takes
        // seconds.
        quantized =
                new TestEngine(
                        EngineSettings.builder(directory.resolve("warm"))
                                .quantization(
                                        new QuantizationSettings(1, 64 * MIB, Duration.ofHours(1)))
                                .build());
        id = quantized.create("c", DIMENSION, ElementType.FLOAT32);
        quantized.setIndex(id, "FLAT-IP", true);
        quantized.add(id, ids(0, ROWS), vectors(ROWS));
        quantized.engine().flush();
        search(quantized, List.of(vector()), new Query.Options(1, false, 0));
        // Memory is reserved at the start; with compiled kernels the task may finish quickly.
        await().until(() -> quantized.engine().quantizer().bytes() > 0);
        quantized.close();
        assertThat(quantizationThreads()).isEmpty();
    }

    /**
     * Returns the quantization threads that are running Lynse code. An idle thread can briefly
     * outlive its executor.
     */
    private static List<String> quantizationThreads() {
        return Thread.getAllStackTraces().entrySet().stream()
                .filter(thread ->
                        Arrays.stream(thread.getValue())
                                .anyMatch(frame -> frame.getClassName().startsWith("io.lynse.")))
                .map(thread -> thread.getKey().getName())
                .filter("lynse-quantize"::equals)
                .toList();
    }

    private interface Step {
        void on(TestEngine engine);
    }

    private void onBothEngines(Step step) {
        step.on(quantized);
        step.on(plain);
    }

    private void create(String mode) {
        create(mode, ElementType.FLOAT32);
    }

    private void create(String mode, ElementType elements) {
        id = quantized.create("c", DIMENSION, elements);
        assertThat(plain.create("c", DIMENSION, elements)).isEqualTo(id);
        onBothEngines(engine -> engine.setIndex(id, mode, true));
    }

    private void add(int from, int to) {
        float[][] vectors = vectors(to - from);
        onBothEngines(engine -> engine.add(id, ids(from, to), vectors));
    }

    /** Waits until every row is in a segment and quantized. */
    private void awaitQuantization() {
        quantized.engine().flush();
        await().atMost(Duration.ofSeconds(60))
                .until(() -> {
                    search(quantized, List.of(vector()), new Query.Options(1, false, 0));
                    long rows = quantized.engine().stats(id, false).rows();
                    return quantized.engine().quantizer().pending() == 0
                            && quantized.engine().quantizer().bytes() >= rows * DIMENSION;
                });
    }

    private void compare() {
        List<float[]> queries = Stream.generate(this::vector).limit(9).toList();
        for (int k : new int[] {1, 10, 100, 5_000}) {
            var options = new Query.Options(k, true, 0);
            assertSameHits(search(quantized, queries, options), search(plain, queries, options));
        }
        Hits ranked =
                search(plain, queries.subList(0, 1), new Query.Options(40, false, 0)).getFirst();
        var range = new Query.Options(1_000, true, 0, OptionalDouble.of(ranked.scores()[30]));
        assertSameHits(search(quantized, queries, range), search(plain, queries, range));
    }

    private static void assertSameHits(List<Hits> found, List<Hits> expected) {
        for (int q = 0; q < expected.size(); q++) {
            assertThat(found.get(q).ids().toList()).isEqualTo(expected.get(q).ids().toList());
            assertThat(found.get(q).scores()).isEqualTo(expected.get(q).scores());
        }
    }

    private List<Hits> search(TestEngine engine, List<float[]> queries, Query.Options options) {
        return engine.engine()
                .batchSearch(id, Vectors.of(queries.toArray(float[][]::new)), options);
    }

    /** Returns a mix of integer and string ids whose order differs from the insertion order. */
    private static Ids ids(int from, int to) {
        var ids = new ArrayList<RowId>();
        IntStream.range(from, to)
                .forEach(i ->
                        ids.add(
                                i % 3 == 0
                                        ? RowId.of("row-" + (9_999 - i))
                                        : RowId.of(99_999L - i)));
        return Ids.of(ids);
    }

    private float[][] vectors(int count) {
        return Stream.generate(this::vector).limit(count).toArray(float[][]::new);
    }

    /**
     * Returns a vector with few distinct component values. Every fourth vector comes from a tiny
     * set, so ties are frequent, including at rank k.
     */
    private float[] vector() {
        var vector = new float[DIMENSION];
        boolean common = random.nextInt(4) == 0;
        for (int i = 0; i < DIMENSION; i++) {
            vector[i] = common ? (i == 0 ? random.nextInt(3) : 1) : (random.nextInt(17) - 8) / 8f;
        }
        return vector;
    }
}
