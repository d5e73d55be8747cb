package io.lynse.engine.vector.kernels;

import jdk.incubator.vector.DoubleVector;
import jdk.incubator.vector.VectorOperators;

/** Score bounds for inner product. The distance key is the negated inner product. */
final class InnerProductBound extends ScoreBound {

    /** The value that the row-dependent part of the inner product must reach. */
    private double threshold = Double.NEGATIVE_INFINITY;

    InnerProductBound(QuantizedVectors quantized, QueryCodes query) {
        super(quantized, query);
    }

    @Override
    void updateThreshold(double maxKey) {
        threshold = -maxKey - query.shift();
    }

    @Override
    long candidateMask(int[] dots, int from, long statistics) {
        long reachable = 0;
        for (int i = 0; i < Lanes.GROUP_ROWS; i += Lanes.DOUBLES.length()) {
            long offset = statistics + (long) i * Float.BYTES;
            DoubleVector estimate =
                    ints(dots, from + i)
                            .mul(floats(offset + QuantizedVectors.SCALE))
                            .mul(query.scale());
            DoubleVector error =
                    floats(offset + QuantizedVectors.ERROR)
                            .mul(query.length())
                            .add(floats(offset + QuantizedVectors.LENGTH).mul(query.error()));
            reachable |= estimate.add(error).compare(VectorOperators.GE, threshold).toLong() << i;
        }
        return reachable;
    }

    @Override
    void computeBounds(int dot, long statistics, int row) {
        double estimate =
                query.shift()
                        + query.scale() * statistic(statistics, QuantizedVectors.SCALE, row) * dot;
        double error =
                statistic(statistics, QuantizedVectors.ERROR, row) * query.length()
                        + statistic(statistics, QuantizedVectors.LENGTH, row) * query.error();
        low = -(estimate + error);
        high = -(estimate - error);
    }
}
