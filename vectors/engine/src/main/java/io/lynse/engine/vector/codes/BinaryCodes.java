package io.lynse.engine.vector.codes;

import io.lynse.compute.ComputePool;
import io.lynse.engine.vector.Distances;
import io.lynse.engine.vector.kernels.AcceptRows;
import io.lynse.engine.vector.kernels.ScanKernels;
import io.lynse.model.index.Metric;

import org.apache.lucene.util.SparseFixedBitSet;

import java.io.IOException;

/** Packed bits for the Hamming, Jaccard and Dice distances. They give exact scores. */
final class BinaryCodes implements RowCodes {

    private static final int PAGE_SLOTS = 1_024;

    /** Distances that differ by less than this may be equal in float32. */
    private static final double TOLERANCE = 1e-6;

    private final Metric metric;
    private final SlotRows slots;
    private final int words;
    private final long[][] pages;

    BinaryCodes(Metric metric, SourceVectors source, SlotRows slots, Runnable checkCancelled)
            throws IOException {
        this.metric = metric;
        this.slots = slots;
        words = Math.ceilDiv(source.dimension(), Long.SIZE);
        pages = new long[Math.ceilDiv(slots.size(), PAGE_SLOTS)][PAGE_SLOTS * words];
        for (int slot = 0; slot < slots.size(); slot++) {
            if (slot % PAGE_SLOTS == 0) checkCancelled.run();
            pack(
                    source.vector(slots.row(slot)),
                    pages[slot / PAGE_SLOTS],
                    slot % PAGE_SLOTS * words);
        }
    }

    static long bytes(int dimension, long slots) {
        return (slots + PAGE_SLOTS) * Math.ceilDiv(dimension, Long.SIZE) * Long.BYTES;
    }

    @Override
    public long ramBytesUsed() {
        return (long) pages.length * PAGE_SLOTS * words * Long.BYTES;
    }

    @Override
    public CodeScan search(
            CodeQuery query, SourceVectors source, AcceptRows accepted, ScanKernels kernels) {
        var bits = new long[words];
        pack(query.vector(), bits, 0);
        var best =
                new BestCandidates(
                        Math.min(query.k(), source.size()), -query.worstScore(), TOLERANCE);
        var offered = new SparseFixedBitSet(source.size());
        return new CodeScan() {
            @Override
            public void scan(int from, int to) {
                for (int slot = from; slot < to; slot++) {
                    if (slot % PAGE_SLOTS == 0) ComputePool.checkpoint();
                    double score =
                            -distance(bits, pages[slot / PAGE_SLOTS], slot % PAGE_SLOTS * words);
                    if (score < best.threshold()) continue;
                    int row = slots.row(slot);
                    if (accepted.accepts(row) && !offered.getAndSet(row)) best.offer(row, score);
                }
            }

            @Override
            public double kthBest() {
                return best.kthBest();
            }

            @Override
            public int[] finish() {
                return best.rows();
            }
        };
    }

    private double distance(long[] query, long[] page, int offset) {
        int differing = 0;
        int both = 0;
        for (int i = 0; i < query.length; i++) {
            differing += Long.bitCount(query[i] ^ page[offset + i]);
            both += Long.bitCount(query[i] & page[offset + i]);
        }
        if (metric == Metric.HAMMING || differing == 0) return differing;
        return (double) differing / (differing + (metric == Metric.DICE ? 2 * both : both));
    }

    private static void pack(float[] vector, long[] target, int offset) {
        for (int i = 0; i < vector.length; i++) {
            target[offset + i / Long.SIZE] |= (vector[i] > Distances.BIT_THRESHOLD ? 1L : 0L) << i;
        }
    }
}
