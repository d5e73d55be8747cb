package io.lynse.engine.vector.graph.scoring;

import static io.lynse.engine.vector.graph.scoring.CodeKernel.CHUNK_WORDS;
import static io.lynse.engine.vector.graph.scoring.CodeKernel.LANES;
import static io.lynse.engine.vector.graph.scoring.CodeKernel.SHORTS;

import static jdk.incubator.vector.VectorOperators.ASHR;
import static jdk.incubator.vector.VectorOperators.I2F;
import static jdk.incubator.vector.VectorOperators.LSHL;
import static jdk.incubator.vector.VectorOperators.LSHR;
import static jdk.incubator.vector.VectorOperators.LT;

import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.ShortVector;
import jdk.incubator.vector.VectorSpecies;

/**
 * Computes the same products as {@link CodeKernel}, for a <em>block</em> of transposed planes. Each
 * SIMD lane belongs to one row, so a block is read sequentially and needs no sum across lanes.
 *
 * <p>A block has one <em>column</em> for each word of a plane. The words that {@link CodeKernel}
 * adds in one lane form a <em>group</em> of consecutive columns, so a group's sum fits in 16 bits.
 *
 * <p>A <em>page</em> holds consecutive blocks in four arrays, its <em>stripes</em>, each with a
 * quarter of every block's rows. The CPU prefetches four streams from memory almost twice as fast
 * as one.
 *
 * <p>The remarks on C2 in {@link CodeKernel} apply here too. Not thread-safe.
 */
final class TransposedKernel {

    private static final int STRIPES = 4;

    /** The number of rows in a block, at most 64. */
    static final int ROWS = STRIPES * LANES;

    /** The number of floats per row that {@link #combine} reads. */
    static final int TERMS = 4;

    private static final VectorSpecies<Integer> INTS = SHORTS.withLanes(int.class);
    private static final VectorSpecies<Float> FLOATS = SHORTS.withLanes(float.class);
    private static final int INT_LANES = LANES / 2;

    private final short nibbleBits;
    private final int lanes;

    /**
     * The constant 1 as a variable, so that each weight keeps its range check. Without the checks,
     * C2 loads all weights first, runs out of registers, and reloads the count before every shift.
     */
    private final int weightStep;

    // Each int holds its short twice, because x86 broadcasts an int with a plain load.
    private final int[] weights;
    private final int[] corrections;

    /** For each group, its end in a stripe, relative to the start of the block. */
    private final int[] groupEnds;

    private final short[] groupSums;

    /** Copies the current query of a kernel. */
    TransposedKernel(CodeKernel source) {
        nibbleBits = 4;
        lanes = LANES;
        weightStep = 1;
        int words = source.words();
        weights = new int[4 * words];
        corrections = new int[Math.ceilDiv(words, CHUNK_WORDS) * LANES];
        groupEnds = new int[corrections.length];
        groupSums = new short[corrections.length * ROWS];
        for (int word = 0; word < words; word++) {
            int column = column(word, words);
            for (int nibble = 0; nibble < 4; nibble++) {
                weights[4 * column + nibble] = twice(source.weight(word, nibble));
            }
            int group = word / CHUNK_WORDS * LANES + word % LANES;
            corrections[group] = twice(source.correction(word));
            groupEnds[group] = (column + 1) * LANES;
        }
    }

    static short[][] newPage(int blocks, int words) {
        return new short[STRIPES][blocks * words * LANES];
    }

    /** Writes a plane as one row of a page. */
    static void transpose(short[] plane, short[][] page, int row) {
        short[] stripe = page[row / LANES % STRIPES];
        // Widening separates the even lanes from the odd ones, which restores the order of rows.
        int lane = row % INT_LANES * 2 + row / INT_LANES % 2;
        int start = row / ROWS * plane.length * LANES + lane;
        for (int word = 0; word < plane.length; word++) {
            stripe[start + column(word, plane.length) * LANES] = plane[word];
        }
    }

    private static int column(int word, int words) {
        int chunk = word & -CHUNK_WORDS;
        int groupColumns = Math.min(CHUNK_WORDS, words - chunk) / LANES;
        return chunk + word % LANES * groupColumns + (word - chunk) / LANES;
    }

    private static int twice(short value) {
        return (value & 0xffff) * 0x10001;
    }

    /** Computes the inner products of the query and all rows of a block. */
    void dots(short[][] page, int block, int[] dots) {
        multiply(page[0], page[1], page[2], page[3], block * groupEnds[groupEnds.length - 1]);
        addGroups(dots);
    }

