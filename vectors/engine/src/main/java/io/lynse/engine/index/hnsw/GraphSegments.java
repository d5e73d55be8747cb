package io.lynse.engine.index.hnsw;

import io.lynse.engine.index.graph.CodeScan;
import io.lynse.engine.index.graph.LoadedGraph;
import io.lynse.engine.index.kernels.RowBatches;
import io.lynse.model.index.Metric;

import org.apache.lucene.index.LeafReader;
import org.jspecify.annotations.Nullable;

import java.io.IOException;

/** Gives scans access to the graph data of a segment. */
public final class GraphSegments {

    private GraphSegments() {}

    /** Returns whether the segment has a graph for any metric. */
    public static boolean hasGraph(LeafReader segment) {
        return GraphReader.of(segment) != null;
    }

    /** Selects the rows that an exact search must score. */
    public interface CodeScanner {

        /** See {@link CodeScan#candidates}. */
        int @Nullable [] candidates(
                RowBatches rows, @Nullable FilterCodes copy, float[] query, int k, float worstScore)
                throws IOException;
    }

    /** Returns a scanner if the segment has a loaded graph with codes for the metric, or null. */
    public static @Nullable CodeScanner codeScanner(LeafReader segment, Metric metric) {
        GraphReader graph = GraphReader.of(segment);
        if (graph == null || graph.spec().metric() != metric) return null;
        LoadedGraph loaded = graph.loaded();
        if (loaded == null) graph.retryLoad(segment);
        if (loaded == null || loaded.vectors().codes() == null) return null;
        return (rows, copy, query, k, worstScore) ->
                CodeScan.candidates(
                        loaded.vectors(),
                        rows,
                        copy == null ? null : copy.transposed(),
                        query,
                        k,
                        worstScore);
    }
}
