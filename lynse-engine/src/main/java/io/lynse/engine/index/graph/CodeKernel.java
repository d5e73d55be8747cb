package io.lynse.engine.index.graph;

import static jdk.incubator.vector.VectorOperators.ADD;
import static jdk.incubator.vector.VectorOperators.I2F;
import static jdk.incubator.vector.VectorOperators.LSHL;

import io.lynse.engine.index.kernels.MultiplyAdd;

import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.VectorShape;
import jdk.incubator.vector.VectorSpecies;

import java.lang.foreign.MemorySegment;
import java.nio.ByteOrder;

/**
 * SIMD operations on the int8 codes of one row, at the CPU's vector width.
 *
 * <p>A row consists of blocks of n words, where n is the number of lanes. Word i of a block holds
 * its components i, n + i, 2n + i and 3n + i, from the highest byte to the lowest. A component is
 * decoded by shifting its byte to the top and converting the whole word to a float. The lower bytes
 * are not masked: they add a known fraction of a step, for which {@link GraphCodes} compensates
 * when it rounds. A component thus costs one shift, one conversion and one multiply-add. The Vector
 * API has no multiply-add for bytes, so integer arithmetic would cost as much, and it would also
 * have to quantize the query.
 *
 * <p>The loops call no methods of their own. If C2 did not inline such a call, it would box every
 * vector.
 */
final class CodeKernel {

    private static final VectorShape SHAPE =
            VectorShape.forBitSize(Math.min(512, VectorShape.preferredShape().vectorBitSize()));
    private static final VectorSpecies<Integer> INTS = VectorSpecies.of(int.class, SHAPE);
    private static final VectorSpecies<Float> FLOATS = VectorSpecies.of(float.class, SHAPE);
    private static final ByteOrder ORDER = ByteOrder.nativeOrder();

    /** The number of words in a row must be a multiple of this. */
    static final int LANES = INTS.length();

    private CodeKernel() {}

    /**
     * Returns the inner product of a decoded row and a query.
     *
     * @param query four components per word
     */
    static float dot(MemorySegment codes, long offset, float[] query) {
        FloatVector a = FloatVector.zero(FLOATS);
        FloatVector b = a;
        FloatVector c = a;
        FloatVector d = a;
        for (int i = 0; i < query.length; i += 4 * LANES) {
            IntVector word = IntVector.fromMemorySegment(INTS, codes, offset + i, ORDER);
            var first = (FloatVector) word.convertShape(I2F, FLOATS, 0);
            var second = (FloatVector) word.lanewise(LSHL, 8).convertShape(I2F, FLOATS, 0);
            var third = (FloatVector) word.lanewise(LSHL, 16).convertShape(I2F, FLOATS, 0);
            var fourth = (FloatVector) word.lanewise(LSHL, 24).convertShape(I2F, FLOATS, 0);
            FloatVector w = FloatVector.fromArray(FLOATS, query, i);
            FloatVector x = FloatVector.fromArray(FLOATS, query, i + LANES);
            FloatVector y = FloatVector.fromArray(FLOATS, query, i + 2 * LANES);
            FloatVector z = FloatVector.fromArray(FLOATS, query, i + 3 * LANES);
            a = MultiplyAdd.of(first, w, a);
            b = MultiplyAdd.of(second, x, b);
            c = MultiplyAdd.of(third, y, c);
            d = MultiplyAdd.of(fourth, z, d);
        }
        return a.add(b).add(c.add(d)).reduceLanes(ADD);
    }

    /** Decodes a row into four components per word, each less than 2^31 in magnitude. */
    static void decode(MemorySegment codes, long offset, float[] target) {
        for (int i = 0; i < target.length; i += 4 * LANES) {
            IntVector word = IntVector.fromMemorySegment(INTS, codes, offset + i, ORDER);
            for (int plane = 0; plane < 4; plane++) {
                ((FloatVector) word.lanewise(LSHL, 8 * plane).convertShape(I2F, FLOATS, 0))
                        .intoArray(target, i + plane * LANES);
            }
        }
    }
}
