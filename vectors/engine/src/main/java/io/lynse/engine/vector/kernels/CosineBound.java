package io.lynse.engine.vector.kernels;

import io.lynse.model.score.Similarity;

import jdk.incubator.vector.DoubleVector;
import jdk.incubator.vector.VectorOperators;

/** Score bounds for cosine. The distance key is 1 minus the cosine similarity. */
final class CosineBound extends ScoreBound {

    private final double queryNorm;

    /** The inner product that a row of norm 1 must reach. */
    private double threshold = Double.NEGATIVE_INFINITY;

    CosineBound(QuantizedVectors quantized, QueryCodes query, float[] vector) {
        super(quantized, query);
        queryNorm = Math.sqrt(Similarity.innerProduct(vector, vector));
    }

    @Override
    void updateThreshold(double maxKey) {
        // Keep the threshold finite, so that a zero-norm row does not produce NaN. No cosine is
        // below -2.
        threshold = Math.max(-2, 1 - maxKey) * queryNorm;
    }

    @Override
    long candidateMask(int[] dots, int from, long statistics) {
        long reachable = 0;
        for (int i = 0; i < Lanes.GROUP_ROWS; i += Lanes.DOUBLES.length()) {
            long offset = statistics + (long) i * Float.BYTES;
            DoubleVector estimate =
                    ints(dots, from + i)
                            .mul(floats(offset + QuantizedVectors.SCALE))
                            .mul(query.scale())
                            .add(query.shift());
            DoubleVector error =
                    floats(offset + QuantizedVectors.ERROR)
                            .mul(query.length())
                            .add(floats(offset + QuantizedVectors.LENGTH).mul(query.error()));
            DoubleVector norm =
                    DoubleVector.fromMemorySegment(
                            Lanes.DOUBLES,
                            memory,
                            statistics + QuantizedVectors.NORM + (long) i * Double.BYTES,
                            Lanes.ORDER);
            reachable |=
                    estimate.add(error).compare(VectorOperators.GE, norm.mul(threshold)).toLong()
                            << i;
        }
        return reachable;
    }

    @Override
    void computeBounds(int dot, long statistics, int row) {
        double norms =
                memory.get(
                                QuantizedVectors.DOUBLE,
                                statistics + QuantizedVectors.NORM + (long) row * Double.BYTES)
                        * queryNorm;
        if (norms == 0) {
            low = 1;
            high = 1;
            return;
        }
        double estimate =
                query.shift()
                        + query.scale() * statistic(statistics, QuantizedVectors.SCALE, row) * dot;
        double error =
                statistic(statistics, QuantizedVectors.ERROR, row) * query.length()
                        + statistic(statistics, QuantizedVectors.LENGTH, row) * query.error();
        low = 1 - (estimate + error) / norms;
        high = 1 - (estimate - error) / norms;
    }
}
