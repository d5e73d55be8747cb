package io.lynse.engine.search;

import io.lynse.engine.codeindex.PartVectorValues;
import io.lynse.engine.index.hnsw.DerivedGraph;
import io.lynse.engine.index.hnsw.HnswIndex;
import io.lynse.engine.memtable.SegmentView;
import io.lynse.engine.memtable.VectorPart;
import io.lynse.model.Query;

import org.apache.lucene.util.Bits;
import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.stream.IntStream;

/**
 * The graph of a named field in one segment of a view. It follows the rules of {@link
 * GraphCandidates}.
 */
public record FieldGraph(HnswIndex index, DerivedGraph graph, SegmentView segment) {

    /**
     * Searches the graph. The caller needs the outcome before it scores any row, because only a
     * scan is worth a packed copy of the vectors.
     *
     * @param vectors the field's vectors in the segment
     * @param selected the rows of {@code vectors} that may be returned, or null for all
     * @return the candidates for this query only, or null if the caller should scan
     */
    public @Nullable ApproximateIndex search(
            VectorPart vectors, @Nullable FixedBitSet selected, Query query) throws IOException {
        SearchedPart part = SearchedPart.of(vectors, 0, selected);
        int liveMax = Math.min(part.size(), segment.maxLiveRows());
        int k = query.options().k();
        int width = index.width(k, query.options().beam(), graph.beamFactor());
        if (selected != null && liveMax <= GraphCandidates.graphCost(width)) return null;

        Bits live = selected == null && segment.isAllLive() ? null : part.bits();
        var values = new PartVectorValues(vectors, query.vector().length);
        int[] rows = graph.candidates(values, query.vector(), width, k, live, liveMax);
        return rows == null ? null : new FoundRows(graph, rows);
    }

    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    private record FoundRows(DerivedGraph graph, int[] rows) implements ApproximateIndex {

        @Override
        public int[] candidates(
                SearchedPart part, float[] query, int k, int beam, float worstScore) {
            return rows;
        }

        @Override
        public @Nullable IntStream duplicatesOf(VectorPart part, int candidate) {
            return graph.duplicatesOf(candidate);
        }

        @Override
        public double duplicateTolerance(int dimension) {
            return graph.duplicateTolerance(dimension);
        }
    }
}
