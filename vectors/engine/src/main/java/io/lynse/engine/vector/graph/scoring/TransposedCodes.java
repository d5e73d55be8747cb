package io.lynse.engine.vector.graph.scoring;

import static io.lynse.engine.vector.graph.scoring.TransposedKernel.ROWS;
import static io.lynse.engine.vector.graph.scoring.TransposedKernel.TERMS;

import io.lynse.model.index.Metric;

import org.apache.lucene.util.Accountable;
import org.apache.lucene.util.FixedBitSet;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.function.LongConsumer;

/**
 * A contiguous copy of the high digits of selected rows, in the blocks of {@link TransposedKernel}.
 * It is on the heap, and is valid only with the codes that it was copied from. Immutable.
 *
 * <p>Four terms per row give an upper bound for its <em>closeness</em> to a query. For inner
 * product, that is the score. Otherwise it is {@code q * x - x * x / 2} for the centered vectors,
 * which orders the rows like their distance. The bound follows from the Cauchy-Schwarz inequality,
 * and is linear in the terms, so SIMD computes it too.
 */
public final class TransposedCodes implements Accountable {

    // The terms of a row. ERROR bounds the distance of the high digits from the original row, and
    // RADIUS bounds the distance of the original row from the center.
    static final int STEP = 0;
    static final int ERROR = 1;
    static final int RADIUS = 2;
    static final int OFFSET = 3;

    /**
     * The relative allowance for float32 rounding, in the bound and in a full vector's distance.
     */
    static final double ROUNDING = 4 * VectorScorer.RELATIVE_ERROR;

    /** The arrays of a page are far below G1's limit for humongous objects. */
    private static final int PAGE_WORDS = 1 << 18;

    /** A block's share of the array headers and references. */
    private static final int BLOCK_OVERHEAD_BYTES = 48;

    private final int[] rows;
    private final int words;
    private final int pageBlocks;
    private final short[][][] pages;
    private final float[][] terms;
    private final long bytes;

    /**
     * @param selected at least one row
     * @param reserve receives the size before it is allocated, and then 0 for each block. It throws
     *     to cancel the work.
     */
    public TransposedCodes(GraphCodes codes, FixedBitSet selected, LongConsumer reserve) {
        int count = selected.cardinality();
        int blockCount = Math.ceilDiv(count, ROWS);
        words = codes.rowBytes() / 4;
        pageBlocks = Math.max(1, PAGE_WORDS / ROWS / words);
        var plane = new short[words];
        long rowBytes = (long) words * Short.BYTES + TERMS * Float.BYTES + Integer.BYTES;
        bytes = blockCount * (ROWS * rowBytes + BLOCK_OVERHEAD_BYTES);
        reserve.accept(bytes);
        rows = new int[count];
        pages = new short[Math.ceilDiv(blockCount, pageBlocks)][][];
        for (int page = 0; page < pages.length; page++) {
            int blocks = Math.min(pageBlocks, blockCount - page * pageBlocks);
            pages[page] = TransposedKernel.newPage(blocks, words);
        }
        terms = new float[blockCount][ROWS * TERMS];
        int row = -1;
        for (int i = 0; i < count; i++) {
            if (i % ROWS == 0) reserve.accept(0);
            row = selected.nextSetBit(row + 1);
            rows[i] = row;
            long offset = (long) row * codes.rowBytes();
            MemorySegment.copy(
                    codes.codes(), ValueLayout.JAVA_SHORT, offset, plane, 0, plane.length);
            TransposedKernel.transpose(
                    plane, pages[i / ROWS / pageBlocks], i % (pageBlocks * ROWS));
            setTerms(codes, row, terms[i / ROWS], i % ROWS);
        }
    }

    private static void setTerms(GraphCodes codes, int row, float[] terms, int at) {
        double radius = codes.radius(row);
        if (!CodeScorer.isSafe(radius) || !CodeScorer.isSafe(codes.inverseNorm(row))) {
            // The bound could overflow or underflow. An infinite bound never excludes the row.
            terms[RADIUS * ROWS + at] = Float.POSITIVE_INFINITY;
            return;
        }
        double error = codes.error(row);
        double radiusMin = Math.max(0, radius - error);
        double offset =
                codes.metric() == Metric.IP
                        ? codes.alongCenter(row)
                        : (1 - ROUNDING) * radiusMin * radiusMin;
        terms[STEP * ROWS + at] = (float) codes.coarseStep(row);
        terms[ERROR * ROWS + at] = (float) ((1 + ROUNDING) * (codes.coarseError(row) + error));
        terms[RADIUS * ROWS + at] = (float) (radius + error);
        terms[OFFSET * ROWS + at] = (float) offset;
    }

    @Override
    public long ramBytesUsed() {
        return bytes;
    }

    int size() {
        return rows.length;
    }

    /** Returns the row of the segment at a position in this copy. */
    int row(int position) {
        return rows[position];
    }

    /** Computes the inner products of a kernel's query and the rows of a block. */
    void multiply(TransposedKernel kernel, int block, int[] dots) {
        kernel.dots(pages[block / pageBlocks], block % pageBlocks, dots);
    }

    float[] terms(int block) {
        return terms[block];
    }
}
