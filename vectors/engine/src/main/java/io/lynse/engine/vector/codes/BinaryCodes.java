package io.lynse.engine.vector.codes;

import io.lynse.compute.ComputePool;
import io.lynse.engine.vector.Distances;
import io.lynse.engine.vector.kernels.AcceptRows;
import io.lynse.engine.vector.kernels.ScanKernels;
import io.lynse.model.index.Metric;

import org.apache.lucene.util.SparseFixedBitSet;

import java.io.IOException;

/**
 * Packed bits for the Hamming, Jaccard and Dice distances. They give exact scores, so they are
 * copied to the heap, where a later corruption of the file cannot change them. The file has the
 * int64 words of each slot.
 */
final class BinaryCodes implements RowCodes {

    private static final int PAGE_SLOTS = 1_024;

    /** Distances that differ by less than this may be equal in float32. */
    private static final double TOLERANCE = 1e-6;

    private final Metric metric;
    private final SlotRows slots;
    private final int words;
    private final long[][] pages;

    BinaryCodes(Metric metric, int dimension, SlotRows slots, CodeInput in) {
        this.metric = metric;
        this.slots = slots;
        words = Math.ceilDiv(dimension, Long.SIZE);
        pages = new long[Math.ceilDiv(slots.size(), PAGE_SLOTS)][];
        for (int page = 0; page < pages.length; page++)
            pages[page] =
                    in.readLongs(Math.min(PAGE_SLOTS, slots.size() - page * PAGE_SLOTS) * words);
    }

    static void write(SourceVectors source, SlotRows slots, CodeOutput out, Runnable checkCancelled)
            throws IOException {
        for (int slot = 0; slot < slots.size(); slot++) {
            if (slot % PAGE_SLOTS == 0) checkCancelled.run();
            for (long word : pack(source.vector(slots.row(slot)))) out.out().writeLong(word);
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
        long[] bits = pack(query.vector());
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

    private static long[] pack(float[] vector) {
        var bits = new long[Math.ceilDiv(vector.length, Long.SIZE)];
        for (int i = 0; i < vector.length; i++)
            bits[i / Long.SIZE] |= (vector[i] > Distances.BIT_THRESHOLD ? 1L : 0L) << i;
        return bits;
    }
}
