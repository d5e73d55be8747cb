package io.lynse.engine.sparse;

import io.lynse.engine.memtable.PartRows;
import io.lynse.engine.memtable.SegmentView;
import io.lynse.engine.memtable.ViewPart;
import io.lynse.engine.postings.InvertedIndex;
import io.lynse.engine.postings.TermDictionary;
import io.lynse.engine.postings.WorkTimer;
import io.lynse.model.attachment.SparseStatistics;
import io.lynse.model.attachment.SparseVector;

import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Arrays;

/** Adds up the {@link SparseStatistics} of one query over the parts of a view. Not thread-safe. */
final class FrequencyCounter {

    private final long[] indices;
    private final long[] frequencies;
    private final WorkTimer timer;
    private long rows;

    FrequencyCounter(SparseVector query, WorkTimer timer) {
        indices = new long[query.size()];
        Arrays.setAll(indices, query::index);
        frequencies = new long[query.size()];
        this.timer = timer;
    }

    /**
     * Counts the live rows of a segment with its indexes, which also contain the other rows.
     *
     * @param corpus the rows that count if they are live, or null for all
     * @param sparseRows the rows that have a sparse vector
     */
    void addIndexed(
            SegmentView segment,
            @Nullable FixedBitSet corpus,
            InvertedIndex index,
            FixedBitSet sparseRows) {
        boolean allCount = corpus == null && segment.isAllLive();
        if (allCount) {
            rows += sparseRows.cardinality();
        } else {
            timer.spend(segment.size());
            for (int row = 0; row < segment.size(); row++) {
                if (sparseRows.get(row) && counts(segment, corpus, row)) rows++;
            }
        }
        for (int i = 0; i < indices.length; i++) {
            int term = index.find(SparseIndexKey.term(indices[i]));
            if (term == TermDictionary.ABSENT) continue;
            int postings = index.end(term) - index.start(term);
            if (allCount) {
                frequencies[i] += postings;
                continue;
            }
            timer.spend(postings);
            for (int position = index.start(term); position < index.end(term); position++) {
                if (counts(segment, corpus, index.row(position))) frequencies[i]++;
            }
        }
    }

    /** Counts the live rows of a part by reading their vectors. */
    void addScanned(ViewPart part, @Nullable FixedBitSet corpus, SparseField field)
            throws IOException {
        PartRows reader = part.rows();
        for (int row = 0; row < part.size(); row++) {
            if (!counts(part, corpus, row)) continue;
            SparseVector vector = field.of(reader.attachments(row));
            timer.spend(1 + vector.size());
            if (vector.size() > 0) rows++;
            for (int i = 0; i < vector.size(); i++) {
                int match = Arrays.binarySearch(indices, vector.index(i));
                if (match >= 0) frequencies[match]++;
            }
        }
    }

    private static boolean counts(ViewPart part, @Nullable FixedBitSet corpus, int row) {
        return (corpus == null || corpus.get(row)) && part.isLive(row);
    }

    SparseStatistics statistics() {
        return new SparseStatistics(rows, Arrays.stream(frequencies).boxed().toList());
    }
}
