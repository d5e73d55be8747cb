package io.lynse.engine.index.graph;

import static jdk.incubator.vector.VectorOperators.ADD;
import static jdk.incubator.vector.VectorOperators.I2F;
import static jdk.incubator.vector.VectorOperators.LSHL;

import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.VectorShape;
import jdk.incubator.vector.VectorSpecies;

import org.apache.lucene.util.Constants;

import java.lang.foreign.MemorySegment;
import java.nio.ByteOrder;

/**
 * SIMD operations on the int8 codes of one row, at the CPU's vector width.
 *
 * <p>A row of n words holds 4n components. Word i holds the components i, n + i, 2n + i and 3n + i,
 * from its highest byte to its lowest. A component is decoded by shifting its byte to the top and
 * converting the whole word to a float. The lower bytes are not masked: they add a known fraction
 * of a step, for which {@link GraphCodes} compensates when it rounds. A component thus costs one
 * shift, one conversion and one multiply-add. The Vector API has no multiply-add for bytes, so
 * integer arithmetic would cost as much, and it would also have to quantize the query.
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
        int words = query.length >> 2;
        FloatVector a = FloatVector.zero(FLOATS);
        FloatVector b = a;
        FloatVector c = a;
        FloatVector d = a;
        for (int i = 0; i < words; i += LANES) {
            IntVector word = IntVector.fromMemorySegment(INTS, codes, offset + 4L * i, ORDER);
            a = multiplyAdd(word, query, i, a);
            b = multiplyAdd(word.lanewise(LSHL, 8), query, words + i, b);
            c = multiplyAdd(word.lanewise(LSHL, 16), query, 2 * words + i, c);
            d = multiplyAdd(word.lanewise(LSHL, 24), query, 3 * words + i, d);
        }
        return a.add(b).add(c.add(d)).reduceLanes(ADD);
    }

    /** Decodes a row into four components per word, each less than 2^31 in magnitude. */
    static void decode(MemorySegment codes, long offset, float[] target) {
        int words = target.length >> 2;
        for (int i = 0; i < words; i += LANES) {
            IntVector word = IntVector.fromMemorySegment(INTS, codes, offset + 4L * i, ORDER);
            floats(word).intoArray(target, i);
            floats(word.lanewise(LSHL, 8)).intoArray(target, words + i);
            floats(word.lanewise(LSHL, 16)).intoArray(target, 2 * words + i);
            floats(word.lanewise(LSHL, 24)).intoArray(target, 3 * words + i);
        }
    }

    private static FloatVector multiplyAdd(IntVector word, float[] query, int at, FloatVector sum) {
        FloatVector factor = FloatVector.fromArray(FLOATS, query, at);
        // Without the instruction, the JDK emulates FMA lane by lane.
        return Constants.HAS_FAST_VECTOR_FMA
                ? floats(word).fma(factor, sum)
                : floats(word).mul(factor).add(sum);
    }

    private static FloatVector floats(IntVector word) {
        return (FloatVector) word.convertShape(I2F, FLOATS, 0);
    }
}
