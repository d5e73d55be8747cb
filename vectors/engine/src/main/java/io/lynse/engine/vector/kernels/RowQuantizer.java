package io.lynse.engine.vector.kernels;

import io.lynse.model.score.Similarity;

import jdk.incubator.vector.DoubleVector;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.VectorOperators;

import java.util.Arrays;

/**
 * Quantizes one row at a time. The codes are computed in float arithmetic and may be imprecise.
 * That is safe, because the actual error is measured against the row in double precision.
 */
final class RowQuantizer {

    /**
     * Adding and then subtracting this constant rounds a float below 2^22 to the nearest integer.
     */
    private static final float ROUND = 0x1.8p23f;

    private final int dimension;
    private final double slack;
    private final float[] mean;
    private final double[] preciseMean;
    private final double meanNorm;
    private final float[] row;
    private final int[] codes;

    private float scale;
    private float error;
    private float length;
    private int squares;
    private double norm;

    RowQuantizer(float[] mean) {
        dimension = mean.length;
        slack = QuantizedVectors.slack(dimension);
        int lanes = Lanes.FLOATS.length();
        int padded = (dimension + lanes - 1) / lanes * lanes;
        this.mean = Arrays.copyOf(mean, padded);
        preciseMean = new double[padded];
        for (int i = 0; i < dimension; i++) preciseMean[i] = mean[i];
        meanNorm = Math.sqrt(Similarity.innerProduct(mean, mean));
        row = new float[padded];
        codes = new int[padded];
    }

    /** Returns the input buffer for the row. It is zero-padded beyond the dimension. */
    float[] row() {
        return row;
    }

    void quantize() {
        float maxMagnitude = Math.min(maxMagnitude(), Float.MAX_VALUE);
        float step = maxMagnitude / QuantizedVectors.CODE_MAX;
        // A subnormal step is too imprecise, so the whole row then counts as quantization error.
        boolean usable = step >= Float.MIN_NORMAL;
        scale = usable ? step : 0;
        squares = encode(usable ? QuantizedVectors.CODE_MAX / maxMagnitude : 0);
        length = roundUp(scale * Math.sqrt(squares) * (1 + slack));
        measureError();
    }

    /** Writes the codes to every {@link Lanes#GROUP_ROWS}-th byte. */
    void scatter(byte[] target, int lane) {
        for (int i = 0, offset = lane; i < dimension; i++, offset += Lanes.GROUP_ROWS) {
            target[offset] = (byte) codes[i];
        }
    }

    float scale() {
        return scale;
    }

    float error() {
        return error;
    }

    float length() {
        return length;
    }

    int squares() {
        return squares;
    }

    double norm() {
        return norm;
    }

    private float maxMagnitude() {
        FloatVector maxMagnitude = FloatVector.zero(Lanes.FLOATS);
        for (int i = 0; i < row.length; i += Lanes.FLOATS.length()) {
            maxMagnitude = maxMagnitude.max(subtractMean(i).abs());
        }
        return maxMagnitude.reduceLanes(VectorOperators.MAX);
    }

    private int encode(float inverse) {
        IntVector sum = IntVector.zero(Lanes.INTS);
        for (int i = 0; i < row.length; i += Lanes.FLOATS.length()) {
            FloatVector rounded =
                    subtractMean(i)
                            .mul(inverse)
                            .max(-QuantizedVectors.CODE_MAX)
                            .min(QuantizedVectors.CODE_MAX)
                            .add(ROUND)
                            .sub(ROUND);
            IntVector code = (IntVector) rounded.convert(VectorOperators.F2I, 0);
            code.intoArray(codes, i);
            sum = sum.add(code.mul(code));
        }
        return sum.reduceLanes(VectorOperators.ADD);
    }

    /** Subtracts the mean. The result can be infinite if both values are huge, but is never NaN. */
    private FloatVector subtractMean(int offset) {
        return FloatVector.fromArray(Lanes.FLOATS, row, offset)
                .sub(FloatVector.fromArray(Lanes.FLOATS, mean, offset));
    }

    private void measureError() {
        DoubleVector loss = DoubleVector.zero(Lanes.DOUBLES);
        DoubleVector normSquares = loss;
        DoubleVector step = DoubleVector.broadcast(Lanes.DOUBLES, -scale);
        for (int i = 0; i < row.length; i += Lanes.DOUBLES.length()) {
            var x =
                    (DoubleVector)
                            FloatVector.fromArray(Lanes.HALF_FLOATS, row, i)
                                    .convertShape(VectorOperators.F2D, Lanes.DOUBLES, 0);
            var code =
                    (DoubleVector)
                            IntVector.fromArray(Lanes.HALF_INTS, codes, i)
                                    .convertShape(VectorOperators.I2D, Lanes.DOUBLES, 0);
            DoubleVector centered = x.sub(DoubleVector.fromArray(Lanes.DOUBLES, preciseMean, i));
            DoubleVector residual = MultiplyAdd.of(code, step, centered);
            loss = MultiplyAdd.of(residual, residual, loss);
            normSquares = MultiplyAdd.of(x, x, normSquares);
        }
        norm = Math.sqrt(normSquares.reduceLanes(VectorOperators.ADD));
        double lossNorm = Math.sqrt(loss.reduceLanes(VectorOperators.ADD));
        error = roundUp(lossNorm * (1 + slack) + slack * (norm + meanNorm + length));
    }

    private static float roundUp(double value) {
        float nearest = (float) value;
        return nearest < value ? Math.nextUp(nearest) : nearest;
    }
}
