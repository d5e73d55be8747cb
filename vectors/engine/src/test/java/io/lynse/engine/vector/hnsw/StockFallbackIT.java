package io.lynse.engine.vector.hnsw;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.engine.EngineSettings;
import io.lynse.engine.TestEngine;
import io.lynse.engine.vector.kernels.FlatScanner;
import io.lynse.engine.vector.quantized.QuantizationSettings;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.Vectors;
import io.lynse.model.search.Hits;
import io.lynse.model.search.Query;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Searches without the SIMD kernels are slower but return bit-identical results. Covers disabled
 * kernels, and JVMs without the Vector API module or the C2 compiler.
 */
class StockFallbackIT {

    private static final int DIMENSION = 20;
    private static final List<String> MODES = List.of("FLAT-IP", "FLAT-L2", "FLAT-COS");
    private static final int COLLECTIONS = MODES.size() * ElementType.values().length;

    @TempDir private Path directory;

    @Test
    void sameResultsWithKernelsDisabledOrUnavailable() throws Exception {
        fill();
        String withKernels = searchAll(settings(directory), true);
        assertThat(withKernels.lines()).hasSize(COLLECTIONS);
        assertThat(searchAll(settings(directory).toBuilder().kernels(false).build(), false))
                .isEqualTo(withKernels);
        assertThat(searchInAnotherJvm()).isEqualTo(withKernels);
        assertThat(
                        searchInAnotherJvm(
                                "--add-modules", "jdk.incubator.vector", "-XX:TieredStopAtLevel=1"))
                .isEqualTo(withKernels);
    }

    /** Prints the search results of a JVM that cannot run the kernels. */
    static void main(String[] arguments) {
        if (FlatScanner.isAvailable()) {
            throw new IllegalStateException("the kernels are unexpectedly available");
        }
        System.out.print(searchAll(settings(Path.of(arguments[0])), false));
    }

    private static EngineSettings settings(Path directory) {
        return EngineSettings.builder(directory)
                .flushRows(700)
                .checkpointInterval(Duration.ofHours(1))
                .quantization(new QuantizationSettings(1, 64 << 20, Duration.ZERO))
                .build();
    }

    /** Creates collections with segments, memtable rows and tombstones. */
    private void fill() {
        var random = new Random(3);
        try (var engine = new TestEngine(settings(directory))) {
            for (ElementType elements : ElementType.values()) {
                for (String mode : MODES) {
                    CollectionId id = engine.create(mode + elements, DIMENSION, elements);
                    engine.setIndex(id, mode, true);
                    engine.add(id, Ids.range(0, 1_500), vectors(random, 1_500));
                    engine.setDeleted(id, Ids.range(100, 300), true);
                    engine.add(id, Ids.range(1_500, 100), vectors(random, 100));
                }
            }
        }
    }

    private static String searchAll(EngineSettings settings, boolean quantized) {
        var found = new StringBuilder();
        try (var engine = new TestEngine(settings)) {
            for (long id = 1; id <= COLLECTIONS; id++) {
                var collection = new CollectionId(id);
                // These rows stay in the memtable.
                engine.add(collection, Ids.range(10_000, 50), vectors(new Random(id), 50));
                search(engine, collection, 4);
                if (quantized && FlatScanner.isAvailable()) awaitQuantization(engine, collection);
                for (Hits hits : search(engine, collection, 40)) {
                    for (int i = 0; i < hits.size(); i++) {
                        found.append(hits.ids().intAt(i))
                                .append(' ')
                                .append(Float.floatToIntBits(hits.scores()[i]))
                                .append(' ');
                    }
                }
                found.append('\n');
                engine.setDeleted(collection, Ids.range(10_000, 50), true);
                engine.compact(collection);
            }
            assertThat(engine.engine().health().quantizedBytes() > 0)
                    .isEqualTo(quantized && FlatScanner.isAvailable());
        }
        return found.toString();
    }

    private static void awaitQuantization(TestEngine engine, CollectionId id) {
        org.awaitility.Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> engine.engine().scanCost(id).waiting() == 0);
    }

    private static List<Hits> search(TestEngine engine, CollectionId id, int queries) {
        return engine.engine()
                .batchSearch(
                        id,
                        Vectors.of(vectors(new Random(9), queries)),
                        new Query.Options(25, false, 0));
    }

    private String searchInAnotherJvm(String... options) throws IOException, InterruptedException {
        var command =
                new ArrayList<>(
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "--enable-native-access=ALL-UNNAMED",
                                "-ea:io.lynse...",
                                "-Xmx256m",
                                "-cp",
                                System.getProperty("java.class.path")));
        command.addAll(List.of(options));
        command.addAll(List.of(StockFallbackIT.class.getName(), directory.toString()));
        Process process =
                new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).isZero();
        return out;
    }

    /** Returns vectors with few distinct component values, so that ties are frequent. */
    private static float[][] vectors(Random random, int count) {
        return Stream.generate(
                        () -> {
                            var vector = new float[DIMENSION];
                            for (int i = 0; i < DIMENSION; i++) {
                                vector[i] = (random.nextInt(17) - 8) / 8f + 0.01f;
                            }
                            return vector;
                        })
                .limit(count)
                .toArray(float[][]::new);
    }
}
