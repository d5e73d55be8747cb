package io.lynse.engine.vector.codes;

import java.util.SplittableRandom;

/**
 * A fixed pseudo-random rotation that takes O(d log d) time. The components of any rotated vector
 * are close to independent Gaussians, so one quantizer fits all data.
 *
 * <p>Each round flips random signs, applies a Walsh-Hadamard transform to the first or the last 2^n
 * components, and then mixes the two halves. The last step connects the two ranges when the
 * dimension is not a power of two.
 *
 * <p>The files of graphs, code indexes and multivector indexes depend on the exact result.
 */
public final class RandomRotation {

    private static final int ROUNDS = 4;
    private static final long SEED = 0x707A7E;
    private static final float SQRT_HALF = (float) Math.sqrt(0.5);

    private final float[][] signs;

    /**
     * @param dimension a multiple of 4
     */
    public RandomRotation(int dimension) {
        var random = new SplittableRandom(SEED);
        signs = new float[ROUNDS][dimension];
        for (float[] round : signs) {
            for (int i = 0; i < dimension; i++) round[i] = random.nextBoolean() ? 1 : -1;
        }
    }

    /** Rotates the vector in place. */
    public void apply(float[] vector) {
        int width = Integer.highestOneBit(vector.length);
        for (int round = 0; round < ROUNDS; round++) {
            float[] flips = signs[round];
            for (int i = 0; i < vector.length; i++) vector[i] *= flips[i];
            hadamard(vector, round % 2 == 0 ? 0 : vector.length - width, width);
            if (width < vector.length) mixHalves(vector);
        }
    }

    private static void hadamard(float[] vector, int from, int width) {
        int end = from + width;
        float scale = (float) (1 / Math.sqrt(width));
        // The first two stages are fused, because their inner loops would be too short.
        for (int i = from; i < end; i += 4) {
            float a = vector[i] + vector[i + 1];
            float b = vector[i] - vector[i + 1];
            float c = vector[i + 2] + vector[i + 3];
            float d = vector[i + 2] - vector[i + 3];
            vector[i] = (a + c) * scale;
            vector[i + 1] = (b + d) * scale;
            vector[i + 2] = (a - c) * scale;
            vector[i + 3] = (b - d) * scale;
        }
        for (int step = 4; step < width; step *= 2) {
            for (int start = from; start < end; start += 2 * step) {
                for (int i = start; i < start + step; i++) {
                    float a = vector[i];
                    float b = vector[i + step];
                    vector[i] = a + b;
                    vector[i + step] = a - b;
                }
            }
        }
    }

    private static void mixHalves(float[] vector) {
        int half = vector.length / 2;
        for (int i = 0; i < half; i++) {
            float a = vector[i];
            float b = vector[i + half];
            vector[i] = (a + b) * SQRT_HALF;
            vector[i + half] = (a - b) * SQRT_HALF;
        }
    }
}
