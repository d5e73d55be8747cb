package io.lynse.engine.index.graph;

import static io.lynse.engine.index.graph.CodeKernel.CHUNK_WORDS;
import static io.lynse.engine.index.graph.CodeKernel.LANES;
import static io.lynse.engine.index.graph.CodeKernel.SHORTS;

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
 * The remarks on C2 in that class apply here too. Not thread-safe.
 */
final class TransposedKernel {

    /** The number of rows in a block, at most 64. */
    static final int ROWS = 4 * LANES;

    /** The number of floats per row that {@link #combine} reads. */
    static final int TERMS = 4;

    private static final VectorSpecies<Integer> INTS = SHORTS.withLanes(int.class);
    private static final VectorSpecies<Float> FLOATS = SHORTS.withLanes(float.class);
    private static final int INT_LANES = LANES / 2;

    private final short nibbleBits;
    private final int columnLength;

    // Each int holds its short twice, because x86 broadcasts an int with a plain load.
    private final int[] weights;
    private final int[] corrections;

    /** For each group, the index in a block at which it ends. */
    private final int[] groupEnds;

    private final short[] groupSums;

    /** Copies the current query of a kernel. */
    TransposedKernel(CodeKernel source) {
        nibbleBits = 4;
        columnLength = ROWS;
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
            groupEnds[group] = (column + 1) * ROWS;
        }
    }

    /** Writes a plane as one row of a block. */
    static void transpose(short[] plane, short[] block, int row) {
        // Widening separates the even lanes from the odd ones, which restores the order of rows.
        int lane = (row & -LANES) + row % INT_LANES * 2 + row / INT_LANES % 2;
        for (int word = 0; word < plane.length; word++) {
            block[column(word, plane.length) * ROWS + lane] = plane[word];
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
    void dots(short[] block, int[] dots) {
        multiply(block);
        addGroups(dots);
    }

    private void addGroups(int[] dots) {
        for (int row = 0; row < ROWS; row += LANES) {
            var even = IntVector.zero(INTS);
            var odd = even;
            for (int at = row; at < groupSums.length; at += columnLength) {
                var pairs = ShortVector.fromArray(SHORTS, groupSums, at).reinterpretAsInts();
                even = even.add(pairs.lanewise(LSHL, 16).lanewise(ASHR, 16));
                odd = odd.add(pairs.lanewise(ASHR, 16));
            }
            even.intoArray(dots, row);
            odd.intoArray(dots, row + INT_LANES);
        }
    }

    private void multiply(short[] block) {
        short shiftB = nibbleBits;
        short shiftC = (short) (2 * nibbleBits);
        short shiftD = (short) (3 * nibbleBits);
        int at = 0;
        int weight = 0;
        for (int group = 0; group < groupEnds.length; group++) {
            var firstSums = IntVector.broadcast(INTS, corrections[group]).reinterpretAsShorts();
            var secondSums = firstSums;
            var thirdSums = firstSums;
            var fourthSums = firstSums;
            int end = groupEnds[group];
            do {
                var a = IntVector.broadcast(INTS, weights[weight]).reinterpretAsShorts();
                var b = IntVector.broadcast(INTS, weights[weight + 1]).reinterpretAsShorts();
                var c = IntVector.broadcast(INTS, weights[weight + 2]).reinterpretAsShorts();
                var d = IntVector.broadcast(INTS, weights[weight + 3]).reinterpretAsShorts();
                var first = ShortVector.fromArray(SHORTS, block, at);
                firstSums =
                        first.mul(a)
                                .add(first.lanewise(LSHR, shiftB).mul(b))
                                .add(first.lanewise(LSHR, shiftC).mul(c))
                                .add(first.lanewise(LSHR, shiftD).mul(d))
                                .add(firstSums);
                var second = ShortVector.fromArray(SHORTS, block, at + LANES);
                secondSums =
                        second.mul(a)
                                .add(second.lanewise(LSHR, shiftB).mul(b))
                                .add(second.lanewise(LSHR, shiftC).mul(c))
                                .add(second.lanewise(LSHR, shiftD).mul(d))
                                .add(secondSums);
                var third = ShortVector.fromArray(SHORTS, block, at + 2 * LANES);
                thirdSums =
                        third.mul(a)
                                .add(third.lanewise(LSHR, shiftB).mul(b))
                                .add(third.lanewise(LSHR, shiftC).mul(c))
                                .add(third.lanewise(LSHR, shiftD).mul(d))
                                .add(thirdSums);
                var fourth = ShortVector.fromArray(SHORTS, block, at + 3 * LANES);
                fourthSums =
                        fourth.mul(a)
                                .add(fourth.lanewise(LSHR, shiftB).mul(b))
                                .add(fourth.lanewise(LSHR, shiftC).mul(c))
                                .add(fourth.lanewise(LSHR, shiftD).mul(d))
                                .add(fourthSums);
                weight += 4;
                at += columnLength;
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
