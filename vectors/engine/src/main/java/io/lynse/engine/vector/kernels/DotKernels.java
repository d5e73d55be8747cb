package io.lynse.engine.vector.kernels;

import static jdk.incubator.vector.VectorOperators.ASHR;
import static jdk.incubator.vector.VectorOperators.B2S;
import static jdk.incubator.vector.VectorOperators.LSHL;

import jdk.incubator.vector.ByteVector;
import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.ShortVector;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;

/**
 * Computes exact integer dot products between one group of rows and a tile of one, two or four
 * queries. The row codes are read and widened once per tile.
 *
 * <p>The Vector API has no multiply-add for bytes. Bytes are therefore widened to shorts, and the
 * products of a block of eight components are summed as shorts before they are widened to ints. Row
 * codes are at most 127 in magnitude, and the magnitudes of a block's query codes add up to at most
 * 258, so the sum is at most 32,766, which fits.
 *
 * <p>The widening to ints needs no unpacking. Each int lane holds two shorts, {@code int = 65,536 *
 * high + low}, where low is biased by 32,768 to make it non-negative. The loop accumulates the ints
 * and, with one shift, their high halves. The sum of the low halves is derived once at the end, and
 * is exact even if the sums wrap around. For this reason, even lanes hold the first half of the
 * group and odd lanes hold the second (see {@link QuantizedVectors}), so that the results come out
 * in row order.
 *
 * <p>These alternatives were slower for four queries of 384 components: widening after two products
 * (1.7 times with AVX-512, 1.35 times with AVX2), a nested loop over each block (1.1 and 1.3
 * times), and two components of a row in each short (1.2 and 1.3 times). Blocks of 16 components
 * are 7 % faster, but leave fewer bits for the query.
 *
 * <p>Keep each loop method small. C2 stops inlining at a node limit, and every vector is then
 * boxed. Two components per iteration for four queries already exceed the limit.
 */
final class DotKernels {

    /** The largest number of queries in a tile. */
    static final int TILE = 4;

    /** The number of components whose products are summed as shorts. */
    static final int BLOCK = 8;

    /** The largest sum of the magnitudes of a block's query codes. */
    static final int BLOCK_SUM_MAX = Short.MAX_VALUE / QuantizedVectors.CODE_MAX;

    private DotKernels() {}

    /**
     * The codes of the queries that one kernel call processes.
     *
     * @param queries 1, 2 or 4
     * @param codes for each component, one code of each query
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Tile(int queries, short[] codes) {}

    /**
     * Splits queries into as few tiles as possible, in order.
     *
     * @param queries one code per component, zero-padded like the rows
     */
    static List<Tile> tiles(short[]... queries) {
        var tiles = new ArrayList<Tile>();
        for (int first = 0; first < queries.length; first += tiles.getLast().queries) {
            int count = Integer.highestOneBit(Math.min(TILE, queries.length - first));
            int components = queries[first].length;
            var codes = new short[components * count];
            for (int q = 0; q < count; q++) {
                for (int i = 0; i < components; i++) codes[i * count + q] = queries[first + q][i];
            }
            tiles.add(new Tile(count, codes));
        }
        return tiles;
    }

    /**
     * Computes the dot products of a group with each query of a tile.
     *
     * @param offset the byte offset of the group
     * @param dots receives the results of all rows for the first query, then for the second, and so
     *     on
     */
    static void dots(MemorySegment memory, long offset, Tile tile, int[] dots) {
        switch (tile.queries) {
            case 1 -> sumOne(memory, offset, tile.codes, dots);
            case 2 -> sumTwo(memory, offset, tile.codes, dots);
            default -> sumFour(memory, offset, tile.codes, dots);
        }
        int blocks = (tile.codes.length / BLOCK) >> Integer.numberOfTrailingZeros(tile.queries);
        for (int q = 0; q < tile.queries; q++) extractLowSums(blocks, dots, q * Lanes.GROUP_ROWS);
    }

    private static void sumOne(MemorySegment memory, long offset, short[] codes, int[] dots) {
        int rows = Lanes.GROUP_ROWS;
        ShortVector bias = bias();
        ShortVector block = bias;
        IntVector sum = IntVector.zero(Lanes.INTS);
        IntVector high = sum;
        long from = offset;
        for (int i = 0; i < codes.length; i += 2, from += 2L * rows) {
            block = block.add(widen(memory, from).mul(broadcast(codes[i])));
            block = block.add(widen(memory, from + rows).mul(broadcast(codes[i + 1])));
            if ((i & (BLOCK - 1)) == BLOCK - 2) {
                IntVector pairs = block.reinterpretAsInts();
                sum = sum.add(pairs);
                high = high.add(pairs.lanewise(ASHR, 16));
                block = bias;
            }
        }
        sum.intoArray(dots, 0);
        high.intoArray(dots, rows / 2);
    }

