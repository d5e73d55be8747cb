package io.lynse.engine.vector.kernels;

import org.apache.lucene.util.Bits;
import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

/** Lists the rows of a scan in ascending order, a batch at a time. Not thread-safe. */
public final class RowBatches {

    /** A batch is complete when it has this many rows. */
    private static final int ROWS_MIN = 48;

    /** The length of the array for a batch. */
    public static final int CAPACITY = ROWS_MIN + Long.SIZE;

    private final int rows;
    private final long @Nullable [] selected;
    private final @Nullable Bits live;
    private int nextWord;

    /**
     * @param selected the rows to list if they are live, or null for all
     * @param live the live rows, or null if all rows are live
     */
    public RowBatches(int rows, @Nullable FixedBitSet selected, @Nullable Bits live) {
        this.rows = rows;
        this.selected = selected == null ? null : selected.getBits();
        this.live = live;
    }

    /** Returns the live rows among the selected ones, or null if all rows are live. */
    public @Nullable Bits live() {
        return live;
    }

    /** Writes the next rows to the start of the array, and returns their number: 0 at the end. */
    public int next(int[] batch) {
        int words = FixedBitSet.bits2words(rows);
        int count = 0;
        int word = nextWord;
        for (; word < words && count < ROWS_MIN; word++) {
            int first = word * Long.SIZE;
            long bits = selected != null ? selected[word] : -1L >>> Math.max(0, first - rows + 64);
            int end = append(bits, first, batch, count);
            count = live == null ? end : retain(live, batch, count, end);
        }
        nextWord = word;
        return count;
    }

    /** Writes four rows at a time, because the CPU cannot predict the number of bits. */
    private static int append(long bits, int first, int[] batch, int from) {
        int end = from + Long.bitCount(bits);
        int at = from;
        long rest = bits;
        do {
            batch[at] = first + Long.numberOfTrailingZeros(rest);
            rest &= rest - 1;
            batch[at + 1] = first + Long.numberOfTrailingZeros(rest);
            rest &= rest - 1;
            batch[at + 2] = first + Long.numberOfTrailingZeros(rest);
            rest &= rest - 1;
            batch[at + 3] = first + Long.numberOfTrailingZeros(rest);
            rest &= rest - 1;
            at += 4;
        } while (rest != 0);
        return end;
    }

    private static int retain(Bits live, int[] batch, int from, int to) {
        int count = from;
        for (int i = from; i < to; i++) {
            if (live.get(batch[i])) batch[count++] = batch[i];
        }
        return count;
    }
}
