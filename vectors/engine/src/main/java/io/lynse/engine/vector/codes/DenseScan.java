package io.lynse.engine.vector.codes;

import static io.lynse.engine.vector.codes.BlockKernel.ROWS;

import io.lynse.compute.ComputePool;
import io.lynse.engine.vector.kernels.AcceptRows;

import org.apache.lucene.util.ArrayUtil;
import org.apache.lucene.util.SparseFixedBitSet;

import java.io.IOException;
import java.lang.foreign.MemorySegment;

/**
 * Scans {@link DenseCodes} for one query. A row whose estimate beats the k-th best score is
 * re-ranked at once, which raises the threshold. A row that reaches the threshold only with its
 * upper bound is deferred to the end, when the threshold excludes most such rows.
 */
final class DenseScan implements RowCodes.CodeScan {

    /** Limits the memory of a search. A full list is re-ranked early. */
    private static final int DEFERRED_MAX = 1 << 15;

    /** A step scans one block or re-ranks one row. */
    private static final int STEPS_PER_CHECKPOINT = 256;

    /** Computes the float32 score of a row. Higher is better. */
    interface Reranker {
        double score(int row) throws IOException;
    }

    record CodeBlocks(MemorySegment memory, int codeBytes, RowCodes.SlotRows slots, int rows) {
        long offset(int block) {
            return block * ((long) ROWS * codeBytes + ScoreEstimator.BLOCK_BYTES);
        }

        long factors(int block) {
            return offset(block) + (long) ROWS * codeBytes;
        }
    }

    /**
     * @param constant the part of the score that all rows share and the estimator omits
     */
    record QueryEstimates(
            BlockKernel kernel,
            Quantizer.BlockProducts products,
            ScoreEstimator estimator,
            double constant) {}

    private final CodeBlocks blocks;
    private final QueryEstimates query;
    private final Reranker reranker;
    private final AcceptRows accepted;
    private final BestCandidates best;
    private final SparseFixedBitSet reranked;
    private final float[] sums = new float[ROWS];
    private int[] deferredSlots = new int[256];
    private float[] deferredBounds = new float[256];
    private int deferred;
    private int steps;

    /** The lowest useful score, without the constant. */
    private float threshold;

    DenseScan(
            CodeBlocks blocks,
            QueryEstimates query,
            Reranker reranker,
            AcceptRows accepted,
            BestCandidates best) {
        this.blocks = blocks;
        this.query = query;
        this.reranker = reranker;
        this.accepted = accepted;
        this.best = best;
        reranked = new SparseFixedBitSet(blocks.rows);
        threshold = (float) (best.threshold() - query.constant);
    }

    @Override
    public void scan(int from, int to) throws IOException {
        for (int slot = from; slot < to; slot = (slot / ROWS + 1) * ROWS) {
            int block = slot / ROWS;
            step();
            query.products.compute(blocks.memory, blocks.offset(block), sums);
            long selected =
                    query.kernel.select(
                            query.estimator, sums, blocks.memory, blocks.factors(block), threshold);
            selected &= -1L << (slot % ROWS);
            if (to - block * ROWS < ROWS) selected &= (1L << (to % ROWS)) - 1;
            if (selected != 0) consider(block, selected);
        }
    }

    @Override
    public double kthBest() {
        return best.kthBest();
    }

    @Override
    public int[] finish() throws IOException {
        rerankDeferred();
        return best.rows();
    }

    private void consider(int block, long selected) throws IOException {
        long factors = blocks.factors(block);
        for (long rest = selected; rest != 0; rest &= rest - 1) {
            int row = Long.numberOfTrailingZeros(rest);
            int slot = block * ROWS + row;
            if (query.estimator.estimate(sums, blocks.memory, factors, row) >= threshold) {
                rerank(slot);
                continue;
            }
            if (deferred == DEFERRED_MAX) rerankDeferred();
            deferredSlots = ArrayUtil.grow(deferredSlots, deferred + 1);
            deferredBounds = ArrayUtil.grow(deferredBounds, deferred + 1);
            deferredSlots[deferred] = slot;
            deferredBounds[deferred++] =
                    query.estimator.upperBound(sums, blocks.memory, factors, row);
        }
    }

    private void step() {
        if (++steps % STEPS_PER_CHECKPOINT == 0) ComputePool.checkpoint();
    }

    private void rerankDeferred() throws IOException {
        for (int i = 0; i < deferred; i++) {
            if (deferredBounds[i] >= threshold) rerank(deferredSlots[i]);
        }
        deferred = 0;
    }

    private void rerank(int slot) throws IOException {
        int row = blocks.slots.row(slot);
        if (!accepted.accepts(row) || reranked.getAndSet(row)) return;
        step();
        best.offer(row, reranker.score(row));
        threshold = (float) (best.threshold() - query.constant);
    }
}
