package io.lynse.engine.vector.kernels;

import jdk.incubator.vector.DoubleVector;
import jdk.incubator.vector.FloatVector;

import org.apache.lucene.util.Constants;

/**
 * Computes {@code a * b + c}, with a fused multiply-add (FMA) only if the CPU has a fast one.
 * Without the instruction the JDK emulates FMA lane by lane, which makes a scan about 50 times
 * slower. Kernels must not call {@code fma} directly.
 *
 * <p>The two forms round differently. {@link ScanKernel#errorBound} and {@link
 * QuantizedVectors#slack} allow for a rounded product and a rounded sum, so they hold for both, and
 * search results are the same on every CPU.
 */
public final class MultiplyAdd {

    private static final boolean FUSED = Constants.HAS_FAST_VECTOR_FMA;

    private MultiplyAdd() {}

    public static FloatVector of(FloatVector a, FloatVector b, FloatVector c) {
        return FUSED ? a.fma(b, c) : a.mul(b).add(c);
    }

    static DoubleVector of(DoubleVector a, DoubleVector b, DoubleVector c) {
        return FUSED ? a.fma(b, c) : a.mul(b).add(c);
    }
}