    private void addGroups(int[] dots) {
        for (int row = 0; row < ROWS; row += LANES) {
            var even = IntVector.zero(INTS);
            var odd = even;
            for (int at = row; at < groupSums.length; at += STRIPES * lanes) {
                var pairs = ShortVector.fromArray(SHORTS, groupSums, at).reinterpretAsInts();
                even = even.add(pairs.lanewise(LSHL, 16).lanewise(ASHR, 16));
                odd = odd.add(pairs.lanewise(ASHR, 16));
            }
            even.intoArray(dots, row);
            odd.intoArray(dots, row + INT_LANES);
        }
    }

    private void multiply(
            short[] firstStripe,
            short[] secondStripe,
            short[] thirdStripe,
            short[] fourthStripe,
            int start) {
        short shift = nibbleBits;
        int at = start;
        int weight = 0;
        for (int group = 0; group < groupEnds.length; group++) {
            var firstSums = IntVector.broadcast(INTS, corrections[group]).reinterpretAsShorts();
            var secondSums = firstSums;
            var thirdSums = firstSums;
            var fourthSums = firstSums;
            int end = start + groupEnds[group];
            do {
                var first = ShortVector.fromArray(SHORTS, firstStripe, at);
                var second = ShortVector.fromArray(SHORTS, secondStripe, at);
                var third = ShortVector.fromArray(SHORTS, thirdStripe, at);
                var fourth = ShortVector.fromArray(SHORTS, fourthStripe, at);
                var a = IntVector.broadcast(INTS, weights[weight]).reinterpretAsShorts();
                firstSums = firstSums.add(first.mul(a));
                secondSums = secondSums.add(second.mul(a));
                thirdSums = thirdSums.add(third.mul(a));
                fourthSums = fourthSums.add(fourth.mul(a));
                weight += weightStep;
                var b = IntVector.broadcast(INTS, weights[weight]).reinterpretAsShorts();
                first = first.lanewise(LSHR, shift);
                firstSums = firstSums.add(first.mul(b));
                second = second.lanewise(LSHR, shift);
                secondSums = secondSums.add(second.mul(b));
                third = third.lanewise(LSHR, shift);
                thirdSums = thirdSums.add(third.mul(b));
                fourth = fourth.lanewise(LSHR, shift);
                fourthSums = fourthSums.add(fourth.mul(b));
                weight += weightStep;
                var c = IntVector.broadcast(INTS, weights[weight]).reinterpretAsShorts();
                first = first.lanewise(LSHR, shift);
                firstSums = firstSums.add(first.mul(c));
                second = second.lanewise(LSHR, shift);
                secondSums = secondSums.add(second.mul(c));
                third = third.lanewise(LSHR, shift);
                thirdSums = thirdSums.add(third.mul(c));
                fourth = fourth.lanewise(LSHR, shift);
                fourthSums = fourthSums.add(fourth.mul(c));
                weight += weightStep;
                var d = IntVector.broadcast(INTS, weights[weight]).reinterpretAsShorts();
                first = first.lanewise(LSHR, shift);
                firstSums = firstSums.add(first.mul(d));
                second = second.lanewise(LSHR, shift);
                secondSums = secondSums.add(second.mul(d));
                third = third.lanewise(LSHR, shift);
                thirdSums = thirdSums.add(third.mul(d));
                fourth = fourth.lanewise(LSHR, shift);
                fourthSums = fourthSums.add(fourth.mul(d));
                weight++;
                at += lanes;
            } while (at < end);
            firstSums.intoArray(groupSums, group * ROWS);
            secondSums.intoArray(groupSums, group * ROWS + LANES);
            thirdSums.intoArray(groupSums, group * ROWS + 2 * LANES);
            fourthSums.intoArray(groupSums, group * ROWS + 3 * LANES);
        }
    }

    /**
     * Computes a weighted sum of each row's terms. The first term is also multiplied by the row's
     * inner product.
     *
     * @param terms the first term of all rows, then the second, and so on
     * @return one bit for each row whose sum is not below the threshold
     */
    static long combine(int[] dots, float[] terms, float[] factors, float threshold, float[] sums) {
        long below = 0;
        for (int row = 0; row < ROWS; row += INT_LANES) {
            var sum =
                    FloatVector.fromArray(FLOATS, terms, row)
                            .mul(IntVector.fromArray(INTS, dots, row).convert(I2F, 0))
                            .mul(factors[0])
                            .add(FloatVector.fromArray(FLOATS, terms, ROWS + row).mul(factors[1]))
                            .add(
                                    FloatVector.fromArray(FLOATS, terms, 2 * ROWS + row)
                                            .mul(factors[2]))
                            .add(
                                    FloatVector.fromArray(FLOATS, terms, 3 * ROWS + row)
                                            .mul(factors[3]));
            sum.intoArray(sums, row);
            below |= sum.compare(LT, threshold).toLong() << row;
        }
        return ~below & (-1L >>> -ROWS);
    }
}
