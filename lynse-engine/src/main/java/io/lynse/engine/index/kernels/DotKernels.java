package io.lynse.engine.index.kernels;

import static jdk.incubator.vector.VectorOperators.ASHR;
import static jdk.incubator.vector.VectorOperators.B2S;
import static jdk.incubator.vector.VectorOperators.LSHL;

import jdk.incubator.vector.ByteVector;
import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.ShortVector;

import java.lang.foreign.MemorySegment;

/**
 * Computes exact integer dot products between one group of rows and one or four queries.
 *
 * <p>The Vector API has no multiply-add for bytes. Bytes are therefore widened to shorts, and up to
 * four products are summed as shorts before they are widened to ints. Row codes are at most 127 and
 * query codes at most 63 in magnitude, so the sum is at most 4 * 127 * 63 = 32,004, which fits.
 *
 * <p>The widening to ints needs no unpacking. Each int lane holds two shorts, {@code int = 65,536 *
 * high + low}, where low is biased by 32,768 to make it non-negative. The loop accumulates the ints
 * and, with one shift, their high halves. The sum of the low halves is derived once at the end, and
 * is exact even if the sums wrap around. For this reason, even lanes hold the first half of the
 * group and odd lanes hold the second (see {@link QuantizedVectors}), so that the results come out
 * in row order.
 *
 * <p>These alternatives were slower on 61,436 x 384: float FMA (1.1-1.6 times), an untransposed
 * layout (1.1-1.5 times), summing two products instead of four (1.2-1.5 times with AVX-512, equal
 * with AVX2), and queries pre-expanded to vectors (up to 1.7 times).
 *
 * <p>Keep each loop method small. C2 stops inlining at a node limit, and every vector is then
 * boxed. Summing four products for four queries was eight times slower than the pairs used below,
 * and the pairs were five times slower when the same method also unpacked the sums.
 */
final class DotKernels {

    /** The number of queries that {@link #dotFour} processes. */
    static final int TILE = 4;

    /** The largest magnitude of a query code. */
    static final int QUERY_MAX = 63;

    private static final ShortVector BIAS =
            IntVector.broadcast(Lanes.INTS, 1 << 15).reinterpretAsShorts();

    private DotKernels() {}

    /**
     * Computes the dot products of a group with one query.
     *
     * @param offset the byte offset of the group
     * @param query one code per component, zero-padded like the rows
     * @param dots receives one result per row of the group, starting at {@code into}
     */
    static void dotOne(
            MemorySegment memory, long offset, short[] query, int[] dots, int outOffset) {
        sumOne(memory, offset, query, dots, outOffset);
        extractLowSums(query.length / 4, dots, outOffset);
    }

    private static void sumOne(
            MemorySegment memory, long offset, short[] query, int[] dots, int outOffset) {
        IntVector sum = IntVector.zero(Lanes.INTS);
        IntVector high = sum;
        int rows = Lanes.GROUP_ROWS;
        for (int i = 0; i < query.length; i += 4) {
            long from = offset + (long) i * rows;
            ShortVector a =
                    codes(memory, from)
                            .mul(broadcast(query[i]))
                            .add(codes(memory, from + rows).mul(broadcast(query[i + 1])));
            ShortVector b =
                    codes(memory, from + 2L * rows)
                            .mul(broadcast(query[i + 2]))
                            .add(codes(memory, from + 3L * rows).mul(broadcast(query[i + 3])));
            IntVector pairs = a.add(b).add(BIAS).reinterpretAsInts();
            sum = sum.add(pairs);
            high = high.add(pairs.lanewise(ASHR, 16));
        }
        sum.intoArray(dots, outOffset);
        high.intoArray(dots, outOffset + rows / 2);
    }

