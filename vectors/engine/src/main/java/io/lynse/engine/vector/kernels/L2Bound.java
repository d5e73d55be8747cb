package io.lynse.engine.vector.kernels;

import jdk.incubator.vector.DoubleVector;
import jdk.incubator.vector.VectorOperators;

/** Score bounds for L2. The distance key is the squared distance. */
final class L2Bound extends ScoreBound {

    /**
     * An upper bound for the rounding error from cancellation, relative to s^2 |c|^2 + t^2 |d|^2,
     * which bounds all terms.
     */
    private static final double CANCELLATION_ERROR = 0x1p-48;

    private final double slack;

    /**
     * The largest acceptable distance plus the query's quantization error, or NaN if no distance is
     * acceptable.
     */
    private double maxDistance = Double.POSITIVE_INFINITY;

    L2Bound(QuantizedVectors quantized, QueryCodes query) {
        super(quantized, query);
        slack = QuantizedVectors.slack(quantized.dimension());
    }

    @Override
    void updateThreshold(double maxKey) {
        maxDistance = Math.sqrt(maxKey) * (1 + slack) + query.error();
    }

    @Override
    long candidateMask(int[] dots, int from, long statistics) {
        long reachable = 0;
        double twice = -2 * query.scale();
        for (int i = 0; i < Lanes.GROUP_ROWS; i += Lanes.DOUBLES.length()) {
            long offset = statistics + (long) i * Float.BYTES;
            DoubleVector scale = floats(offset + QuantizedVectors.SCALE);
            DoubleVector squares =
                    scale.mul(scale)
                            .mul(ints(offset + QuantizedVectors.SQUARES))
                            .add(query.squares())
                            .mul(1 - CANCELLATION_ERROR);
            DoubleVector least = ints(dots, from + i).mul(scale).mul(twice).add(squares);
            DoubleVector radius = floats(offset + QuantizedVectors.ERROR).add(maxDistance);
            reachable |= least.compare(VectorOperators.LE, radius.mul(radius)).toLong() << i;
        }
        return reachable;
    }

    @Override
    void computeBounds(int dot, long statistics, int row) {
        double scale = statistic(statistics, QuantizedVectors.SCALE, row);
        double squares =
                scale
                                * scale
                                * memory.get(
                                        QuantizedVectors.INT,
                                        statistics
                                                + QuantizedVectors.SQUARES
                                                + (long) row * Integer.BYTES)
                        + query.squares();
        double estimate = squares - 2 * scale * query.scale() * dot;
        double error = statistic(statistics, QuantizedVectors.ERROR, row) + query.error();
        double least =
                Math.max(
                        0, Math.sqrt(Math.max(0, estimate - CANCELLATION_ERROR * squares)) - error);
        double most = Math.sqrt(Math.max(0, estimate + CANCELLATION_ERROR * squares)) + error;
        low = least * least * (1 - slack);
        high = most * most * (1 + slack);
    }
}
