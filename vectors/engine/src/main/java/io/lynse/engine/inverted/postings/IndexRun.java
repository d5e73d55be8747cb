package io.lynse.engine.inverted.postings;

import org.apache.lucene.util.Bits;
import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

/** An index whose rows become consecutive rows of a merged index, without the deleted ones. */
public final class IndexRun {

    static final int DELETED = -1;

    final InvertedIndex index;

    private final int rows;
    private final long @Nullable [] kept;

    /** The number of kept rows before each word of {@link #kept}. */
    private final int[] ranks;

    /**
     * Creates a run.
     *
     * @param keptRows the rows that the merged index has, or null for all
     */
    public IndexRun(InvertedIndex index, @Nullable Bits keptRows) {
        this.index = index;
        if (keptRows == null) {
            kept = null;
            ranks = new int[0];
            rows = index.size();
            return;
        }
        long[] words = FixedBitSet.copyOf(keptRows).getBits();
        ranks = new int[words.length + 1];
        for (int i = 0; i < words.length; i++) ranks[i + 1] = ranks[i] + Long.bitCount(words[i]);
        kept = words;
        rows = ranks[words.length];
    }

    int rows() {
        return rows;
    }

    /** Returns the number of a row among the kept rows, or {@link #DELETED}. */
    int rank(int row) {
        if (kept == null) return row;
        long word = kept[row >>> 6];
        long bit = 1L << row;
        return (word & bit) == 0 ? DELETED : ranks[row >>> 6] + Long.bitCount(word & (bit - 1));
    }

    /** Returns the most that this run adds to the size of a file. */
    public long fileBytesMax() {
        return index.start(index.termCount()) * index.stride * Integer.BYTES
                + index.termBytes()
                + (long) index.termCount() * IndexFile.TABLE_ENTRY_BYTES;
    }
}
