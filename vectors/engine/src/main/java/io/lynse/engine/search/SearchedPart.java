package io.lynse.engine.search;

import io.lynse.engine.filter.FilteredRows;
import io.lynse.engine.vector.kernels.AcceptRows;
import io.lynse.engine.vector.kernels.RowBatches;
import io.lynse.engine.view.SegmentView;
import io.lynse.engine.view.VectorPart;
import io.lynse.engine.view.ViewPart;

import org.apache.lucene.index.IndexReader.CacheHelper;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * One part of a view, with the rows that a search may return: the live rows that match the filter.
 *
 * @param partIndex the index of the part in the view
 * @param selected the rows that have the vector and match the filter, or null for all
 * @param size an upper bound for the number of rows that may be returned
 */
public record SearchedPart(VectorPart part, int partIndex, @Nullable FixedBitSet selected, int size)
        implements AcceptRows {

    /** Scoring one row individually takes as long as scanning this many. */
    private static final int ROWS_PER_SCORE = 10;

    /** Returns the parts for a search of the main vector, which skips the rows without one. */
    static List<SearchedPart> of(FilteredRows filteredRows) {
        List<ViewPart> parts = filteredRows.view().parts();
        var searched = new ArrayList<SearchedPart>(parts.size());
        for (int i = 0; i < parts.size(); i++) {
            ViewPart part = parts.get(i);
            searched.add(
                    of(part, i, intersection(filteredRows.selected(i), part.rowsWithMainVector())));
        }
        return searched;
    }

    /** Intersects two sets without modifying them. Null stands for all rows. */
    private static @Nullable FixedBitSet intersection(
            @Nullable FixedBitSet a, @Nullable FixedBitSet b) {
        if (a == null || b == null) return a == null ? b : a;
        FixedBitSet both = a.clone();
        both.and(b);
        return both;
    }

    static SearchedPart of(VectorPart part, int partIndex, @Nullable FixedBitSet selected) {
        int live = part.maxLiveRows();
        return new SearchedPart(
                part,
                partIndex,
                selected,
                selected == null ? live : Math.min(live, selected.cardinality()));
    }

    @Override
    public boolean accepts(int row) {
        return (selected == null || selected.get(row)) && part.isLive(row);
    }

    /** Returns the first accepted row at or after {@code from}, or -1 if there is none. */
    public int next(int from) {
        for (int row = from; row < part.size(); row++) {
            if (selected != null) row = selected.nextSetBit(row);
            if (row == DocIdSetIterator.NO_MORE_DOCS) return -1;
            if (part.isLive(row)) return row;
        }
        return -1;
    }

    /** Lists the accepted rows. */
    RowBatches batches() {
        return new RowBatches(part.size(), selected, part.isAllLive() ? null : bits());
    }

    /** Returns whether scoring the selected rows individually is faster than a full scan. */
    public boolean isSparse() {
        return selected != null && (long) size * ROWS_PER_SCORE < part.size();
    }

    /** Returns the work of an exact search, in scanned rows. */
    long scanCost() {
        return isSparse() ? (long) size * ROWS_PER_SCORE : part.size();
    }

    /**
     * Returns an object whose identity stands for the part's vectors and ids. All views of a
     * segment have the same one.
     */
    Object vectorsKey() {
        CacheHelper core =
                part instanceof SegmentView segment ? segment.reader().getCoreCacheHelper() : null;
        return core == null ? part : core.getKey();
    }

    /** Returns the accepted rows, or null if all rows are accepted. */
    public @Nullable Bits bits() {
        if (part.isAllLive()) return selected;
        return new Bits() {
            @Override
            public boolean get(int row) {
                return accepts(row);
            }

            @Override
            public int length() {
                return part.size();
            }
        };
    }
}
