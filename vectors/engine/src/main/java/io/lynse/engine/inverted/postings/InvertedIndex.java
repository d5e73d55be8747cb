package io.lynse.engine.inverted.postings;

import com.google.errorprone.annotations.concurrent.GuardedBy;

import org.apache.lucene.util.Accountable;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.BytesRefBuilder;
import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/**
 * An immutable inverted index over a range of the rows of one part, on the heap or in a mapped
 * file. A posting is a row and an optional value, such as a term frequency. Rows are numbered from
 * the start of the range.
 *
 * <p>Terms are numbered in the order of their unsigned bytes. All postings form one sequence,
 * sorted by term and then by row. The postings of a range of terms are therefore adjacent: counting
 * them takes constant time, and they can be read in either direction.
 */
public abstract sealed class InvertedIndex implements Accountable permits HeapIndex, IndexFile {

    /** The number of postings that loops read at once. */
    static final int BLOCK_POSTINGS = 512;

    /** The ints per posting: the row, and the bits of its value if it has one. */
    final int stride;

    private final int firstRow;
    private final int size;
    private final int termCount;

    @GuardedBy("this")
    private @Nullable LiveCounts liveCounts;

    InvertedIndex(int firstRow, int size, int termCount, int stride) {
        this.firstRow = firstRow;
        this.size = size;
        this.termCount = termCount;
        this.stride = stride;
    }

    /**
     * Returns a reader for one request and thread, which verifies each block of a file that it
     * reads. A read that selects, counts or orders rows must use it. Scoring does not, because its
     * random reads would each cost a block, and it only ranks rows that are already selected.
     */
    public InvertedIndex verified() {
        return this;
    }

    /** Returns the position of a term's first posting. {@link #termCount} gives the end of all. */
    public abstract long start(int term);

    /** Returns the bytes of a term, which are valid until the buffer changes. */
    public abstract BytesRef term(int term, BytesRefBuilder buffer);

    /** Returns the largest value of a term, or infinity if any of its values is negative. */
    public abstract float valueBound(int term);

    static float widenBound(float bound, float value) {
        if (value < 0) return Float.POSITIVE_INFINITY;
        return value > bound ? value : bound;
    }

    /** Returns the total length of all terms. */
    abstract long termBytes();

    abstract int postingInt(long offset);

    /** Copies postings to the start of an array, with {@link #stride} ints each. */
    abstract void read(long position, int count, int[] into);

    /** Returns the number that row 0 of this index has in the part. */
    public final int firstRow() {
        return firstRow;
    }

    /** Returns the number of rows, including those without postings. */
    public final int size() {
        return size;
    }

    public final int termCount() {
        return termCount;
    }

    /** Returns the position after the last posting of a term. */
    public final long end(int term) {
        return start(term + 1);
    }

    /** Returns the number of rows with a term. */
    public final int count(int term) {
        return (int) (end(term) - start(term));
    }

    /** Returns the counts of the live rows. The index must cover a whole segment. */
    LiveCounts liveCounts(FixedBitSet live) {
        synchronized (this) {
            liveCounts = liveCounts == null ? new LiveCounts(size, live) : liveCounts.next(live);
            return liveCounts;
        }
    }

    public final int row(long position) {
        return postingInt(position * stride);
    }

    public final float value(long position) {
        return Float.intBitsToFloat(postingInt(position * stride + 1));
    }

    /** Returns the number of a term, or {@link TermDictionary#ABSENT}. */
    public final int find(BytesRef target) {
        int term = search(target, Integer.MAX_VALUE, /* skipEqual= */ false);
        boolean found = term < termCount && term(term, new BytesRefBuilder()).bytesEquals(target);
        return found ? term : TermDictionary.ABSENT;
    }

    /**
     * Returns the first term that is at least the target, or greater if {@code skipEqual} is set.
     *
     * @param prefixBytes how many bytes of each term to compare
     */
    public int search(BytesRef target, int prefixBytes, boolean skipEqual) {
        var buffer = new BytesRefBuilder();
        int low = 0;
        int high = termCount;
        while (low < high) {
            int middle = (low + high) >>> 1;
            BytesRef term = term(middle, buffer);
            int order =
                    Arrays.compareUnsigned(
                            term.bytes,
                            term.offset,
                            term.offset + Math.min(term.length, prefixBytes),
                            target.bytes,
                            target.offset,
                            target.offset + target.length);
            if (order < 0 || (order == 0 && skipEqual)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Returns the term of a posting. */
    public int termAt(long position) {
        int low = 0;
        int high = termCount - 1;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (end(middle) <= position) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Sets the rows of the part that have a term from {@code fromTerm} up to {@code toTerm}. */
    public final void addRows(int fromTerm, int toTerm, FixedBitSet rows) {
        long position = start(fromTerm);
        long end = start(toTerm);
        var block = new int[blockSize(position, end) * stride];
        for (; position < end; position += BLOCK_POSTINGS) {
            int count = blockSize(position, end);
            read(position, count, block);
            for (int i = 0; i < count; i++) rows.set(firstRow + block[i * stride]);
        }
    }

    static int blockSize(long position, long end) {
        return (int) Math.min(BLOCK_POSTINGS, end - position);
    }

    /**
     * Returns the first position from {@code from} up to {@code end} whose row is at least the
     * target, or {@code end}. It gallops, because the target is usually close.
     */
    final long advance(long from, long end, int target) {
        long low = from;
        long high = from;
        for (long step = 1; high < end && row(high) < target; step *= 2) {
            low = high + 1;
            high += Math.min(step, end - high);
        }
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (row(middle) < target) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
