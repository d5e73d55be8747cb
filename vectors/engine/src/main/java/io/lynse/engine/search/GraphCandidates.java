package io.lynse.engine.search;

import io.lynse.engine.index.hnsw.GraphSearch;
import io.lynse.engine.index.hnsw.HnswIndex;
import io.lynse.engine.memtable.SegmentView;
import io.lynse.engine.memtable.VectorPart;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.stream.IntStream;

/** Selects candidates with the graph of a segment. */
record GraphCandidates(HnswIndex index) implements ApproximateIndex {

    /** Visiting one graph node takes as long as scanning this many rows. */
    private static final int ROWS_PER_VISIT = 15;

    @Override
    public int @Nullable [] candidates(
            SearchedPart part, float[] query, int k, int beam, float worstScore)
            throws IOException {
        int width = width(part, k, beam);
        if (!usesGraph(part, width)) return null;
        return GraphSearch.candidates(
                ((SegmentView) part.part()).reader(), query, width, k, part.bits(), part.size());
    }

    @Override
    public long cost(SearchedPart part, int k, int beam) {
        int width = width(part, k, beam);
        int rows = part.part().size();
        if (!usesGraph(part, width)) return rows;
        // The fewer rows are accepted, the more nodes the search visits.
        return (long) Math.min(rows, (double) graphCost(width) * rows / Math.max(1, part.size()));
    }

    @Override
    public @Nullable IntStream duplicatesOf(VectorPart part, int candidate) throws IOException {
        return GraphSearch.duplicatesOf(((SegmentView) part).reader(), candidate);
    }

    @Override
    public double duplicateTolerance(int dimension) {
        return GraphSearch.duplicateTolerance(index.graph().metric(), dimension);
    }

    private int width(SearchedPart part, int k, int beam) {
        double factor =
                part.part() instanceof SegmentView segment
                        ? GraphSearch.beamFactor(segment.reader())
                        : 1;
        return index.width(k, beam, factor);
    }

    /** A selective filter makes a scan faster than a graph search. */
    private boolean usesGraph(SearchedPart part, int width) {
        return (part.selected() == null || part.size() > graphCost(width))
                && part.part() instanceof SegmentView segment
                && GraphSearch.hasGraph(segment.reader(), index.graph().metric());
    }

    static long graphCost(int width) {
        return GraphSearch.expectedVisits(width) * ROWS_PER_VISIT;
    }
}
