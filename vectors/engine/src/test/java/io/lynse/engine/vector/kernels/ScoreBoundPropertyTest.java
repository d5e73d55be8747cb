package io.lynse.engine.vector.kernels;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.index.Metric;
import io.lynse.model.row.ElementType;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.Random;

/**
 * Checks the proof in {@link ScoreBound} for each row: the exact score lies within its bounds, and
 * the vectorized test never excludes a row at its own score.
 */
class ScoreBoundPropertyTest {

    private static final long SEED = Long.getLong("lynse.seed", 20251125L);
    private static final Metric[] METRICS = {Metric.IP, Metric.L2, Metric.COSINE};

    @ParameterizedTest(name = "{0}")
    @EnumSource(Shape.class)
    void everyExactScoreLiesWithinItsBounds(Shape shape) {
        for (int dimension : new int[] {1, 2, 3, 6, 17, 64, 384, 1030}) {
            var random = new Random(SEED + dimension);
            float[][] rows = shape.rows(random, 70, dimension);
            try (var segment = Segments.of(ElementType.FLOAT32, rows, dimension, 0)) {
                for (int i = 0; i < 12; i++) {
                    int target = random.nextInt(rows.length);
                    float[] query =
                            switch (i % 4) {
                                // With the row's quantization error as the query, Cauchy-Schwarz
                                // holds with equality.
                                case 0 -> loss(segment.quantized(), rows[target], target);
                                case 1 ->
                                        plus(
                                                rows[target],
                                                loss(segment.quantized(), rows[target], target));
                                case 2 -> rows[target].clone();
                                default -> shape.row(random, dimension, i);
                            };
                    for (Metric metric : METRICS) {
                        check(shape, metric, segment.quantized(), rows, query);
                    }
                }
            }
        }
    }

    private static void check(
            Shape shape, Metric metric, QuantizedVectors quantized, float[][] rows, float[] query) {
        QueryCodes codes = QueryCodes.of(query, quantized, metric);
        ScoreBound bound = ScoreBound.of(metric, quantized, codes, query);
        var dots = new int[Lanes.GROUP_ROWS];
        for (int row = 0; row < rows.length; row++) {
            int group = row / Lanes.GROUP_ROWS;
            int lane = row % Lanes.GROUP_ROWS;
            DotKernels.dots(
                    quantized.memory(),
                    quantized.groupOffset(group),
                    DotKernels.tiles(codes.codes()).getFirst(),
                    dots);
            bound.computeBounds(dots[lane], quantized.statisticsOffset(group), lane);
            double exact = BruteForce.score(metric, query, rows[row]);
            double key = metric.higherIsBetter() ? -exact : exact;
            String description =
                    "%s %s %d-d row %d: %s in [%s, %s]"
                            .formatted(
                                    shape, metric, query.length, row, key, bound.low, bound.high);
            assertThat(bound.low <= key && key <= bound.high).as(description).isTrue();
            bound.setLimit(key);
            assertThat(bound.candidateMask(dots, 0, quantized.statisticsOffset(group)) >>> lane & 1)
                    .as("not excluded at its own score: " + description)
                    .isEqualTo(1);
        }
    }

    private static float[] loss(QuantizedVectors quantized, float[] row, int ordinal) {
        int group = ordinal / Lanes.GROUP_ROWS;
        int i = ordinal % Lanes.GROUP_ROWS;
        int half = Lanes.GROUP_ROWS / 2;
        int lane = i < half ? 2 * i : 2 * (i - half) + 1;
        float scale =
                quantized
                        .memory()
                        .get(
                                QuantizedVectors.FLOAT,
                                quantized.statisticsOffset(group)
                                        + QuantizedVectors.SCALE
                                        + 4L * i);
        var loss = new float[row.length];
        for (int j = 0; j < row.length; j++) {
            byte code =
                    quantized
                            .memory()
                            .get(
                                    java.lang.foreign.ValueLayout.JAVA_BYTE,
                                    quantized.groupOffset(group)
                                            + (long) j * Lanes.GROUP_ROWS
                                            + lane);
            double value = (double) row[j] - quantized.mean()[j] - (double) scale * code;
            loss[j] = (float) Math.clamp(value, -Float.MAX_VALUE, Float.MAX_VALUE);
        }
        return loss;
    }

    private static float[] plus(float[] a, float[] b) {
        var sum = new float[a.length];
        for (int i = 0; i < a.length; i++) {
            sum[i] = (float) Math.clamp((double) a[i] + b[i], -Float.MAX_VALUE, Float.MAX_VALUE);
        }
        return sum;
    }
}