    /**
     * Computes the dot products of a group with four queries, reading and widening the row codes
     * only once.
     *
     * @param queries the query codes in the layout of {@link #interleave}
     * @param dots receives the results of all rows for the first query, then for the second, and so
     *     on
     */
    static void dotFour(
            MemorySegment memory, long offset, short[] queries, int[] dots, int outOffset) {
        sumFour(memory, offset, queries, dots, outOffset);
        int steps = queries.length / (2 * TILE);
        for (int i = 0; i < TILE; i++) {
            extractLowSums(steps, dots, outOffset + i * Lanes.GROUP_ROWS);
        }
    }

    private static void sumFour(
            MemorySegment memory, long offset, short[] queries, int[] dots, int outOffset) {
        IntVector sum0 = IntVector.zero(Lanes.INTS);
        IntVector sum1 = sum0;
        IntVector sum2 = sum0;
        IntVector sum3 = sum0;
        IntVector high0 = sum0;
        IntVector high1 = sum0;
        IntVector high2 = sum0;
        IntVector high3 = sum0;
        int rows = Lanes.GROUP_ROWS;
        long from = offset;
        for (int i = 0; i < queries.length; i += 2 * TILE, from += 2L * rows) {
            ShortVector a = codes(memory, from);
            ShortVector b = codes(memory, from + rows);
            IntVector pairs =
                    a.mul(broadcast(queries[i]))
                            .add(b.mul(broadcast(queries[i + 1])))
                            .add(BIAS)
                            .reinterpretAsInts();
            sum0 = sum0.add(pairs);
            high0 = high0.add(pairs.lanewise(ASHR, 16));
            pairs =
                    a.mul(broadcast(queries[i + 2]))
                            .add(b.mul(broadcast(queries[i + 3])))
                            .add(BIAS)
                            .reinterpretAsInts();
            sum1 = sum1.add(pairs);
            high1 = high1.add(pairs.lanewise(ASHR, 16));
            pairs =
                    a.mul(broadcast(queries[i + 4]))
                            .add(b.mul(broadcast(queries[i + 5])))
                            .add(BIAS)
                            .reinterpretAsInts();
            sum2 = sum2.add(pairs);
            high2 = high2.add(pairs.lanewise(ASHR, 16));
            pairs =
                    a.mul(broadcast(queries[i + 6]))
                            .add(b.mul(broadcast(queries[i + 7])))
                            .add(BIAS)
                            .reinterpretAsInts();
            sum3 = sum3.add(pairs);
            high3 = high3.add(pairs.lanewise(ASHR, 16));
        }
        int half = rows / 2;
        sum0.intoArray(dots, outOffset);
        high0.intoArray(dots, outOffset + half);
        sum1.intoArray(dots, outOffset + rows);
        high1.intoArray(dots, outOffset + rows + half);
        sum2.intoArray(dots, outOffset + 2 * rows);
        high2.intoArray(dots, outOffset + 2 * rows + half);
        sum3.intoArray(dots, outOffset + 3 * rows);
        high3.intoArray(dots, outOffset + 3 * rows + half);
    }

    /**
     * Interleaves four queries for {@link #dotFour}: for each pair of components, two codes of each
     * query. Missing queries are all zeros.
     */
    static short[] interleave(short[][] queries, int from) {
        int components = queries[from].length;
        var interleaved = new short[components * TILE];
        for (int query = 0; query < TILE && from + query < queries.length; query++) {
            for (int i = 0; i < components; i++) {
                interleaved[(i / 2 * TILE + query) * 2 + i % 2] = queries[from + query][i];
            }
        }
        return interleaved;
    }

    private static ShortVector codes(MemorySegment memory, long offset) {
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
    private static void extractLowSums(int steps, int[] dots, int outOffset) {
        IntVector sum = IntVector.fromArray(Lanes.INTS, dots, outOffset);
        IntVector high = IntVector.fromArray(Lanes.INTS, dots, outOffset + Lanes.GROUP_ROWS / 2);
        sum.sub(high.lanewise(LSHL, 16)).sub(steps << 15).intoArray(dots, outOffset);
    }
}
