package io.lynse.engine.score;

import io.lynse.engine.inverted.postings.WorkTimer;
import io.lynse.engine.vector.kernels.ScanKernel;
import io.lynse.engine.vector.kernels.ScanKernels;
import io.lynse.model.index.Metric;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Vectors;
import io.lynse.model.score.Similarity;
import io.lynse.model.score.VectorScorer;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;

/**
 * Computes MaxSim: the sum, over the vectors of a query, of the highest similarity to a stored
 * vector. Not thread-safe.
 *
 * <p>The {@link ScanKernel} estimates all pairs in float32, in tiles that stay in the CPU cache.
 * The estimates only select the closest vector. That pair is then scored by {@link Similarity}, so
 * the CPU can affect a result only if two vectors are equally close within float32 rounding. L1 has
 * no kernel, so all its pairs are scored directly.
 */
final class MaxSim {

    private static final int TILE_QUERIES = 32;
    private static final int TILE_ROWS = 64;

    /** Below this sum of squares, float32 may have lost a part of the norm to underflow. */
    private static final float SQUARES_MIN = 1e-30f;

    /** The number of products that a kernel computes in one step of the {@link WorkTimer}. */
    private static final int PRODUCTS_PER_STEP = 16;

    private static final long ARRAY_BYTES = 32;
    private static final long ALIGNMENT = 64;

    /**
     * A prepared query.
     *
     * @param tiles the vectors for the kernel, which have unit length for the cosine
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Query(float[][] vectors, float[][][] tiles) {}

    private final Metric metric;
    private final ScanKernel kernel;
    private final WorkTimer timer;

    /** Kernels get only native memory. A second kind of segment would slow down every scan. */
    private final MemorySegment data;

    private final float[] row;
    private final float[][] origin;
    private final float[][] estimates = new float[TILE_QUERIES][TILE_ROWS];
    private final float[][] squares = new float[1][TILE_ROWS];

    /** For each stored vector of a tile, converts the result of the kernel to a similarity. */
    private final float[] factors = new float[TILE_ROWS];

    private final float[] best = new float[Math.max(TILE_QUERIES, TILE_ROWS)];
    private final int[] closest = new int[best.length];

    MaxSim(
            Metric metric,
            int dimension,
            ElementType elements,
            ScanKernels kernels,
            WorkTimer timer,
            Arena arena) {
        this.metric = metric;
        this.kernel = kernels.newKernel(elements);
        this.timer = timer;
        this.data = arena.allocate((long) TILE_ROWS * dimension * elements.bytes(), ALIGNMENT);
        this.row = new float[dimension];
        this.origin = new float[1][dimension];
    }

    /** Returns the size of an instance, including its native memory. */
    static long scratchBytes(int dimension) {
        return (long) Float.BYTES * (TILE_ROWS + 4) * (TILE_QUERIES + dimension);
    }

    /** Returns the heap size of a prepared query. */
    static long queryBytes(Vectors query) {
        return 2L * query.count() * (ARRAY_BYTES + (long) query.dimension() * Float.BYTES);
    }

    Query prepare(Vectors query) {
        var vectors = new float[query.count()][];
        var tiles = new float[Math.ceilDiv(vectors.length, TILE_QUERIES)][][];
        for (int tile = 0; tile < tiles.length; tile++) {
            int first = tile * TILE_QUERIES;
            tiles[tile] = new float[Math.min(TILE_QUERIES, vectors.length - first)][];
            for (int i = 0; i < tiles[tile].length; i++) {
                float[] vector = query.row(first + i);
                vectors[first + i] = vector;
                tiles[tile][i] = metric == Metric.COSINE ? normalized(vector) : vector;
            }
            timer.spend(TILE_QUERIES * row.length);
        }
        return new Query(vectors, tiles);
    }

    /** Sums the similarity of each query vector to its closest stored vector. */
    float score(Query query, Vectors stored) {
        double sum = 0;
        for (int tile = 0; tile < query.tiles().length; tile++) {
            int queries = query.tiles()[tile].length;
            Arrays.fill(best, Float.NEGATIVE_INFINITY);
            for (int from = 0; from < stored.count(); from += TILE_ROWS) {
                int rows = estimate(query, tile, stored, from);
                for (int q = 0; q < queries; q++) {
                    for (int r = 0; r < rows; r++) keepIfCloser(q, from + r, estimates[q][r]);
                }
            }
            for (int q = 0; q < queries; q++)
                sum += exact(query, tile * TILE_QUERIES + q, stored, closest[q]);
        }
        return VectorScorer.finite(sum);
    }

