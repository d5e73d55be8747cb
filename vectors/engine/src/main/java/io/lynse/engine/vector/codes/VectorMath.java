package io.lynse.engine.vector.codes;

/** Arithmetic on single vectors. Sums use float64, so they cannot overflow. */
public final class VectorMath {

    /** Between these norms, float32 products of two vectors neither overflow nor underflow. */
    private static final double NORM_MIN = 1e-15;

    private static final double NORM_MAX = 1e15;

    private VectorMath() {}

    /** Returns the inner product over the components of {@code a}. */
    public static double dot(float[] a, float[] b) {
        double even = 0;
        double odd = 0;
        int i = 0;
        for (; i + 1 < a.length; i += 2) {
            even += (double) a[i] * b[i];
            odd += (double) a[i + 1] * b[i + 1];
        }
        return even + odd + (i < a.length ? (double) a[i] * b[i] : 0);
    }

    public static double norm(float[] vector) {
        return Math.sqrt(dot(vector, vector));
    }

    /** Scales the vector to length 1, unless it is zero, and returns its previous length. */
    public static double normalize(float[] vector) {
        double norm = norm(vector);
        if (norm == 0) return 0;
        double factor = 1 / norm;
        for (int i = 0; i < vector.length; i++) vector[i] = (float) (vector[i] * factor);
        return norm;
    }

    /** Returns whether float32 arithmetic is accurate for a vector of this length. */
    public static boolean isSafeNorm(double norm) {
        return norm == 0 || (norm >= NORM_MIN && norm <= NORM_MAX);
    }
}
