package io.lynse.engine.inverted.postings;

import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.BytesRefBuilder;

/** An inverted index in arrays, for few rows. */
final class HeapIndex extends InvertedIndex {

    private final byte[] terms;
    private final int[] termStarts;
    private final int[] postings;
    private final int[] starts;

    HeapIndex(
            int firstRow,
            int size,
            int stride,
            byte[] terms,
            int[] termStarts,
            int[] postings,
            int[] starts) {
        super(firstRow, size, starts.length - 1, stride);
        this.terms = terms;
        this.termStarts = termStarts;
        this.postings = postings;
        this.starts = starts;
    }

    @Override
    public long start(int term) {
        return starts[term];
    }

    @Override
    public BytesRef term(int term, BytesRefBuilder buffer) {
        return new BytesRef(terms, termStarts[term], termStarts[term + 1] - termStarts[term]);
    }

    @Override
    public float valueBound(int term) {
        float bound = 0;
        for (int at = starts[term]; at < starts[term + 1]; at++)
            bound = widenBound(bound, value(at));
        return bound;
    }

    @Override
    long termBytes() {
        return terms.length;
    }

    @Override
    int postingInt(long offset) {
        return postings[(int) offset];
    }

    @Override
    void read(long position, int count, int[] into) {
        System.arraycopy(postings, (int) position * stride, into, 0, count * stride);
    }

    @Override
    public long ramBytesUsed() {
        return terms.length + Integer.BYTES * (2L * starts.length + postings.length);
    }
}
