package io.lynse.engine.index.hnsw;

import org.apache.lucene.index.MergeState;
import org.apache.lucene.util.FixedBitSet;
import org.apache.lucene.util.hnsw.HnswGraphBuilder;
import org.apache.lucene.util.hnsw.InitializedHnswGraphBuilder;
import org.apache.lucene.util.hnsw.OnHeapHnswGraph;
import org.apache.lucene.util.hnsw.RandomVectorScorerSupplier;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Arrays;

/**
 * Builds the graph of a merged segment with Lucene's HNSW builder, over the representatives only
 * ({@link Duplicates}). If a source segment has a suitable graph, the build starts from that graph.
 */
final class GraphBuilder {

    /**
     * A graph that has lost a larger fraction of its nodes is rebuilt instead of repaired, as in
     * Lucene's merges.
     */
    private static final double DELETED_FRACTION_MAX = 0.4;

    private static final int REMOVED = -1;

    /**
     * A graph of a source segment.
     *
     * @param newRows for each old row its node in the new graph, or {@link #REMOVED}
     * @param nodes the nodes of the new graph that the old graph provides
     */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    private record Source(GraphReader reader, int[] newRows, FixedBitSet nodes) {}

    private GraphBuilder() {}

    /**
     * @param representatives the representative of each merged row, from {@link
     *     DuplicateFinder#representatives}
     */
    static OnHeapHnswGraph build(
            GraphSpec spec,
            MergeState merge,
            int[] representatives,
            RandomVectorScorerSupplier scorers)
            throws IOException {
        int rows = representatives.length;
        long seed = HnswGraphBuilder.randSeed;
        Source source = largestSource(spec, merge, representatives);
        // A builder that starts from a graph skips the nodes of that graph.
        HnswGraphBuilder builder =
                source == null
                        ? HnswGraphBuilder.create(
                                scorers, spec.m(), spec.efConstruction(), seed, rows)
                        : InitializedHnswGraphBuilder.fromGraph(
                                scorers,
                                spec.efConstruction(),
                                seed,
                                source.reader.graph(),
                                source.newRows,
                                source.nodes,
                                rows,
                                merge::checkAborted);
        for (int row = 0; row < rows; row++) {
            merge.checkAborted();
            if (representatives[row] == row) builder.addGraphNode(row);
        }
        return builder.getCompletedGraph();
    }

    private static @Nullable Source largestSource(
            GraphSpec spec, MergeState merge, int[] representatives) throws IOException {
        Source largest = null;
        for (int i = 0; i < merge.knnVectorsReaders.length; i++) {
            GraphReader reader = GraphReader.of(merge.knnVectorsReaders[i]);
            if (reader == null || !reader.spec().equals(spec)) continue;
            Source source = source(reader, merge.docMaps[i], representatives);
            if (source == null) continue;
            if (largest == null || source.nodes.cardinality() > largest.nodes.cardinality()) {
                largest = source;
            }
        }
        return largest;
    }

    /**
     * Returns null if the graph must be rebuilt: it lost too many nodes, or it links duplicates or
     * a zero vector.
     */
    private static @Nullable Source source(
            GraphReader reader, MergeState.DocMap mergedRows, int[] representatives)
            throws IOException {
        Duplicates duplicates = reader.duplicates();
        var newRows = new int[reader.graph().size()];
        Arrays.fill(newRows, REMOVED);
        var nodes = new FixedBitSet(representatives.length);
        int linked = 0;
        for (int row = 0; row < newRows.length; row++) {
            if (!duplicates.isLinked(row)) continue;
            linked++;
            int merged = mergedRows.get(row);
            if (merged == REMOVED) continue;
            int node = representatives[merged];
            if (node == DuplicateFinder.ZERO || nodes.getAndSet(node)) return null;
            newRows[row] = node;
        }
        return nodes.cardinality() > linked * (1 - DELETED_FRACTION_MAX)
                ? new Source(reader, newRows, nodes)
                : null;
    }
}
