package io.lynse.engine.index.hnsw;

import io.lynse.engine.index.graph.GraphVectors;
import io.lynse.engine.index.graph.LinkBuilder;
import io.lynse.engine.index.graph.Links;

import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.index.MergeState;
import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Arrays;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * Builds the graph of a merged segment, over the representatives only ({@link Duplicates}). If a
 * source segment has a suitable graph, the build starts from that graph. It then links only the
 * added rows, and the nodes that deletes have cost too many neighbors.
 */
final class GraphBuilder {

    /** A graph that has lost a larger fraction of its nodes is rebuilt instead of repaired. */
    private static final double DELETED_FRACTION_MAX = 0.4;

    /** A node's neighbors are chosen again if it has lost more than one in this many. */
    private static final int LOST_DIVISOR = 8;

    /**
     * A graph of a source segment.
     *
     * @param newRows for each old row its node in the new graph, or {@link Links#NONE}
     * @param nodes the number of nodes that the old graph provides
     */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    private record Source(GraphReader reader, int[] newRows, int nodes) {}

    private GraphBuilder() {}

    /**
     * @param representatives the representative of each merged row, from {@link
     *     DuplicateFinder#representatives}
     * @param progress receives the number of rows that need no more linking
     */
    static Links build(
            GraphSpec spec,
            MergeState merge,
            FloatVectorValues vectors,
            int[] representatives,
            GraphMemory memory,
            IntConsumer progress)
            throws IOException {
        int rows = representatives.length;
        var links = new Links(rows, spec.m());
        var toRelink = new FixedBitSet(rows);
        var weakened = new boolean[rows];
        Source source = largestSource(spec, merge, representatives);
        if (source != null) copy(source, links, toRelink, weakened, merge);
        int[] nodes =
                IntStream.range(0, rows)
                        .filter(row -> representatives[row] == row)
                        .filter(row -> !links.contains(row) || toRelink.get(row))
                        .toArray();
        var settings =
                new LinkBuilder.Settings(
                        spec.efConstruction(),
                        spec.alpha(),
                        Runtime.getRuntime().availableProcessors());
        try (GraphMemory.Lease lease =
                memory.tryLeaseForBuild(vectors, spec, merge::checkAborted)) {
            LinkBuilder.build(
                    links,
                    new LinkBuilder.Changes(nodes, weakened),
                    new GraphVectors(vectors, spec.metric(), lease == null ? null : lease.codes()),
                    settings,
                    linked -> progress.accept(rows - nodes.length + linked),
                    merge::checkAborted);
        }
        return links;
    }

    /** Copies the links between surviving nodes, and marks the nodes that have lost links. */
    private static void copy(
            Source source, Links links, FixedBitSet toRelink, boolean[] weakened, MergeState merge)
            throws IOException {
        int[] newRows = source.newRows;
        source.reader.forEachList(
                merge::checkAborted,
                (level, oldNode, neighbors, count) -> {
                    int node = newRows[oldNode];
                    int kept = 0;
                    for (int i = 0; i < count; i++) {
                        int neighbor = newRows[neighbors[i]];
                        if (neighbor == Links.NONE) continue;
                        neighbors[kept++] = neighbor;
                        if (node == Links.NONE) weakened[neighbor] = true;
                    }
                    if (node == Links.NONE) return;
                    links.add(node, level);
                    links.set(level, node, neighbors, kept);
                    if ((count - kept) * LOST_DIVISOR > count) toRelink.set(node);
                });
    }

    private static @Nullable Source largestSource(
            GraphSpec spec, MergeState merge, int[] representatives) throws IOException {
        Source largest = null;
        for (int i = 0; i < merge.knnVectorsReaders.length; i++) {
            GraphReader reader = GraphReader.of(merge.knnVectorsReaders[i]);
            if (reader == null || !reader.spec().equals(spec)) continue;
            Source source = source(reader, merge.docMaps[i], representatives);
            if (source == null) continue;
            if (largest == null || source.nodes > largest.nodes) largest = source;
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
        Arrays.fill(newRows, Links.NONE);
        var nodes = new FixedBitSet(representatives.length);
        int linked = 0;
        for (int row = 0; row < newRows.length; row++) {
            if (!duplicates.isLinked(row)) continue;
            linked++;
            int merged = mergedRows.get(row);
            if (merged < 0) continue; // The row is deleted.
            int node = representatives[merged];
            if (node == DuplicateFinder.ZERO || nodes.getAndSet(node)) return null;
            newRows[row] = node;
        }
        return nodes.cardinality() > linked * (1 - DELETED_FRACTION_MAX)
                ? new Source(reader, newRows, nodes.cardinality())
                : null;
    }
}