    private static void sumTwo(MemorySegment memory, long offset, short[] codes, int[] dots) {
        int rows = Lanes.GROUP_ROWS;
        ShortVector bias = bias();
        ShortVector block0 = bias;
        ShortVector block1 = bias;
        IntVector sum0 = IntVector.zero(Lanes.INTS);
        IntVector sum1 = sum0;
        IntVector high0 = sum0;
        IntVector high1 = sum0;
        long from = offset;
        for (int i = 0; i < codes.length; i += 2, from += rows) {
            ShortVector component = widen(memory, from);
            block0 = block0.add(component.mul(broadcast(codes[i])));
            block1 = block1.add(component.mul(broadcast(codes[i + 1])));
            if ((i & (2 * BLOCK - 1)) == 2 * (BLOCK - 1)) {
                IntVector pairs = block0.reinterpretAsInts();
                sum0 = sum0.add(pairs);
                high0 = high0.add(pairs.lanewise(ASHR, 16));
                block0 = bias;
                pairs = block1.reinterpretAsInts();
                sum1 = sum1.add(pairs);
                high1 = high1.add(pairs.lanewise(ASHR, 16));
                block1 = bias;
            }
        }
        sum0.intoArray(dots, 0);
        high0.intoArray(dots, rows / 2);
        sum1.intoArray(dots, rows);
        high1.intoArray(dots, rows + rows / 2);
    }

    private static void sumFour(MemorySegment memory, long offset, short[] codes, int[] dots) {
        int rows = Lanes.GROUP_ROWS;
        ShortVector bias = bias();
        ShortVector block0 = bias;
        ShortVector block1 = bias;
        ShortVector block2 = bias;
        ShortVector block3 = bias;
        IntVector sum0 = IntVector.zero(Lanes.INTS);
        IntVector sum1 = sum0;
        IntVector sum2 = sum0;
        IntVector sum3 = sum0;
        IntVector high0 = sum0;
        IntVector high1 = sum0;
        IntVector high2 = sum0;
        IntVector high3 = sum0;
        long from = offset;
        for (int i = 0; i < codes.length; i += 4, from += rows) {
            ShortVector component = widen(memory, from);
            block0 = block0.add(component.mul(broadcast(codes[i])));
            block1 = block1.add(component.mul(broadcast(codes[i + 1])));
            block2 = block2.add(component.mul(broadcast(codes[i + 2])));
            block3 = block3.add(component.mul(broadcast(codes[i + 3])));
            if ((i & (4 * BLOCK - 1)) == 4 * (BLOCK - 1)) {
                IntVector pairs = block0.reinterpretAsInts();
                sum0 = sum0.add(pairs);
                high0 = high0.add(pairs.lanewise(ASHR, 16));
                block0 = bias;
                pairs = block1.reinterpretAsInts();
                sum1 = sum1.add(pairs);
                high1 = high1.add(pairs.lanewise(ASHR, 16));
                block1 = bias;
                pairs = block2.reinterpretAsInts();
                sum2 = sum2.add(pairs);
                high2 = high2.add(pairs.lanewise(ASHR, 16));
                block2 = bias;
                pairs = block3.reinterpretAsInts();
                sum3 = sum3.add(pairs);
                high3 = high3.add(pairs.lanewise(ASHR, 16));
                block3 = bias;
            }
        }
        sum0.intoArray(dots, 0);
        high0.intoArray(dots, rows / 2);
        sum1.intoArray(dots, rows);
        high1.intoArray(dots, rows + rows / 2);
        sum2.intoArray(dots, 2 * rows);
        high2.intoArray(dots, 2 * rows + rows / 2);
        sum3.intoArray(dots, 3 * rows);
        high3.intoArray(dots, 3 * rows + rows / 2);
    }

    /** This is not a constant, because C2 boxes a loop variable that starts from a heap object. */
    private static ShortVector bias() {
        return IntVector.broadcast(Lanes.INTS, 1 << 15).reinterpretAsShorts();
    }

    private static ShortVector widen(MemorySegment memory, long offset) {
        return (ShortVector)
                ByteVector.fromMemorySegment(Lanes.HALF_BYTES, memory, offset, Lanes.ORDER)
                        .convertShape(B2S, Lanes.SHORTS, 0);
    }

    /**
     * Broadcasts a code. This inlines to fewer nodes than {@code mul(short)}, which matters for the
     * reason in the class comment.
     */
    private static ShortVector broadcast(short code) {
        return ShortVector.broadcast(Lanes.SHORTS, code);
    }

    /**
     * Derives the sums of the low halves from the accumulators that a kernel stored for one query.
     */
    private static void extractLowSums(int blocks, int[] dots, int outOffset) {
        IntVector sum = IntVector.fromArray(Lanes.INTS, dots, outOffset);
        IntVector high = IntVector.fromArray(Lanes.INTS, dots, outOffset + Lanes.GROUP_ROWS / 2);
        sum.sub(high.lanewise(LSHL, 16)).sub(blocks << 15).intoArray(dots, outOffset);
    }
}
