package io.lynse.engine.inverted.postings;

import io.lynse.engine.view.ViewPart;

import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * The live rows of a part that pass a filter. It counts their postings in a time that depends on
 * the smallest of the postings, the included rows and the excluded rows. Immutable.
 */
public final class CountedRows {

    /** Finding one row among postings takes as long as reading this many postings. */
    static final int POSTINGS_PER_PROBE = 32;

    private final int partSize;
    private final int count;

    /** Null if all rows are included. */
    private final @Nullable FixedBitSet included;

    /** The included or the excluded rows, if either are few. */
    private final int @Nullable [] minority;

    /**
     * Finds the rows.
     *
     * @param selected the rows that pass the filter, or null if there is no filter
     */
    public CountedRows(ViewPart part, @Nullable FixedBitSet selected) {
        this(part.size(), intersection(part.liveRows(), selected));
    }

    CountedRows(int partSize, @Nullable FixedBitSet rows) {
        this.partSize = partSize;
        count = rows == null ? partSize : rows.cardinality();
        included = count == partSize ? null : rows;
        minority = included == null ? null : listMinority(included, count, partSize);
    }

    private static @Nullable FixedBitSet intersection(
            @Nullable FixedBitSet live, @Nullable FixedBitSet selected) {
        if (live == null) return selected;
        if (selected == null) return live;
        FixedBitSet rows = live.clone();
        rows.and(selected);
        return rows;
    }

    private static int @Nullable [] listMinority(FixedBitSet included, int count, int size) {
        int few = Math.min(count, size - count);
        if (few > size / POSTINGS_PER_PROBE) return null;
        var rows = new int[few];
        long[] words = included.getBits();
        for (int word = 0, found = 0; found < few; word++) {
            long bits = few == count ? words[word] : ~words[word];
            for (; bits != 0 && found < few; bits &= bits - 1)
                rows[found++] = word * Long.SIZE + Long.numberOfTrailingZeros(bits);
        }
        return rows;
    }

    /** Returns the first included row of the part from the given one on, or the part's size. */
    public int next(int row) {
        return Math.min(
                partSize, included == null || row >= partSize ? row : included.nextSetBit(row));
    }

    /** Returns the excluded rows if they are few, and otherwise null. Do not modify the array. */
    public int @Nullable [] fewExcluded() {
        if (included == null) return new int[0];
        return minority == null || minority.length == count ? null : minority;
    }

    /**
     * Returns the rows that are in exactly one of two instances of a part, or null if there are
     * many.
     */
    public int @Nullable [] fewDifferences(CountedRows other) {
        if (included == null || other.included == null || partSize != other.partSize) return null;
        return difference(included, other.included, partSize / POSTINGS_PER_PROBE);
    }

    /** Returns the rows that are in exactly one set, or null if they exceed the limit. */
    static int @Nullable [] difference(FixedBitSet first, FixedBitSet second, int rowsMax) {
        IntStream.Builder rows = IntStream.builder();
        long[] firstWords = first.getBits();
        long[] secondWords = second.getBits();
        for (int word = 0, found = 0; word < firstWords.length; word++) {
            for (long bits = firstWords[word] ^ secondWords[word]; bits != 0; bits &= bits - 1) {
                if (++found > rowsMax) return null;
                rows.add(word * Long.SIZE + Long.numberOfTrailingZeros(bits));
            }
        }
        return rows.build().toArray();
    }

    public boolean includes(int row) {
        return included == null || included.get(row);
    }

    /** Returns a counter that keeps no results. */
    public TermCounter counter(InvertedIndex index) {
        return (term, work) -> count(index, term, work);
    }

    int count(InvertedIndex index, int term, IntConsumer work) {
        long start = index.start(term);
        long end = index.end(term);
        int all = (int) (end - start);
        if (included == null) return all;
        if (all == partSize) return count;
        if (minority == null || minority.length >= all / POSTINGS_PER_PROBE) {
            work.accept(all);
            return countByReading(index, start, end, included);
        }
        work.accept(minority.length * POSTINGS_PER_PROBE);
        int found = 0;
        for (int row : minority) {
            start = index.advance(start, end, row - index.firstRow());
            if (start < end && index.row(start) == row - index.firstRow()) found++;
        }
        return minority.length == count ? found : all - found;
    }

    private static int countByReading(InvertedIndex index, long start, long end, FixedBitSet rows) {
        var block = new int[InvertedIndex.blockSize(start, end) * index.stride];
        long[] words = rows.getBits();
        int found = 0;
        for (long at = start; at < end; at += InvertedIndex.BLOCK_POSTINGS) {
            int postings = InvertedIndex.blockSize(at, end);
            index.read(at, postings, block);
            for (int i = 0; i < postings; i++) {
                int row = index.firstRow() + block[i * index.stride];
                found += (int) (words[row >>> 6] >>> row) & 1;
            }
        }
        return found;
    }
}
