package io.lynse.engine.vector.codes;

import io.lynse.model.index.Metric;

import java.io.IOException;
import java.util.Arrays;

/**
 * The centered and rotated space in which {@link DenseCodes} quantizes rows and queries. Immutable.
 */
final class CodeSpace {

    final Metric metric;

    /** The dimension, padded so that every code has whole bytes. */
    final int padded;

    final float[] mean;
    final float[] meanDirection;
    final RandomRotation rotation;

    CodeSpace(Metric metric, float[] mean) {
        this.metric = metric;
        this.mean = mean;
        padded = mean.length;
        rotation = new RandomRotation(padded);
        meanDirection = mean.clone();
        VectorMath.normalize(meanDirection);
    }

    static CodeSpace ofSample(Metric metric, SourceVectors source, int[] sample)
            throws IOException {
        int padded = padded(source.dimension());
        var mean = new float[padded];
        for (int row : sample) {
            float[] vector = Arrays.copyOf(source.vector(row), padded);
            if (metric == Metric.COSINE) VectorMath.normalize(vector);
            for (int i = 0; i < padded; i++) mean[i] += vector[i] / sample.length;
        }
        return new CodeSpace(metric, mean);
    }

    /** Copies a vector with padding, and normalizes it for cosine. */
    void load(float[] vector, float[] target) {
        System.arraycopy(vector, 0, target, 0, vector.length);
        Arrays.fill(target, vector.length, padded, 0);
        if (metric == Metric.COSINE) VectorMath.normalize(target);
    }

    void subtractMean(float[] vector) {
        for (int i = 0; i < padded; i++) vector[i] -= mean[i];
    }

    /** Rotates a vector, scales its components to a variance of 1, and returns its length. */
    double standardize(float[] vector) {
        double length = VectorMath.normalize(vector);
        float scale = (float) Math.sqrt(padded);
        for (int i = 0; i < padded; i++) vector[i] *= scale;
        rotation.apply(vector);
        return length;
    }

    static int padded(int dimension) {
        return Math.ceilDiv(dimension, Byte.SIZE) * Byte.SIZE;
    }
}
