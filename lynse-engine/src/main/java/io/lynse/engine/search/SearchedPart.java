package io.lynse.engine.search;

import io.lynse.engine.filter.Scope;
import io.lynse.engine.index.hnsw.GraphSearch;
import io.lynse.engine.index.kernels.AcceptRows;
import io.lynse.engine.memtable.Part;
import io.lynse.engine.memtable.SegmentView;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

/**
 * One part of a view, and which of its rows a search may find: live ones that the filter selects.
 *
 * @param number   place in the view's parts
 * @param selected null: there is no filter
 * @param size     rows that may be found, at most
 */
record SearchedPart(Part part, int number, @Nullable FixedBitSet selected, int size) implements AcceptRows {

    /** One row is scored alone in the time in which a scan passes over so many. */
    private static final int ROWS_PER_SCORE = 10;

    /** A walk through a graph looks at one row in the time in which a scan passes over so many. */
    private static final int ROWS_PER_VISIT = 15;

    static List<SearchedPart> of(Scope scope) {
        List<Part> parts = scope.view().parts();
        return IntStream.range(0, parts.size()).mapToObj(number -> of(parts.get(number), number, scope.selected(number))).toList();
    }

    private static SearchedPart of(Part part, int number, @Nullable FixedBitSet selected) {
        int live = part instanceof SegmentView segment ? segment.liveAtMost() : part.size();
        return new SearchedPart(part, number, selected, selected == null ? live : Math.min(live, selected.cardinality()));
    }

    @Override
    public boolean accepts(int row) {
        return (selected == null || selected.get(row)) && part.isLive(row);
    }

    /** The first row from there on that may be found; -1: none. */
    int next(int from) {
        for (int row = from; row < part.size(); row++) {
            if (selected != null) row = selected.nextSetBit(row);
            if (row == DocIdSetIterator.NO_MORE_DOCS) return -1;
            if (part.isLive(row)) return row;
        }
        return -1;
    }

    /** Whether it is faster to score these rows one by one than to scan all. */
    boolean isSparse() {
        return selected != null && (long) size * ROWS_PER_SCORE < part.size();
    }

    /** Whether a walk through a graph is shorter than a scan: the fewer rows the filter selects, the more it passes over. */
    boolean isWalked(int beam) {
        return selected == null || size > GraphSearch.visits(beam) * ROWS_PER_VISIT;
    }

    /** As a walk through the segment's graph asks for them; null: all. */
    @Nullable Bits bits() {
        if (selected == null && part instanceof SegmentView segment && segment.isAllLive()) return null;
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
