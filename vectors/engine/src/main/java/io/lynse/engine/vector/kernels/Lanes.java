package io.lynse.engine.vector.kernels;

import jdk.incubator.vector.VectorShape;
import jdk.incubator.vector.VectorSpecies;

import java.nio.ByteOrder;

/**
 * The SIMD vector shapes of this CPU. Each lane of a kernel is a row, so one vector of shorts holds
 * one product for each row of a group.
 */
final class Lanes {

    static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;

    /** 512 bits with AVX-512, 256 with AVX2, and 128 with NEON. */
    private static final VectorShape FULL =
            VectorShape.forBitSize(Math.min(512, VectorShape.preferredShape().vectorBitSize()));

    private static final VectorShape HALF = VectorShape.forBitSize(FULL.vectorBitSize() / 2);

    static final VectorSpecies<Short> SHORTS = VectorSpecies.of(short.class, FULL);
    static final VectorSpecies<Integer> INTS = VectorSpecies.of(int.class, FULL);
    static final VectorSpecies<Float> FLOATS = VectorSpecies.of(float.class, FULL);
    static final VectorSpecies<Double> DOUBLES = VectorSpecies.of(double.class, FULL);

    /** Has the same number of lanes as {@link #SHORTS}. */
    static final VectorSpecies<Byte> HALF_BYTES = VectorSpecies.of(byte.class, HALF);

    /** Has the same number of lanes as {@link #DOUBLES}. */
    static final VectorSpecies<Integer> HALF_INTS = VectorSpecies.of(int.class, HALF);

    static final VectorSpecies<Float> HALF_FLOATS = VectorSpecies.of(float.class, HALF);

    /** The number of rows in a group: 32, 16 or 8. */
    static final int GROUP_ROWS = SHORTS.length();

    private Lanes() {}
}
