package io.lynse.engine.index.graph;

import org.apache.lucene.util.ArrayUtil;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.LongHeap;
import org.apache.lucene.util.NumericUtils;
import org.jspecify.annotations.Nullable;

import java.io.IOException;

/**
 * The best-first traversal of HNSW (Malkov and Yashunin, 2018), with reusable buffers. It keeps the
 * results of its last search. Not thread-safe.
 *
 * <p>A <em>key</em> packs a distance and a node into a long that sorts by distance, then by node.
 */
final class BeamSearch {

    private static final int INITIAL_CAPACITY = 256;

    private final Links links;
    private final long[] visitedBits;
    private final int[] batch;
    private final float[] batchDistances;

    /** The keys of the nodes to expand, nearest first. */
    private final LongHeap frontier = new LongHeap(INITIAL_CAPACITY);

    /** The complemented keys of the best nodes, so that the farthest comes first. */
    private final LongHeap best = new LongHeap(INITIAL_CAPACITY);

    private int[] visited = new int[INITIAL_CAPACITY];
    private int visitedCount;
    private long[] results = new long[INITIAL_CAPACITY];
    private int resultCount;
    private int hidden = Links.NONE;

    /** Receives the values of the prefetching loads, so that the compiler keeps the loads. */
    @SuppressWarnings("UnusedVariable")
    private int prefetched;

    BeamSearch(Links links) {
        this.links = links;
        visitedBits = new long[Math.ceilDiv(links.rows(), Long.SIZE)];
        batch = new int[links.capacity(0)];
        batchDistances = new float[batch.length];
    }

    static long key(float distance, int node) {
        return (long) NumericUtils.floatToSortableInt(distance) << Integer.SIZE | node;
    }

    static int node(long key) {
        return (int) key;
    }

    static float distance(long key) {
        return NumericUtils.sortableIntToFloat((int) (key >> Integer.SIZE));
    }

    /** Makes later searches skip a node other than the entry node, or none for {@code NONE}. */
    void hide(int node) {
        hidden = node;
    }

    /** Descends greedily from the entry node, and returns the node at which to enter a level. */
    int descend(NodeScorer scorer, int toLevel) throws IOException {
        reset();
        int entry = links.entry();
        visit(entry);
        long nearest = key(scorer.distance(entry), entry);
        for (int level = links.topLevel(entry); level > toLevel; level--) {
            for (long previous = Long.MAX_VALUE; nearest < previous; ) {
                previous = nearest;
                int count = scoreNeighbors(scorer, level, node(nearest));
                for (int i = 0; i < count; i++) {
                    nearest = Math.min(nearest, key(batchDistances[i], batch[i]));
                }
            }
        }
        return node(nearest);
    }

    /** Finds the nearest nodes on one level. */
    void search(NodeScorer scorer, int level, int start, int beam) throws IOException {
        traverse(scorer, level, start, beam, null, Integer.MAX_VALUE, Links.NONE);
    }

    /**
     * Finds the nearest accepted nodes on level 0. Other nodes are traversed too.
     *
     * @return false if the search stopped at the visit limit
     */
    boolean searchAll(NodeScorer scorer, int beam, @Nullable Bits accepted, int visitLimit)
            throws IOException {
        return traverse(scorer, 0, descend(scorer, 0), beam, accepted, visitLimit, Links.NONE);
    }

    /**
     * Returns whether a search visits the target. If it does not, the results are the nearest nodes
     * that the search expanded.
     */
    boolean finds(NodeScorer scorer, int target, int beam) throws IOException {
        return !traverse(scorer, 0, descend(scorer, 0), beam, null, Integer.MAX_VALUE, target);
    }

    int resultCount() {
        return resultCount;
    }

    /** Returns the key of a result. Rank 0 is the nearest. */
    long result(int rank) {
        return results[rank];
    }

    /** Returns false if the traversal stopped early, at the visit limit or at the target. */
    private boolean traverse(
            NodeScorer scorer,
            int level,
            int start,
            int beam,
            @Nullable Bits accepted,
            int visitLimit,
            int target)
            throws IOException {
        reset();
        visit(start);
        long bound = offer(key(scorer.distance(start), start), beam, accepted);
        // Every node is reachable from the entry node, but not from every other node.
        int entry = links.entry();
        if (visit(entry)) bound = offer(key(scorer.distance(entry), entry), beam, accepted);
        while (true) {
            if (visitedCount > visitLimit || (target != Links.NONE && isVisited(target))) {
                return false;
            }
            if (frontier.size() == 0 || frontier.top() > bound) break;
            int nearest = node(frontier.pop());
            if (frontier.size() > 0) prefetchList(level, node(frontier.top()));
            int count = scoreNeighbors(scorer, level, nearest);
            for (int i = 0; i < count; i++) {
                long key = key(batchDistances[i], batch[i]);
                if (key < bound) bound = offer(key, beam, accepted);
            }
        }
        resultCount = best.size();
        results = ArrayUtil.grow(results, resultCount);
        for (int rank = resultCount - 1; rank >= 0; rank--) results[rank] = ~best.pop();
        return true;
    }

    /** Queues a node, and returns the key that further nodes must be below. */
    private long offer(long key, int beam, @Nullable Bits accepted) {
        frontier.push(key);
        if (accepted == null || accepted.get(node(key))) {
            if (best.size() < beam) {
                best.push(~key);
            } else if (~key > best.top()) {
                best.updateTop(~key);
            }
        }
        return best.size() < beam ? Long.MAX_VALUE : ~best.top();
    }

    /** Scores the unvisited neighbors of a node into the batch, and returns their number. */
    private int scoreNeighbors(NodeScorer scorer, int level, int node) throws IOException {
        int[] list = links.array(level, node);
        int offset = links.offset(level, node);
        int end = offset + list[offset];
        int count = 0;
        // This loop has no branch, because the CPU cannot predict which neighbors were visited.
        for (int i = offset + 1; i <= end; i++) {
            int neighbor = list[i];
            long word = visitedBits[neighbor >>> 6];
            visitedBits[neighbor >>> 6] = word | 1L << neighbor;
            batch[count] = neighbor;
            count += (int) (~word >>> neighbor) & 1;
        }
        visited = ArrayUtil.grow(visited, visitedCount + count);
        System.arraycopy(batch, 0, visited, visitedCount, count);
        visitedCount += count;
        scorer.distances(batch, count, batchDistances);
        return count;
    }

    /** Loads a list that the search will probably expand soon into the CPU cache. */
    private void prefetchList(int level, int node) {
        int[] list = links.array(level, node);
        int offset = links.offset(level, node);
        prefetched = list[offset] + list[offset + links.capacity(level) / 2];
    }

    private boolean isVisited(int node) {
        return (visitedBits[node >>> 6] & 1L << node) != 0;
    }

    /** Marks a node as visited, and returns whether it was unvisited. */
    private boolean visit(int node) {
        if (isVisited(node)) return false;
        visitedBits[node >>> 6] |= 1L << node;
        visited = ArrayUtil.grow(visited, visitedCount + 1);
        visited[visitedCount++] = node;
        return true;
    }

    private void reset() {
        for (int i = 0; i < visitedCount; i++) visitedBits[visited[i] >>> 6] = 0;
        visitedCount = 0;
        resultCount = 0;
        frontier.clear();
        best.clear();
        if (hidden != Links.NONE) visit(hidden);
    }
}
