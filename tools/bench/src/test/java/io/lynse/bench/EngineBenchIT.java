package io.lynse.bench;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

class EngineBenchIT {

    private static final int ROWS = 1_500;
    private static final int QUERIES = 40;
    private static final int DIMENSION = 16;
    private static final int GROUND_TRUTH_K = 100;

    @TempDir private Path directory;

    @BeforeEach
    void writeData() throws IOException {
        var random = new Random(7);
        float[][] rows = vectors(random, ROWS);
        float[][] queries = vectors(random, QUERIES);
        Files.write(directory.resolve("base.f16"), toFloat16(rows));
        Files.write(directory.resolve("queries.f16"), toFloat16(queries));
        lines("base.meta.jsonl.gz", ROWS);
        lines("queries.meta.jsonl.gz", QUERIES);
        var truth =
                ByteBuffer.allocate(QUERIES * GROUND_TRUTH_K * Integer.BYTES)
                        .order(ByteOrder.LITTLE_ENDIAN);
        for (float[] query : queries) {
            IntStream.range(0, ROWS)
                    .boxed()
                    .sorted(Comparator.comparingDouble(row -> -product(query, rows[row])))
                    .limit(GROUND_TRUTH_K)
                    .forEach(truth::putInt);
        }
        Files.write(directory.resolve("queries.gt100.i32"), truth.array());
    }

    @Test
    void measuresEverythingAndLeavesNothingBehind() throws IOException {
        Path scratch = directory.resolve("scratch");
        List<String> output =
                run(
                        0,
                        "engine",
                        "--data",
                        directory.toString(),
                        "--scratch",
                        scratch.toString(),
                        "--rounds",
                        "1");

        assertThat(output)
                .anyMatch(line -> line.endsWith("rows per second, until the last acknowledgement"));
        JsonNode json = JsonMapper.shared().readTree(output.getLast());
        assertThat(json.get("rows").asInt()).isEqualTo(ROWS);
        assertThat(json.get("dimension").asInt()).isEqualTo(DIMENSION);
        assertThat(json.get("element_bytes").asInt()).isEqualTo(Float.BYTES);
        assertThat(json.get("flat_recall_at_10").asDouble()).isEqualTo(1.0);
        for (BenchFigure metric : BenchFigure.values()) {
            boolean measured =
                    metric != BenchFigure.WARM_UP_S && metric != BenchFigure.WARM_UP_CPU_S;
            assertThat(json.get(metric.key()).isNumber()).as(metric.key()).isEqualTo(measured);
        }
        for (BenchFigure positive :
                List.of(
                        BenchFigure.INGEST_ROWS_PER_CPU_S,
                        BenchFigure.CPU_US_PER_ROW_LOG,
                        BenchFigure.CPU_US_PER_ROW_APPLY,
                        BenchFigure.FLAT_QPS,
                        BenchFigure.LUCENE_FLAT_QPS,
                        BenchFigure.HNSW_QPS,
                        BenchFigure.HNSW_RECALL_AT_10,
                        BenchFigure.MEMORY_READ_GB_S,
                        BenchFigure.UPSERT_ROWS_PER_S,
                        BenchFigure.DELETE_ROWS_PER_S,
                        BenchFigure.DISK_BYTES_PER_ROW)) {
            assertThat(json.get(positive.key()).asDouble()).as(positive.key()).isPositive();
        }
        try (Stream<Path> left = Files.list(scratch)) {
            assertThat(left).isEmpty();
        }
    }

    @Test
    void supportsJsonOnlyOutputAndFloat16() throws IOException {
        List<String> output =
                run(
                        0,
                        "engine",
                        "--data",
                        directory.toString(),
                        "--scratch",
                        directory.resolve("scratch").toString(),
                        "--rounds",
                        "1",
                        "--float16",
                        "--json");

        assertThat(output)
                .singleElement()
                .satisfies(line -> {
                    JsonNode json = JsonMapper.shared().readTree(line);
                    assertThat(json.get("benchmark").asString()).isEqualTo("engine");
                    assertThat(json.get("element_bytes").asInt()).isEqualTo(Short.BYTES);
                    assertThat(json.get("flat_recall_at_10").asDouble()).isEqualTo(1.0);
                });
    }

    @Test
    void missingDataIsOneLineAndExitCode1() throws IOException {
        Files.delete(directory.resolve("base.f16"));

        assertThat(run(1, "engine", "--data", directory.toString())).isEmpty();
    }

    @Test
    void zeroRoundsOrNoSubcommandIsAUsageError() throws IOException {
        assertThat(run(2, "engine", "--rounds", "0")).isEmpty();
        assertThat(run(2)).isEmpty();
    }

    private static List<String> run(int expected, String... arguments) throws IOException {
        // In its own process the benchmark logs to standard error. Here, an earlier test may have
        // configured logging to standard output.
        ((LoggerContext) LoggerFactory.getILoggerFactory()).reset();
        PrintStream before = System.out;
        try (var bytes = new ByteArrayOutputStream();
                var out = new PrintStream(bytes, true, StandardCharsets.UTF_8)) {
            System.setOut(out);
            assertThat(BenchMain.run(arguments)).isEqualTo(expected);
            return bytes.toString(StandardCharsets.UTF_8).lines().toList();
        } finally {
            System.setOut(before);
        }
    }

    private static float[][] vectors(Random random, int count) {
        var vectors = new float[count][DIMENSION];
        for (float[] vector : vectors) {
            for (int i = 0; i < DIMENSION; i++) {
                vector[i] =
                        Float.float16ToFloat(Float.floatToFloat16((float) random.nextGaussian()));
            }
        }
        return vectors;
    }

    private static double product(float[] a, float[] b) {
        double sum = 0;
        for (int i = 0; i < a.length; i++) sum += (double) a[i] * b[i];
        return sum;
    }

    private static byte[] toFloat16(float[][] vectors) {
        var bytes =
                ByteBuffer.allocate(vectors.length * DIMENSION * Short.BYTES)
                        .order(ByteOrder.LITTLE_ENDIAN);
        for (float[] vector : vectors) {
            for (float element : vector) bytes.putShort(Float.floatToFloat16(element));
        }
        return bytes.array();
    }

    private void lines(String file, int count) throws IOException {
        try (var out = new GZIPOutputStream(Files.newOutputStream(directory.resolve(file)))) {
            for (int i = 0; i < count; i++) {
                out.write(
                        ("{\"id\": " + i + ", \"name\": \"row-" + i + "\"}\n")
                                .getBytes(StandardCharsets.UTF_8));
            }
        }
    }
}
