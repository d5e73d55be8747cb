package io.lynse.engine.search;

import io.lynse.engine.vector.hnsw.GraphSearch;
import io.lynse.engine.vector.hnsw.HnswIndex;
import io.lynse.engine.vector.hnsw.SegmentGraph;
import io.lynse.engine.view.SegmentView;
import io.lynse.engine.view.VectorPart;

import org.apache.lucene.util.IOFunction;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Objects;
import java.util.stream.IntStream;

/** Selects candidates with the graph of a segment. */
record GraphCandidates(HnswIndex index) implements ApproximateIndex {

    /** Visiting one graph node takes as long as scanning this many rows. */
    private static final int ROWS_PER_VISIT = 15;

    /** The same for a graph that is loaded with its codes. */
    private static final int ROWS_PER_CODE_VISIT = 5;

    /** Scanning the code of one selected row takes as long as scanning this many rows. */
    static final int ROWS_PER_CODE = 2;

    /** Still wider than the beam with which a build checks that a row is found by its vector. */
    private static final int NARROW_BEAM = 48;

    @Override
    public int @Nullable [] candidates(
            SearchedPart part, float[] query, int k, int beam, float worstScore)
            throws IOException {
        int width = width(part, k, beam);
        if (!usesGraph(part, width)) return null;
        SegmentGraph graph = graph(part.part());
        if (graph != null && graph.hasLinks())
            return GraphSearch.candidates(
                    graph, query, width, k, part.bits(), part.size(), worstScore);
        return GraphSearch.candidates(
                ((SegmentView) part.part()).reader(), query, width, k, part.bits(), part.size());
    }

    /**
     * Searches for half of k with a narrow beam, and in full only if all those rows can enter the
     * result. The result is approximate already, so an exact scan gets no preference.
     */
    @Override
    public int @Nullable [] candidatesOfMinorPart(
            SearchedPart part,
            float[] query,
            int k,
            int beam,
            float worstScore,
            IOFunction<Integer, Boolean> isCompetitive)
            throws IOException {
        SegmentGraph graph = graph(part.part());
        if (graph == null || !graph.hasLinks() || !index.isAutomatic(beam))
            return candidates(part, query, k, beam, worstScore);
        int half = Math.ceilDiv(k, 2);
        int narrow = (int) (graph.beamFactor() * Math.max(NARROW_BEAM, 2.0 * half));
        int[] found =
                GraphSearch.isCodeScanFaster(narrow, part.size(), part.part().size())
                        ? null
                        : GraphSearch.candidates(
                                graph, query, narrow, half, part.bits(), part.size(), worstScore);
        return found == null || count(found, isCompetitive) < half
                ? found
                : candidates(part, query, k, beam, worstScore);
    }

    private static int count(int[] rows, IOFunction<Integer, Boolean> test) throws IOException {
        int count = 0;
        for (int row : rows) {
            if (test.apply(row)) count++;
        }
        return count;
    }

    @Override
    public long cost(SearchedPart part, int k, int beam) {
        int width = width(part, k, beam);
        if (!usesGraph(part, width)) return scanCost(part);
        int rows = part.part().size();
        long visits = GraphSearch.expectedVisits(width, part.size(), rows);
        return Math.min(rows, visits * (hasCodes(part) ? ROWS_PER_CODE_VISIT : ROWS_PER_VISIT));
    }

    @Override
    public String method(SearchedPart part) {
        return "hnsw";
    }

    @Override
    public boolean covers(SearchedPart part) {
        if (part.part() instanceof SegmentView segment)
            return GraphSearch.hasGraph(segment.reader(), index.graph().metric());
        SegmentGraph graph = graph(part.part());
        return graph != null && graph.hasLinks();
    }

    @Override
    public long scanCost(SearchedPart part) {
        if (!hasCodes(part)) return part.scanCost();
        return Math.min(part.scanCost(), (long) ROWS_PER_CODE * part.size());
    }

    @Override
    public @Nullable IntStream duplicatesOf(VectorPart part, int candidate) throws IOException {
        return part instanceof SegmentView segment
                ? GraphSearch.duplicatesOf(segment.reader(), candidate)
                : Objects.requireNonNull(graph(part)).duplicatesOf(candidate);
    }

    @Override
    public double duplicateTolerance(int dimension) {
        return GraphSearch.duplicateTolerance(index.graph().metric(), dimension);
    }

    private @Nullable SegmentGraph graph(VectorPart part) {
        return part.graph(index.graph().metric());
    }

    private boolean hasCodes(SearchedPart part) {
        SegmentGraph graph = graph(part.part());
        return graph != null && graph.hasCodes();
    }

    private int width(SearchedPart part, int k, int beam) {
        SegmentGraph graph = graph(part.part());
        double factor =
                graph == null ? GraphSearch.beamFactorMin(part.part().size()) : graph.beamFactor();
        return index.width(k, beam, factor);
    }

    /** A selective filter makes a scan faster than a graph search. */
    private boolean usesGraph(SearchedPart part, int width) {
        return (part.selected() == null || !isScanFaster(width, part.size(), part.part().size()))
                && covers(part);
    }

    /** A short scan is preferred even if it is a little slower, because it is exact. */
    static boolean isScanFaster(int width, int selectedRows, int rows) {
        return selectedRows <= graphCost(width)
                || GraphSearch.isCodeScanFaster(width, selectedRows, rows);
    }

    static long graphCost(int width) {
        return GraphSearch.expectedVisits(width) * ROWS_PER_VISIT;
    }
}