    /** Sums the similarity of each stored vector to its closest query vector. */
    float reverse(Query query, Vectors stored) {
        double sum = 0;
        for (int from = 0; from < stored.count(); from += TILE_ROWS) {
            int rows = 0;
            Arrays.fill(best, Float.NEGATIVE_INFINITY);
            for (int tile = 0; tile < query.tiles().length; tile++) {
                rows = estimate(query, tile, stored, from);
                for (int q = 0; q < query.tiles()[tile].length; q++) {
                    for (int r = 0; r < rows; r++)
                        keepIfCloser(r, tile * TILE_QUERIES + q, estimates[q][r]);
                }
            }
            for (int r = 0; r < rows; r++) sum += exact(query, closest[r], stored, from + r);
        }
        return VectorScorer.finite(sum);
    }

    private void keepIfCloser(int vector, int other, float similarity) {
        if (similarity > best[vector]) {
            best[vector] = similarity;
            closest[vector] = other;
        }
    }

    /**
     * Fills {@link #estimates} with the finite similarities of one tile, and returns the number of
     * its stored vectors.
     */
    private int estimate(Query query, int tile, Vectors stored, int from) {
        float[][] queries = query.tiles()[tile];
        int rows = Math.min(TILE_ROWS, stored.count() - from);
        timer.spend(queries.length * rows * (1 + row.length / PRODUCTS_PER_STEP));
        if (metric == Metric.L1) {
            for (int r = 0; r < rows; r++) {
                stored.copyRow(from + r, row);
                for (int q = 0; q < queries.length; q++)
                    estimates[q][r] = Similarity.between(metric, queries[q], row);
            }
            return rows;
        }
        long rowBytes = stored.rowBytes();
        MemorySegment.copy(
                MemorySegment.ofBuffer(stored.data()), from * rowBytes, data, 0, rows * rowBytes);
        if (metric == Metric.L2) {
            kernel.squaredDistances(data, 0, rows, queries, estimates);
            Arrays.fill(factors, -1);
        } else {
            kernel.innerProducts(data, 0, rows, queries, estimates);
            Arrays.fill(factors, 1);
        }
        if (metric == Metric.COSINE) {
            kernel.squaredDistances(data, 0, rows, origin, squares);
            for (int r = 0; r < rows; r++)
                factors[r] = inverseNorm(squares[0][r], stored, from + r);
        }
        for (int q = 0; q < queries.length; q++) {
            float[] out = estimates[q];
            for (int r = 0; r < rows; r++) {
                out[r] *= factors[r];
                if (!Float.isFinite(out[r]))
                    out[r] = exact(query, tile * TILE_QUERIES + q, stored, from + r);
            }
        }
        return rows;
    }

    /** Returns NaN if float32 cannot represent the squared norm, which forces exact scores. */
    private float inverseNorm(float squaredNorm, Vectors stored, int index) {
        if (squaredNorm >= SQUARES_MIN && Float.isFinite(squaredNorm))
            return (float) (1 / Math.sqrt(squaredNorm));
        stored.copyRow(index, row);
        return norm(row) == 0 ? 0 : Float.NaN;
    }

    private float exact(Query query, int queryIndex, Vectors stored, int storedIndex) {
        timer.spend(row.length);
        stored.copyRow(storedIndex, row);
        return Similarity.between(metric, query.vectors()[queryIndex], row);
    }

    private static float[] normalized(float[] vector) {
        double norm = norm(vector);
        if (norm == 0) return vector;
        var unit = new float[vector.length];
        for (int i = 0; i < unit.length; i++) unit[i] = (float) (vector[i] / norm);
        return unit;
    }

    private static double norm(float[] vector) {
        double squares = 0;
        for (float component : vector) squares += (double) component * component;
        return Math.sqrt(squares);
    }
}
