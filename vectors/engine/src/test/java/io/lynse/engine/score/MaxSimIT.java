package io.lynse.engine.score;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.lynse.engine.inverted.postings.WorkTimer;
import io.lynse.engine.vector.Distances;
import io.lynse.engine.vector.kernels.ScanKernels;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.index.Metric;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Vectors;
import io.lynse.model.score.Similarity;
import io.lynse.model.score.VectorScorer;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.Random;

class MaxSimIT {
    private static final int DIMENSION = 19;

    private final Random random = new Random(1);

    @ParameterizedTest
    @EnumSource(names = {"IP", "COSINE", "L2", "L1"})
    void bothKernelsMatchAllPairsAcrossTiles(Metric metric) {
        for (ScanKernels kernels : ScanKernels.values()) {
            for (ElementType type : ElementType.values()) {
                for (int[] counts : new int[][] {{1, 1}, {32, 64}, {33, 131}, {70, 3}}) {
                    compare(
                            metric,
                            kernels,
                            matrix(counts[0], ElementType.FLOAT32, 1),
                            matrix(counts[1], type, 1));
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"IP", "COSINE", "L2", "L1"})
    void vectorsBeyondTheRangeOfTheKernelsAreScoredExactly(Metric metric) {
        for (float scale : new float[] {0, 1e-30f, 1e30f}) {
            Vectors scaled = matrix(9, ElementType.FLOAT32, scale);
            compare(metric, ScanKernels.SIMD, matrix(3, ElementType.FLOAT32, 1), scaled);
            compare(metric, ScanKernels.SIMD, scaled, matrix(3, ElementType.FLOAT32, 1));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"IP", "COSINE", "L2", "L1"})
    void aSimilarityIsTheScoreOfASearch(Metric metric) {
        Vectors rows = matrix(100, ElementType.FLOAT32, 1);
        for (int i = 1; i < rows.count(); i++) {
            float score = (float) Distances.of(metric).between(rows.row(0), rows.row(i));
            assertThat(Similarity.between(metric, rows.row(0), rows.row(i)))
                    .isEqualTo(
                            metric == Metric.IP
                                    ? score
                                    : metric == Metric.COSINE ? 1 - score : -score);
        }
    }

    @Test
    void oneRowStopsAtTheDeadline() {
        Vectors rows = matrix(2, ElementType.FLOAT32, 1);
        try (Arena arena = Arena.ofConfined()) {
            MaxSim.Query query =
                    maxSim(Metric.IP, ScanKernels.STOCK, rows, Duration.ofMinutes(5), arena)
                            .prepare(rows);
            MaxSim expired = maxSim(Metric.IP, ScanKernels.STOCK, rows, Duration.ZERO, arena);

            assertThatThrownBy(() -> expired.score(query, rows))
                    .isInstanceOfSatisfying(
                            LynseException.class,
                            failed ->
                                    assertThat(failed.error())
                                            .isInstanceOf(LynseError.DeadlineExceeded.class));
        }
    }

    private static void compare(Metric metric, ScanKernels kernels, Vectors query, Vectors stored) {
        try (Arena arena = Arena.ofConfined()) {
            MaxSim maxSim = maxSim(metric, kernels, stored, Duration.ofMinutes(5), arena);
            MaxSim.Query prepared = maxSim.prepare(query);
            float forward = allPairs(metric, query, stored);
            float reverse = allPairs(metric, stored, query);

            assertThat(maxSim.score(prepared, stored))
                    .isCloseTo(forward, within(1e-6f * Math.abs(forward)));
            assertThat(maxSim.reverse(prepared, stored))
                    .isCloseTo(reverse, within(1e-6f * Math.abs(reverse)));
        }
    }

    private static MaxSim maxSim(
            Metric metric, ScanKernels kernels, Vectors stored, Duration timeout, Arena arena) {
        var timer = new WorkTimer(Deadline.after(timeout));
        return new MaxSim(metric, DIMENSION, stored.encoding(), kernels, timer, arena);
    }

    private static float allPairs(Metric metric, Vectors query, Vectors stored) {
        double sum = 0;
        for (int q = 0; q < query.count(); q++) {
            float best = Float.NEGATIVE_INFINITY;
            for (int r = 0; r < stored.count(); r++)
                best = Math.max(best, Similarity.between(metric, query.row(q), stored.row(r)));
            sum += best;
        }
        return VectorScorer.finite(sum);
    }

    private Vectors matrix(int count, ElementType type, float scale) {
        ByteBuffer data =
                ByteBuffer.allocate(count * DIMENSION * type.bytes())
                        .order(ByteOrder.LITTLE_ENDIAN);
        while (data.hasRemaining()) {
            float value = scale * random.nextFloat(-1, 1);
            if (type == ElementType.FLOAT16) {
                data.putShort(Float.floatToFloat16(value));
            } else {
                data.putFloat(value);
            }
        }
        return new Vectors(count, DIMENSION, type, data.flip());
    }
}
