package io.lynse.engine.vector.hnsw;

import io.lynse.engine.vector.graph.LinkBuilder;
import io.lynse.engine.vector.graph.Links;

import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.util.FixedBitSet;
import org.apache.lucene.util.IOConsumer;
import org.apache.lucene.util.IORunnable;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/**
 * Builds the links of one vector in a segment, over the representatives only ({@link Duplicates}).
 * If a source segment has a suitable graph, the build starts from that graph. It then links only
 * the new vectors, and the nodes that deletes have cost too many neighbors. A row that was written
 * again with the same vector, as by a payload update, takes the node of its old version.
 */
public final class GraphBuilder {
    /** A graph that has lost a larger fraction of its nodes is rebuilt instead of repaired. */
    private static final double DELETED_FRACTION_MAX = 0.4;

    /** A node's neighbors are chosen again if it has lost more than one in this many. */
    private static final int LOST_DIVISOR = 8;

    /**
     * Limits the work for vectors with colliding hashes. A missed vector is linked as a new one.
     */
    private static final int COMPARISONS_MAX = 4;

    /**
     * A graph of a source segment.
     *
     * @param newRows returns the new number of an old row, or a negative one if it is deleted
     * @param lists passes on all neighbor lists, each node's from level 0 upward
     */
    public record Source(
            FloatVectorValues vectors,
            Duplicates duplicates,
            IntUnaryOperator newRows,
            IOConsumer<GraphReader.ListConsumer> lists) {}

    private final GraphSpec spec;
    private final FloatVectorValues vectors;
    private final IORunnable checkAborted;
    private final int[] representatives;
    private final Links links;
    private final FixedBitSet toRelink;
    private final boolean[] weakened;

    public GraphBuilder(GraphSpec spec, FloatVectorValues vectors, IORunnable checkAborted)
            throws IOException {
        this.spec = spec;
        this.vectors = vectors;
        this.checkAborted = checkAborted;
        representatives = DuplicateFinder.representatives(vectors, spec.metric(), checkAborted);
        links = new Links(vectors.size(), spec.m());
        toRelink = new FixedBitSet(vectors.size());
        weakened = new boolean[vectors.size()];
    }

    /** See {@link DuplicateFinder#representatives}. */
    public int[] representatives() {
        return representatives;
    }

    /** Copies the links of the largest source that can be reused, if there is one. */
    public void startFromLargest(List<Source> sources) throws IOException {
        for (Source source :
                sources.stream()
                        .sorted(Comparator.comparingInt(each -> -each.vectors.size()))
                        .toList()) {
            int[] nodes = newNodes(source);
            if (nodes == null) continue;
            copy(source, nodes);
            return;
        }
    }

    /**
     * Links the remaining rows, and returns the graph.
     *
     * @param isSlow see {@link GraphMemory#withBuildVectors}
     * @param progress receives the number of rows that need no more linking
     */
    public Links link(GraphMemory memory, boolean isSlow, GraphBuildCounter.Progress progress)
            throws IOException {
        int rows = representatives.length;
        int[] nodes =
                IntStream.range(0, rows)
                        .filter(row -> representatives[row] == row)
                        .filter(row -> !links.contains(row) || toRelink.get(row))
                        .toArray();
        progress.setInsertions(nodes.length);
        var settings =
                new LinkBuilder.Settings(
                        spec.efConstruction(),
                        spec.alpha(),
                        Runtime.getRuntime().availableProcessors());
        memory.withBuildVectors(
                vectors,
                spec.metric(),
                isSlow,
                checkAborted,
                compact ->
                        LinkBuilder.build(
                                links,
                                new LinkBuilder.Changes(nodes, weakened),
                                compact,
                                settings,
                                linked -> progress.advanceTo(rows - nodes.length + linked),
                                checkAborted));
        return links;
    }

    /** Copies the links between surviving nodes, and marks the nodes that have lost links. */
    private void copy(Source source, int[] newNodes) throws IOException {
        source.lists.accept((level, oldNode, neighbors, count) -> {
            int node = newNodes[oldNode];
            int kept = 0;
            for (int i = 0; i < count; i++) {
                int neighbor = newNodes[neighbors[i]];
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

    /**
     * Returns for each old row its new node, or {@link Links#NONE}. Returns null if the graph must
     * be rebuilt: it lost too many nodes, or it links duplicates or a zero vector.
     */
    private int @Nullable [] newNodes(Source source) throws IOException {
        var nodes = new int[source.vectors.size()];
        Arrays.fill(nodes, Links.NONE);
        var taken = new FixedBitSet(representatives.length);
        int linked = 0;
        for (int row = 0; row < nodes.length; row++) {
            if (!source.duplicates.isLinked(row)) continue;
            linked++;
            int merged = source.newRows.applyAsInt(row);
            if (merged < 0) continue;
            int node = representatives[merged];
            if (node == DuplicateFinder.ZERO || taken.getAndSet(node)) return null;
            nodes[row] = node;
        }
        if (taken.cardinality() < linked) reuseDeletedNodes(source, nodes, taken);
        return taken.cardinality() > linked * (1 - DELETED_FRACTION_MAX) ? nodes : null;
    }

    /** Gives the node of each deleted row to a new row with an equal vector, if there is one. */
    private void reuseDeletedNodes(Source source, int[] nodes, FixedBitSet taken)
            throws IOException {
        var rowsByHash = new long[representatives.length - taken.cardinality()];
        int count = 0;
        for (int row = 0; row < representatives.length; row++) {
            checkAborted.run();
            if (representatives[row] == row && !taken.get(row))
                rowsByHash[count++] = hash(vectors.vectorValue(row)) | row;
        }
        Arrays.sort(rowsByHash, 0, count);
        for (int old = 0; old < nodes.length && count > 0; old++) {
            if (nodes[old] != Links.NONE || !source.duplicates.isLinked(old)) continue;
            checkAborted.run();
            float[] vector = source.vectors.vectorValue(old);
            long hash = hash(vector);
            int found = Arrays.binarySearch(rowsByHash, 0, count, hash);
            int first = found >= 0 ? found : -found - 1;
            for (int i = first; i < Math.min(count, first + COMPARISONS_MAX); i++) {
                int row = (int) rowsByHash[i];
                if (rowsByHash[i] == (hash | row)
                        && Arrays.equals(vector, vectors.vectorValue(row))
                        && !taken.getAndSet(row)) nodes[old] = row;
            }
        }
    }

    /** Leaves the lower 32 bits free for a row. */
    private static long hash(float[] vector) {
        long hash = 0;
        for (float component : vector)
            hash =
                    Long.rotateLeft(
                            (hash ^ Float.floatToRawIntBits(component))
                                    * DuplicateFinder.HASH_MULTIPLIER,
                            Integer.SIZE);
        return hash << Integer.SIZE;
    }
}
