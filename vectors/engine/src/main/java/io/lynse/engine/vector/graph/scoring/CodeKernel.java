package io.lynse.engine.vector.graph.scoring;

import static jdk.incubator.vector.VectorOperators.ADD;
import static jdk.incubator.vector.VectorOperators.LSHL;
import static jdk.incubator.vector.VectorOperators.LSHR;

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

    /** Wider vectors would need more padding. */
    static final VectorSpecies<Short> SHORTS =
            VectorShape.forBitSize(Math.min(256, VectorShape.preferredShape().vectorBitSize()))
                    .withLanes(short.class);

    static final int LANES = SHORTS.length();
    private static final ByteOrder ORDER = ByteOrder.nativeOrder();
    private static final int DIGIT_BIAS = 8;
    private static final int CODE_BIAS = DIGIT_BIAS * RADIX + DIGIT_BIAS;

    /** A lane is widened after this many products. Any row's codes then fit as a query. */
    private static final int LANE_PRODUCTS = 32;

    static final int CHUNK_WORDS = LANE_PRODUCTS / 4 * LANES;

    private static final int LANE_BIASES = LANES << 15;

    private final int words;

    /**
     * {@link #LANES} as a variable. With a constant step, C2 splits the short loop over a plane
     * into three loops, which costs more than the range checks that it saves.
     */
    private final int lanes;

    /**
     * The constant 4 as a variable. C2 moves a constant shift count for shorts into a vector
     * register before every shift, but a variable count only once.
     */
    private final short nibbleBits;

    /** The factors of the shifted words, in the order of the components. */
    private final short[] weights;

    /** At the index of a chunk's first word, the lane sums that cancel the bias of the digits. */
    private final short[] corrections;

    CodeKernel(int paddedDimension) {
        words = paddedDimension / 4;
        lanes = LANES;
        nibbleBits = 4;
        weights = new short[4 * words];
        corrections = new short[words];
    }

    int words() {
        return words;
    }

    /** Returns the query's factor for a word that is shifted to the given nibble. */
    short weight(int word, int nibble) {
        return weights[nibble * words + word];
    }

    /** Returns the initial value of the lane sum that includes a word. */
    short correction(int word) {
        return corrections[(word & -CHUNK_WORDS) + (word & (LANES - 1))];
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
            weights[words + word] = (short) (b - RADIX * a);
            weights[2 * words + word] = (short) (c - RADIX * b);
            weights[3 * words + word] = (short) (d - RADIX * c);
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
            b.sub(a.lanewise(LSHL, 4)).intoArray(weights, words + word);
            c.sub(b.lanewise(LSHL, 4)).intoArray(weights, 2 * words + word);
            d.sub(c.lanewise(LSHL, 4)).intoArray(weights, 3 * words + word);
            ShortVector.fromArray(SHORTS, corrections, word & -CHUNK_WORDS)
                    .sub(a.add(b).add(c).add(d).mul((short) DIGIT_BIAS))
                    .intoArray(corrections, word & -CHUNK_WORDS);
        }
    }

    /**
     * Computes the inner products of the query and the planes at the first {@code count} offsets.
     * Four planes share each load of the weights and its range check. If fewer than four remain,
     * the last plane is repeated. The loop finishes one nibble of all planes before the next,
     * because that order needs the fewest registers.
     */
    void dots(MemorySegment rows, long[] offsets, int count, int[] dots) {
        short shift = nibbleBits;
        Arrays.fill(dots, 0, count, 0);
        for (int chunk = 0; chunk < words; chunk += CHUNK_WORDS) {
            int end = Math.min(words, chunk + CHUNK_WORDS);
            // The bias makes the lane sums unsigned.
            var initial = ShortVector.fromArray(SHORTS, corrections, chunk).add(Short.MIN_VALUE);
            for (int firstIndex = 0; firstIndex < count; firstIndex += 4) {
                int secondIndex = Math.min(firstIndex + 1, count - 1);
                int thirdIndex = Math.min(firstIndex + 2, count - 1);
                int fourthIndex = Math.min(firstIndex + 3, count - 1);
                long firstOffset = offsets[firstIndex];
                long secondOffset = offsets[secondIndex];
                long thirdOffset = offsets[thirdIndex];
                long fourthOffset = offsets[fourthIndex];
                var firstSums = initial;
                var secondSums = initial;
                var thirdSums = initial;
                var fourthSums = initial;
                int word = chunk;
                do {
                    long at = 2L * word;
                    var first =
                            ShortVector.fromMemorySegment(SHORTS, rows, firstOffset + at, ORDER);
                    var second =
                            ShortVector.fromMemorySegment(SHORTS, rows, secondOffset + at, ORDER);
                    var third =
                            ShortVector.fromMemorySegment(SHORTS, rows, thirdOffset + at, ORDER);
                    var fourth =
                            ShortVector.fromMemorySegment(SHORTS, rows, fourthOffset + at, ORDER);
                    var a = ShortVector.fromArray(SHORTS, weights, word);
                    firstSums = firstSums.add(first.mul(a));
                    secondSums = secondSums.add(second.mul(a));
                    thirdSums = thirdSums.add(third.mul(a));
                    fourthSums = fourthSums.add(fourth.mul(a));
                    var b = ShortVector.fromArray(SHORTS, weights, words + word);
                    first = first.lanewise(LSHR, shift);
                    firstSums = firstSums.add(first.mul(b));
                    second = second.lanewise(LSHR, shift);
                    secondSums = secondSums.add(second.mul(b));
                    third = third.lanewise(LSHR, shift);
                    thirdSums = thirdSums.add(third.mul(b));
                    fourth = fourth.lanewise(LSHR, shift);
                    fourthSums = fourthSums.add(fourth.mul(b));
                    var c = ShortVector.fromArray(SHORTS, weights, 2 * words + word);
                    first = first.lanewise(LSHR, shift);
                    firstSums = firstSums.add(first.mul(c));
                    second = second.lanewise(LSHR, shift);
                    secondSums = secondSums.add(second.mul(c));
                    third = third.lanewise(LSHR, shift);
                    thirdSums = thirdSums.add(third.mul(c));
                    fourth = fourth.lanewise(LSHR, shift);
                    fourthSums = fourthSums.add(fourth.mul(c));
                    var d = ShortVector.fromArray(SHORTS, weights, 3 * words + word);
                    first = first.lanewise(LSHR, shift);
                    firstSums = firstSums.add(first.mul(d));
                    second = second.lanewise(LSHR, shift);
                    secondSums = secondSums.add(second.mul(d));
                    third = third.lanewise(LSHR, shift);
                    thirdSums = thirdSums.add(third.mul(d));
                    fourth = fourth.lanewise(LSHR, shift);
                    fourthSums = fourthSums.add(fourth.mul(d));
                    word += lanes;
                } while (word < end);
                // Each half of a total is the sum of half of the lanes.
                var firstPairs = firstSums.reinterpretAsInts();
                long firstTotal =
                        firstPairs
                                .and(0xffff)
                                .add(firstPairs.lanewise(LSHR, 16))
                                .reinterpretAsLongs()
                                .reduceLanes(ADD);
                var secondPairs = secondSums.reinterpretAsInts();
                long secondTotal =
                        secondPairs
                                .and(0xffff)
                                .add(secondPairs.lanewise(LSHR, 16))
                                .reinterpretAsLongs()
                                .reduceLanes(ADD);
                var thirdPairs = thirdSums.reinterpretAsInts();
                long thirdTotal =
                        thirdPairs
                                .and(0xffff)
                                .add(thirdPairs.lanewise(LSHR, 16))
                                .reinterpretAsLongs()
                                .reduceLanes(ADD);
                var fourthPairs = fourthSums.reinterpretAsInts();
                long fourthTotal =
                        fourthPairs
                                .and(0xffff)
                                .add(fourthPairs.lanewise(LSHR, 16))
                                .reinterpretAsLongs()
                                .reduceLanes(ADD);
                int firstDot = dots[firstIndex] + (int) (firstTotal + (firstTotal >> 32));
                int secondDot = dots[secondIndex] + (int) (secondTotal + (secondTotal >> 32));
                int thirdDot = dots[thirdIndex] + (int) (thirdTotal + (thirdTotal >> 32));
                int fourthDot = dots[fourthIndex] + (int) (fourthTotal + (fourthTotal >> 32));
                dots[firstIndex] = firstDot - LANE_BIASES;
                dots[secondIndex] = secondDot - LANE_BIASES;
                dots[thirdIndex] = thirdDot - LANE_BIASES;
                dots[fourthIndex] = fourthDot - LANE_BIASES;
            }
        }
    }
}
