package io.lynse.engine.vector.graph;

import io.lynse.engine.derived.lifecycle.BuildThreads;

import java.io.IOException;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * Adds incoming links on level 0 to the nodes that searches would miss. HNSW drops links when a
 * list is full, and an outlier can lose all links to it.
 *
 * <p>First, each weakened node is searched for by its own vector. If the search misses it, a node
 * that the search expanded gets a link to it. Second, each node that is still unreachable from the
 * entry node is attached to a breadth-first tree. That step never replaces a link of the tree, so
 * it guarantees reachability.
 */
final class LinkRepair {

    /** Narrower than the default beam of searches, which gives them a margin. */
    private static final int BEAM_MAX = 40;

    /** A repair can replace a link that another node needs, so the first step is repeated. */
    private static final int ROUNDS_MAX = 4;

    private final Links links;
    private final BuildThreads<NodeLinker> threads;
    private final int beam;
    private final int[] incoming;

    /**
     * @param links a graph with at least one node
     */
    LinkRepair(Links links, BuildThreads<NodeLinker> threads, int buildBeam) {
        this.links = links;
        this.threads = threads;
        beam = Math.min(buildBeam, BEAM_MAX);
        incoming = new int[links.rows()];
        for (int node = 0; node < links.rows(); node++) {
            for (int neighbor : links.neighbors(0, node)) incoming[neighbor]++;
        }
    }

    void run(boolean[] weakened) throws IOException {
        for (int round = 0; round < ROUNDS_MAX; round++) linkLostNodes(weakened);
        attachUnreachableNodes();
    }

    private void linkLostNodes(boolean[] weakened) throws IOException {
        int[] nodes = IntStream.range(0, links.rows()).filter(node -> weakened[node]).toArray();
        Arrays.fill(weakened, false);
        var lost = new boolean[nodes.length];
        threads.forEach(
                nodes.length,
                (linker, i) -> lost[i] = linker.nearestIfLost(nodes[i], beam) != null);
        for (int i = 0; i < nodes.length; i++) {
            if (!lost[i]) continue;
            // One link can make a whole cluster findable, so the search is repeated.
            int[] nearest = threads.worker().nearestIfLost(nodes[i], beam);
            if (nearest != null) linkFromOneOf(nearest, nodes[i], weakened);
        }
    }

    private void linkFromOneOf(int[] nearest, int node, boolean[] weakened) {
        for (int from : nearest) {
            if (tryLink(from, node)) return;
        }
        for (int from : nearest) {
            int replaced = mostLinked(IntStream.of(links.neighbors(0, from)));
            if (incoming[replaced] <= incoming[node] + 1) continue;
            replace(from, replaced, node);
            weakened[replaced] = true;
            return;
        }
    }

    private void attachUnreachableNodes() throws IOException {
        var parents = new int[links.rows()];
        Arrays.fill(parents, Links.NONE);
        var tree = new int[links.rows()];
        parents[links.entry()] = links.entry();
        int size = growTree(links.entry(), parents, tree, 0);
        for (int node = 0; node < links.rows(); node++) {
            if (!links.contains(node) || parents[node] != Links.NONE) continue;
            for (int from : threads.worker().nearestReachable(node, beam)) {
                if (tryAttach(from, node, parents)) break;
            }
            // The last node of the tree is a leaf, so none of its links belongs to the tree.
            if (parents[node] == Links.NONE && !tryAttach(tree[size - 1], node, parents)) {
                throw new IllegalStateException("cannot attach node " + node + " to the graph");
            }
            size = growTree(node, parents, tree, size);
        }
    }

    /**
     * Appends a node and the unreached nodes behind it to the tree, and returns the tree's size.
     */
    private int growTree(int root, int[] parents, int[] tree, int sizeBefore) {
        int size = sizeBefore;
        tree[size++] = root;
        for (int next = sizeBefore; next < size; next++) {
            for (int neighbor : links.neighbors(0, tree[next])) {
                if (parents[neighbor] != Links.NONE) continue;
                parents[neighbor] = tree[next];
                tree[size++] = neighbor;
            }
        }
        return size;
    }

    private boolean tryAttach(int from, int node, int[] parents) {
        if (!tryLink(from, node)) {
            IntStream spare =
                    IntStream.of(links.neighbors(0, from)).filter(to -> parents[to] != from);
            int replaced = mostLinked(spare);
            if (replaced == Links.NONE) return false;
            replace(from, replaced, node);
        }
        parents[node] = from;
        return true;
    }

    private boolean tryLink(int from, int to) {
        if (!links.tryLink(0, from, to)) return false;
        incoming[to]++;
        return true;
    }

    private int mostLinked(IntStream nodes) {
        return nodes.reduce((a, b) -> incoming[b] > incoming[a] ? b : a).orElse(Links.NONE);
    }

    private void replace(int from, int replaced, int replacement) {
        int[] neighbors = links.neighbors(0, from);
        Arrays.setAll(neighbors, i -> neighbors[i] == replaced ? replacement : neighbors[i]);
        links.set(0, from, neighbors, neighbors.length);
        incoming[replaced]--;
        incoming[replacement]++;
    }
}
