package io.lynse.engine.inverted.postings;

/** Reads the rows of adjacent postings in batches, in either direction. Not thread-safe. */
public final class PostingBuffer {

    private static final int POSTINGS = 128;

    private final InvertedIndex index;
    private final long end;
    private final int[] buffer;
    private long first = -1;

    public PostingBuffer(InvertedIndex index) {
        this.index = index;
        end = index.start(index.termCount());
        buffer = new int[POSTINGS * index.stride];
    }

    /** Returns the same as {@link InvertedIndex#row}. */
    public int row(long position) {
        long batch = position & -POSTINGS;
        if (batch != first) {
            index.read(batch, (int) Math.min(POSTINGS, end - batch), buffer);
            first = batch;
        }
        return buffer[(int) (position - batch) * index.stride];
    }
}
