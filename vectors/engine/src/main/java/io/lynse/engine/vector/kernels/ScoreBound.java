package io.lynse.engine.vector.kernels;

import io.lynse.model.index.Metric;

import jdk.incubator.vector.DoubleVector;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.VectorOperators;

import java.lang.foreign.MemorySegment;

/**
 * Derives bounds on a row's distance key from the integer dot product of the row's and the query's
 * codes. The key lies between {@link #low} and {@link #high}. Each query and thread needs its own
 * instance.
 *
 * <p><b>Proof.</b> Let x be a row, m the mean, and y = x - m = s c + a with |a| = e. On the query
 * side, v = t d + b with |b| = f, where v = q for inner product and cosine, and v = q - m for L2.
 * The kernel computes D = &lt;c, d&gt; exactly. All norms are Euclidean.
 *
 * <ul>
 *   <li><b>Inner product.</b> &lt;x,q&gt; = &lt;m,q&gt; + &lt;y,q&gt; and &lt;y,q&gt; - s t D =
 *       &lt;a,q&gt; + &lt;s c,b&gt;. By Cauchy-Schwarz, |&lt;x,q&gt; - (&lt;m,q&gt; + s t D)| &lt;=
 *       e |q| + |s c| f.
 *   <li><b>Cosine.</b> Divide the same bound by |x| |q|. If that product is 0, the distance is 1 by
 *       definition.
 *   <li><b>L2.</b> |x - q| = |y - v| and (y - v) - (s c - t d) = a - b. By the triangle inequality,
 *       |x - q| differs from |s c - t d| by at most e + f, and |s c - t d|^2 = s^2 |c|^2 - 2 s t D
 *       + t^2 |d|^2. Unlike a bound derived from the inner product, this one is tight near the
 *       query for vectors of any length.
 * </ul>
 *
 * <b>Rounding.</b> The exact score is itself a double sum, with an error of up to n 2^-53 |x| |q|
 * (for L2, n 2^-53 times the score). The same applies to &lt;m,q&gt;, the norms, and the measured e
 * and f. The rows and the query therefore store E and F instead of e and f. With slack = (4n + 64)
 * 2^-52, E exceeds e by at least slack (e + |x| + |m| + |s c|), and F exceeds f by at least slack
 * (f + |q| + |m|). That is twice the total error of those sums and of all other operations here.
 * The L2 formula, whose terms can cancel, and its final squares have additional margins (see
 * L2Bound). E and F are rounded up, and no double can overflow. If E overflows its float, it
 * becomes infinite and the row is kept.
 *
 * <p><b>Ties.</b> Scores are compared as floats, and equal floats are ordered by the tie order. A
 * row is therefore excluded only if its lower bound exceeds the next float above the limit. Its own
 * float score is then strictly worse than the limit.
 *
 * <p><b>Cost.</b> Cauchy-Schwarz overestimates a typical error about 20 times, which is acceptable:
 * for the top 10 of 61,436 sentence embeddings with 384 components, 23 rows remain to be rescored.
 */
abstract sealed class ScoreBound permits InnerProductBound, CosineBound, L2Bound {

    final MemorySegment memory;
    final QueryCodes query;

    /** The bounds of the row most recently passed to {@link #computeBounds}. */
    double low;

    double high;

    ScoreBound(QuantizedVectors quantized, QueryCodes query) {
        this.memory = quantized.memory();
        this.query = query;
    }

    static ScoreBound of(
            Metric metric, QuantizedVectors quantized, QueryCodes query, float[] vector) {
        return switch (metric) {
            case IP -> new InnerProductBound(quantized, query);
            case L2 -> new L2Bound(quantized, query);
            case COSINE -> new CosineBound(quantized, query, vector);
            default -> throw new IllegalArgumentException("no kernel for metric " + metric);
        };
    }

    /**
     * Sets the pruning limit. Rows that cannot have this distance key or a lower one are excluded
     * from now on.
     */
    final void setLimit(double maxKey) {
        updateThreshold(Math.nextUp((float) maxKey));
    }

    /**
     * @param maxKey the limit, already rounded up, which is compared directly with lower bounds
     */
    abstract void updateThreshold(double maxKey);

    /**
     * Tests all rows of a group against the limit.
     *
     * @param dots the group's dot products, starting at {@code from}
     * @param statistics the byte offset of the group's statistics
     * @return a mask in which bit r is set if row r may be within the limit
     */
    abstract long candidateMask(int[] dots, int from, long statistics);

    /** Computes {@link #low} and {@link #high} for one row. */
    abstract void computeBounds(int dot, long statistics, int row);

    static DoubleVector ints(int[] values, int offset) {
        return (DoubleVector)
                IntVector.fromArray(Lanes.HALF_INTS, values, offset)
                        .convertShape(VectorOperators.I2D, Lanes.DOUBLES, 0);
    }

    final DoubleVector ints(long offset) {
        return (DoubleVector)
                IntVector.fromMemorySegment(Lanes.HALF_INTS, memory, offset, Lanes.ORDER)
                        .convertShape(VectorOperators.I2D, Lanes.DOUBLES, 0);
    }

    final DoubleVector floats(long offset) {
        return (DoubleVector)
                FloatVector.fromMemorySegment(Lanes.HALF_FLOATS, memory, offset, Lanes.ORDER)
                        .convertShape(VectorOperators.F2D, Lanes.DOUBLES, 0);
    }

    final float statistic(long statistics, int fieldOffset, int row) {
        return memory.get(
                QuantizedVectors.FLOAT, statistics + fieldOffset + (long) row * Float.BYTES);
    }
}
