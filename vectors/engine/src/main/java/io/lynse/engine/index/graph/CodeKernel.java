package io.lynse.engine.index.graph;

import static jdk.incubator.vector.VectorOperators.ADD;
import static jdk.incubator.vector.VectorOperators.ASHR;
import static jdk.incubator.vector.VectorOperators.LSHL;
import static jdk.incubator.vector.VectorOperators.LSHR;

import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.ShortVector;
import jdk.incubator.vector.VectorShape;
import jdk.incubator.vector.VectorSpecies;

import java.lang.foreign.MemorySegment;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Computes exact inner products of an integer query and 4-bit codes, with SIMD. Not thread-safe.
 *
 * <p>An 8-bit code is {@code 16 * high + low}, with two digits from -8 to 7. A row has a
 * <em>plane</em> of its high digits, followed by a plane of its low digits. A plane has n 16-bit
 * words. From its lowest nibble to its highest, word i holds the digits of the components i, n + i,
 * 2n + i and 3n + i, each plus 8. The layout does not depend on the vector width.
 *
 * <p>The Vector API has no multiply-add for bytes, so the kernel multiplies whole words. It shifts
 * a nibble to the bottom and does not mask the nibbles above it. Instead, the weight of the next
 * nibble cancels their contribution, modulo 2^16. A lane's sum is therefore exact if it fits in 16
 * bits, which {@link #scaleMax} ensures.
 *
 * <p>The loops call no methods of their own. If C2 did not inline such a call, it would box every
 * vector. The SIMD methods are also too long for C2 to inline, so it compiles each only once.
 */
final class CodeKernel {

    /** Rows and queries are padded with zeros to a multiple of this many components. */
    static final int PADDING = 64;

    /** The factor of the high digit. */
    static final int RADIX = 16;

    /** The largest magnitude that two digits represent with either sign. */
    static final int CODE_MAX = 7 * RADIX + 7;

    /** The maximum number of planes in one call. */
    static final int BATCH = 64;

    /** Wider vectors would need more padding. */
    private static final VectorSpecies<Short> SHORTS =
            VectorShape.forBitSize(Math.min(256, VectorShape.preferredShape().vectorBitSize()))
                    .withLanes(short.class);

    private static final int LANES = SHORTS.length();
    private static final ByteOrder ORDER = ByteOrder.nativeOrder();
    private static final int DIGIT_BIAS = 8;
    private static final int CODE_BIAS = DIGIT_BIAS * RADIX + DIGIT_BIAS;

    /** A lane is widened after this many products. Any row's codes then fit as a query. */
    private static final int LANE_PRODUCTS = 32;

    private static final int CHUNK_WORDS = LANE_PRODUCTS / 4 * LANES;

    private final int words;

    /** The distance between the weights of two nibbles: the words, padded to pairs of vectors. */
    private final int stride;

    /** The lane sums of each plane of a call. They are zero between calls. */
    private final short[] sums = new short[BATCH * LANES];

    /** The factors of the shifted words, in the order of the components. */
    private final short[] weights;

    /** At the index of a chunk's first word, the lane sums that cancel the bias of the digits. */
    private final short[] corrections;

    CodeKernel(int paddedDimension) {
        words = paddedDimension / 4;
        stride = Math.ceilDiv(words, 2 * LANES) * 2 * LANES;
        weights = new short[4 * stride];
        corrections = new short[words];
    }

    static int highDigit(int code) {
        return (code + DIGIT_BIAS) >> 4;
    }

    /** Packs the codes of a row into the words of its two planes. */
    static void pack(short[] codes, short[] planes) {
        int words = codes.length / 4;
        for (int word = 0; word < words; word++) {
            int high = 0;
            int low = 0;
            for (int nibble = 0; nibble < 4; nibble++) {
                int biased = codes[nibble * words + word] + CODE_BIAS;
                high |= (biased >> 4) << (4 * nibble);
                low |= (biased & 15) << (4 * nibble);
            }
            planes[word] = (short) high;
            planes[words + word] = (short) low;
        }
    }

    /** Returns the largest factor by which a vector may be scaled, and then rounded to a query. */
    double scaleMax(double[] vector) {
        double largest = 0;
        for (int chunk = 0; chunk < words; chunk += CHUNK_WORDS) {
            int end = Math.min(words, chunk + CHUNK_WORDS);
            for (int lane = 0; lane < LANES; lane++) {
                double sum = 0;
                for (int word = chunk + lane; word < end; word += LANES) {
                    sum +=
                            Math.abs(vector[word])
                                    + Math.abs(vector[words + word])
                                    + Math.abs(vector[2 * words + word])
                                    + Math.abs(vector[3 * words + word]);
                }
                largest = Math.max(largest, sum);
            }
        }
        // Rounding adds at most a half to each component.
        int sumMax = Short.MAX_VALUE / DIGIT_BIAS - LANE_PRODUCTS / 2;
        return largest == 0 ? 1 : sumMax / largest;
    }

    /** Sets the query to a vector within {@link #scaleMax}. */
    void setQuery(short[] query) {
        Arrays.fill(corrections, (short) 0);
        for (int word = 0; word < words; word++) {
            short a = query[word];
            short b = query[words + word];
            short c = query[2 * words + word];
            short d = query[3 * words + word];
            weights[word] = a;
            weights[stride + word] = (short) (b - RADIX * a);
            weights[2 * stride + word] = (short) (c - RADIX * b);
            weights[3 * stride + word] = (short) (d - RADIX * c);
            int lane = (word & -CHUNK_WORDS) + (word & (LANES - 1));
            corrections[lane] = (short) (corrections[lane] - DIGIT_BIAS * (a + b + c + d));
        }
    }

    /** Sets the query to the codes of the row at the given offset. */
    void setQuery(MemorySegment rows, long offset) {
        Arrays.fill(corrections, (short) 0);
        for (int word = 0; word < words; word += LANES) {
            long at = offset + 2L * word;
            var high = ShortVector.fromMemorySegment(SHORTS, rows, at, ORDER);
            var low = ShortVector.fromMemorySegment(SHORTS, rows, at + 2L * words, ORDER);
            var even = high.and((short) 0x0f0f).lanewise(LSHL, 4).add(low.and((short) 0x0f0f));
            var odd = low.and((short) 0xf0f0).lanewise(LSHR, 4).add(high.and((short) 0xf0f0));
            var a = even.and((short) 0xff).sub((short) CODE_BIAS);
            var b = odd.and((short) 0xff).sub((short) CODE_BIAS);
            var c = even.lanewise(LSHR, 8).sub((short) CODE_BIAS);
            var d = odd.lanewise(LSHR, 8).sub((short) CODE_BIAS);
            a.intoArray(weights, word);
            b.sub(a.lanewise(LSHL, 4)).intoArray(weights, stride + word);
            c.sub(b.lanewise(LSHL, 4)).intoArray(weights, 2 * stride + word);
            d.sub(c.lanewise(LSHL, 4)).intoArray(weights, 3 * stride + word);
            ShortVector.fromArray(SHORTS, corrections, word & -CHUNK_WORDS)
                    .sub(a.add(b).add(c).add(d).mul((short) DIGIT_BIAS))
                    .intoArray(corrections, word & -CHUNK_WORDS);
        }
    }

    /**
     * Computes the inner products of the query and the planes at the first {@code count} offsets.
     * The inner loop runs over the planes, and reads two vectors of each. A loop over the few
     * vectors of one plane would spend half of its instructions on setting up range checks.
     */
    void dots(MemorySegment rows, long[] offsets, int count, int[] dots) {
        Arrays.fill(dots, 0, count, 0);
        for (int word = 0; word < words; word += 2 * LANES) {
            // If one vector remains, it is read twice, and the second time has zero weights.
            long nextBytes = word + LANES < words ? 2L * LANES : 0;
            var a = ShortVector.fromArray(SHORTS, weights, word);
            var b = ShortVector.fromArray(SHORTS, weights, stride + word);
            var c = ShortVector.fromArray(SHORTS, weights, 2 * stride + word);
            var d = ShortVector.fromArray(SHORTS, weights, 3 * stride + word);
            var nextA = ShortVector.fromArray(SHORTS, weights, word + LANES);
            var nextB = ShortVector.fromArray(SHORTS, weights, stride + word + LANES);
            var nextC = ShortVector.fromArray(SHORTS, weights, 2 * stride + word + LANES);
            var nextD = ShortVector.fromArray(SHORTS, weights, 3 * stride + word + LANES);
            for (int i = 0; i < count; i++) {
                long at = offsets[i] + 2L * word;
                var digits = ShortVector.fromMemorySegment(SHORTS, rows, at, ORDER);
                var next = ShortVector.fromMemorySegment(SHORTS, rows, at + nextBytes, ORDER);
                digits.mul(a)
                        .add(digits.lanewise(LSHR, 4).mul(b))
                        .add(digits.lanewise(LSHR, 8).mul(c))
                        .add(digits.lanewise(LSHR, 12).mul(d))
                        .add(next.mul(nextA))
                        .add(next.lanewise(LSHR, 4).mul(nextB))
                        .add(next.lanewise(LSHR, 8).mul(nextC))
                        .add(next.lanewise(LSHR, 12).mul(nextD))
                        .add(ShortVector.fromArray(SHORTS, sums, i * LANES))
                        .intoArray(sums, i * LANES);
            }
            if (word + 2 * LANES < words && (word + 2 * LANES) % CHUNK_WORDS != 0) continue;
            // A chunk ends here, so its lane sums move to the inner products.
            var correction = ShortVector.fromArray(SHORTS, corrections, word & -CHUNK_WORDS);
            for (int i = 0; i < count; i++) {
                IntVector pairs =
                        ShortVector.fromArray(SHORTS, sums, i * LANES)
                                .add(correction)
                                .reinterpretAsInts();
                IntVector lower = pairs.lanewise(LSHL, 16).lanewise(ASHR, 16);
                dots[i] += lower.add(pairs.lanewise(ASHR, 16)).reduceLanes(ADD);
                ShortVector.zero(SHORTS).intoArray(sums, i * LANES);
            }
        }
    }
}
