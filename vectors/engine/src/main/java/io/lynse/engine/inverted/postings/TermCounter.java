package io.lynse.engine.inverted.postings;

import io.lynse.engine.view.SegmentView;
import io.lynse.engine.view.ViewPart;

import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

import java.util.function.IntConsumer;

/**
 * Counts the live rows that pass a filter, for the terms of one index. Thread-safe if the index is.
 */
public interface TermCounter {
    /**
     * Returns the exact number of rows with a term.
     *
     * @param work receives the cost, in postings read
     */
    int count(int term, IntConsumer work);

    /**
     * Returns the counter for an index of a part.
     *
     * @param selected the rows that pass the filter, or null if there is no filter
     */
    static TermCounter of(InvertedIndex index, ViewPart part, @Nullable FixedBitSet selected) {
        if (selected == null
                && part instanceof SegmentView
                && part.liveRows() instanceof FixedBitSet live) {
            LiveCounts counts = index.liveCounts(live);
            return (term, work) -> counts.count(index, term, work);
        }
        return new CountedRows(part, selected).counter(index);
    }
}
