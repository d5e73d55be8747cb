package io.lynse.engine.vector.kernels;

import io.lynse.model.index.Metric;
import io.lynse.model.row.ElementType;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Gets all kernels JIT-compiled before the first search. Until then, Vector API code is boxed and
 * runs 20 to 100 times slower. The warm-up repeats every kind of scan on random rows until the
 * rounds stop getting faster or the time budget is spent. It runs once at startup, on any thread,
 * while the compiler works in the background.
 */
public final class KernelWarmUp {

    /** Just above the limit for direct scoring, with a partial last group. */
    private static final int ROWS = 550;

    /**
     * The short dimension keeps the uncompiled rounds cheap. The long one is added later, and makes
     * C2 discard its assumptions and recompile.
     */
    private static final int SHORT_DIMENSION = 64;

    private static final int LONG_DIMENSION = 388;

    /**
     * The number of rounds that are compared with the preceding ones. A window must be long enough
     * to contain a C2 compilation.
     */
    private static final int WINDOW = 40;

    private static final double IMPROVEMENT_RATIO = 0.8;

    private KernelWarmUp() {}

    /**
     * The result of a warm-up.
     *
     * @param rounds the number of rounds, at least 1
     * @param settled whether the rounds stopped getting faster, which indicates that the kernels
     *     are compiled
     */
    public record Outcome(int rounds, Duration spent, boolean settled) {}

    /**
     * Runs the warm-up.
     *
     * @param budget the time after which no new round starts. Compilation needs 2 to 3 CPU seconds,
     *     and can take several times longer on a busy machine.
     * @param cancelled polled after each round for cancellation
     */
    public static Outcome run(Duration budget, BooleanSupplier cancelled) {
        long startNanos = System.nanoTime();
        try (var arena = Arena.ofConfined()) {
            var narrow = new Sample(arena, SHORT_DIMENSION);
            var wide = new Sample(arena, LONG_DIMENSION);
            long fastestBefore = Long.MAX_VALUE;
            long fastest = Long.MAX_VALUE;
            for (int rounds = 1; ; rounds++) {
                long roundStartNanos = System.nanoTime();
                narrow.scan();
                if (rounds > WINDOW) wide.scan();
                long now = System.nanoTime();
                fastest = Math.min(fastest, now - roundStartNanos);
                boolean settled = false;
                if (rounds % WINDOW == 0) {
                    settled = rounds > 2 * WINDOW && fastest > IMPROVEMENT_RATIO * fastestBefore;
                    fastestBefore = fastest;
                    fastest = Long.MAX_VALUE;
                }
                if (settled || now - startNanos >= budget.toNanos() || cancelled.getAsBoolean()) {
                    return new Outcome(rounds, Duration.ofNanos(now - startNanos), settled);
                }
            }
        }
    }

    private static final class Sample {
        private final FlatScanner scanner = FlatScanner.singleThreaded();
        private final MemorySegment memory;
        private final int dimension;
        private final List<float[]> queries;

        Sample(Arena arena, int dimension) {
            var random = new Random(dimension);
            this.dimension = dimension;
            memory = arena.allocate((long) ROWS * dimension * Float.BYTES, Float.BYTES);
            for (int i = 0; i < ROWS; i++) {
                MemorySegment.copy(
                        vector(random),
                        0,
                        memory,
                        QuantizedVectors.FLOAT,
                        (long) i * dimension * Float.BYTES,
                        dimension);
            }
            // One tile of each size.
            queries = Stream.generate(() -> vector(random)).limit(2 * DotKernels.TILE - 1).toList();
        }

        void scan() {
            try (var vectors = new SegmentVectors(memory, ElementType.FLOAT32, ROWS, dimension)) {
                for (Metric metric : List.of(Metric.IP, Metric.L2, Metric.COSINE)) {
                    scanner.searchAll(vectors, queries, new ScanOptions(metric, 10));
                }
            }
        }

        private float[] vector(Random random) {
            var vector = new float[dimension];
            for (int i = 0; i < dimension; i++) vector[i] = (float) random.nextGaussian();
            return vector;
        }
    }
}
