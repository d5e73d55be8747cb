package io.lynse.engine.vector.kernels;

import io.lynse.model.index.Metric;
import io.lynse.model.score.Similarity;

/**
 * A query quantized for the first pass over one segment: {@code v = scale * codes + loss}. The
 * codes are as large as {@link DotKernels#BLOCK_SUM_MAX} allows. For L2, v is the query minus the
 * segment's mean. Otherwise, v is the query itself.
 *
 * @param codes the codes, padded like those of the rows
 * @param scale the value of one code step
 * @param squares the squared norm of {@code scale * codes}
 * @param error F in {@link ScoreBound}: the norm of the loss, rounded up and positive
 * @param length the norm of v, rounded up and positive
 * @param shift the inner product of the mean and the query
 */
record QueryCodes(
        short[] codes, double scale, double squares, double error, double length, double shift) {

    /** Rounding adds at most one half to each code of a block. */
    private static final int UNROUNDED_SUM_MAX = DotKernels.BLOCK_SUM_MAX - DotKernels.BLOCK / 2;

    static QueryCodes of(float[] query, QuantizedVectors quantized, Metric metric) {
        int dimension = query.length;
        float[] mean = quantized.mean();
        var precise = new double[dimension];
        double blockSum = 0;
        double largestSum = 0;
        for (int i = 0; i < dimension; i++) {
            precise[i] = metric == Metric.L2 ? (double) query[i] - mean[i] : query[i];
            blockSum = Math.abs(precise[i]) + (i % DotKernels.BLOCK == 0 ? 0 : blockSum);
            largestSum = Math.max(largestSum, blockSum);
        }
        double scale = largestSum / UNROUNDED_SUM_MAX;
        double inverse = largestSum == 0 ? 0 : UNROUNDED_SUM_MAX / largestSum;
        var codes = new short[QuantizedVectors.paddedDimension(dimension)];
        long codeSquares = 0;
        double lossSquares = 0;
        double lengthSquares = 0;
        for (int i = 0; i < dimension; i++) {
            int code = (int) Math.rint(precise[i] * inverse);
            double loss = precise[i] - scale * code;
            codes[i] = (short) code;
            codeSquares += (long) code * code;
            lossSquares += loss * loss;
            lengthSquares += precise[i] * precise[i];
        }
        double slack = QuantizedVectors.slack(dimension);
        double norms =
                Math.sqrt(Similarity.innerProduct(query, query))
                        + Math.sqrt(Similarity.innerProduct(mean, mean));
        // Keep these positive. They may be multiplied by infinity, and 0 times infinity is NaN.
        double error = Math.sqrt(lossSquares) * (1 + slack) + slack * norms + Double.MIN_NORMAL;
        double length = Math.sqrt(lengthSquares) * (1 + slack) + Double.MIN_NORMAL;
        return new QueryCodes(
                codes,
                scale,
                scale * scale * codeSquares,
                error,
                length,
                Similarity.innerProduct(mean, query));
    }
}
