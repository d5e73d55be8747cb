package io.lynse.engine.text;

import io.lynse.engine.memtable.SegmentView;
import io.lynse.engine.memtable.ViewPart;
import io.lynse.engine.postings.InvertedIndex;
import io.lynse.engine.postings.TermDictionary;
import io.lynse.engine.postings.WorkTimer;
import io.lynse.engine.text.QueryTerms.QueryTerm;

import org.apache.lucene.util.Accountable;
import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

import java.util.List;

/** The postings, document lengths and score bounds of a range of rows. Thread-safe. */
final class TextIndex implements Accountable {
    /** Sums the statistics of several indexes. */
    static final class Totals {
        long documents;
        long tokens;
        final long[] documentFrequencies;

        Totals(int terms) {
            documentFrequencies = new long[terms];
        }
    }

    private final InvertedIndex postings;
    private final int[] lengths;
    private final float[] frequencyMax;
    private final float[] densityMax;
    private final int documents;
    private final long tokens;
    // The slices of the latest search without a filter and the latest search with one.
    private volatile @Nullable CorpusSlice unfiltered;
    private volatile @Nullable CorpusSlice filtered;

    /**
     * @param lengths the number of tokens in each row
     */
    TextIndex(InvertedIndex postings, int[] lengths) {
        this.postings = postings;
        this.lengths = lengths;
        frequencyMax = new float[postings.termCount()];
        densityMax = new float[postings.termCount()];
        for (int term = 0; term < frequencyMax.length; term++) {
            for (int position = postings.start(term); position < postings.end(term); position++) {
                float frequency = postings.value(position);
                float density = Math.nextUp(frequency / lengths[postings.row(position)]);
                frequencyMax[term] = Math.max(frequencyMax[term], frequency);
                densityMax[term] = Math.max(densityMax[term], density);
            }
        }
        int withText = 0;
        long total = 0;
        for (int length : lengths) {
            if (length > 0) withText++;
            total += length;
        }
        documents = withText;
        tokens = total;
    }

    InvertedIndex postings() {
        return postings;
    }

    /** Returns the number in the part of the row after the last indexed one. */
    int endRow() {
        return postings.firstRow() + postings.size();
    }

    int length(int row) {
        return lengths[row];
    }

    double scoreMax(Bm25 bm25, int term, double weight) {
        return bm25.scoreMax(weight, frequencyMax[term], densityMax[term]);
    }

    /** Returns the approximate heap size, with one byte per row for the cached slices. */
    @Override
    public long ramBytesUsed() {
        return postings.ramBytesUsed()
                + 5L * lengths.length
                + 2L * Float.BYTES * frequencyMax.length;
    }

    /**
     * Adds the statistics of the live rows that pass the filter.
     *
     * @param selected the rows of the part that pass the filter, or null if there is no filter
     */
    void addStatistics(
            ViewPart part,
            @Nullable FixedBitSet selected,
            List<QueryTerm> terms,
            Totals totals,
            WorkTimer timer) {
        CorpusSlice slice = slice(part, selected);
        totals.documents += slice == null ? documents : slice.documents();
        totals.tokens += slice == null ? tokens : slice.tokens();
        for (int i = 0; i < terms.size(); i++) {
            int term = postings.find(terms.get(i).bytes());
            if (term == TermDictionary.ABSENT) continue;
            int all = postings.end(term) - postings.start(term);
            timer.spend(all);
            totals.documentFrequencies[i] += slice == null ? all : slice.documentFrequency(term);
        }
    }

    /** Returns null if all rows count. */
    private @Nullable CorpusSlice slice(ViewPart part, @Nullable FixedBitSet selected) {
        CorpusSlice cached = selected == null ? unfiltered : filtered;
        if (cached != null && cached.isFor(part, selected)) return cached;
        if (selected == null && part instanceof SegmentView segment && segment.isAllLive()) {
            return null;
        }
        var slice = new CorpusSlice(postings, lengths, part, selected);
        if (selected == null) {
            unfiltered = slice;
        } else {
            filtered = slice;
        }
        return slice;
    }
}
