package io.lynse.engine.index.graph;

import io.lynse.model.index.Metric;

import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.util.IORunnable;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.function.IntConsumer;

/**
 * Inserts nodes into an HNSW graph on several threads, without locks.
 *
 * <p>Nodes are inserted in batches, as in ParlayANN (Manohar et al., 2024). First, all threads
 * choose the neighbors of the batch in the unchanged graph. Then they add the reverse links, each
 * for its own share of the nodes. The graph therefore does not depend on the number of threads or
 * their timing. The nodes of a batch cannot choose each other, so the order is shuffled, and a
 * batch is a small fraction of the nodes that were inserted before it.
 */
public final class LinkBuilder {

    private static final int BATCH_DIVISOR = 48;
    private static final int BATCH_MAX = 512;
    private static final int LEVEL_MAX = 16;

    /** Reverse links are split into several shares per thread, so that no thread waits long. */
    private static final int SHARES_PER_THREAD = 8;

    /**
     * The parameters of a build.
     *
     * @param beam the number of candidates for the neighbors of a node
     * @param alpha at least 1. Larger values keep more links; see {@link NodeLinker}.
     */
    public record Settings(Metric metric, int beam, float alpha, int threads) {}

    private final Links links;
    private final BuildThreads threads;
    private final SplittableRandom random;

    /** The nodes that a search might not find: they are new, or they lost an incoming link. */
    private final boolean[] weakened;

    private LinkBuilder(Links links, BuildThreads threads, boolean[] weakened) {
        this.links = links;
        this.threads = threads;
        this.weakened = weakened;
        random = new SplittableRandom(links.rows());
    }

    /**
     * The changes that a graph needs.
     *
     * @param nodes the rows to insert, and the nodes whose neighbors must be chosen again. The
     *     build reorders them.
     * @param weakened for each row, whether it has lost an incoming link. The build changes it.
     */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    public record Changes(int[] nodes, boolean[] weakened) {}

    /**
     * Links the given nodes. Afterwards, every node is reachable from the entry node on level 0.
     *
     * @param codes the codes of the vectors, or null to compare only the full vectors
     * @param progress receives the number of given nodes that are linked so far
     * @param checkAborted throws to cancel the build. It is called on all threads.
     */
    public static void build(
            Links links,
            Changes changes,
            FloatVectorValues vectors,
            @Nullable GraphCodes codes,
            Settings settings,
            IntConsumer progress,
            IORunnable checkAborted)
            throws IOException {
        var linkers = new ArrayList<NodeLinker>();
        for (int i = 0; i < settings.threads; i++) {
            linkers.add(
                    new NodeLinker(
                            links,
                            vectors.copy(),
                            codes,
                            settings.metric,
                            settings.beam,
                            settings.alpha));
        }
        try (var threads = new BuildThreads(linkers, checkAborted)) {
            new LinkBuilder(links, threads, changes.weakened).insert(changes.nodes, progress);
            if (links.entry() == Links.NONE) return;
            new LinkRepair(links, threads, settings.beam).run(changes.weakened);
        }
    }

    private void insert(int[] nodes, IntConsumer progress) throws IOException {
        shuffle(nodes);
        int done = 0;
        if (nodes.length > 0 && links.entry() == Links.NONE) {
            weakened[nodes[done]] = true;
            links.add(nodes[done++], randomLevel());
        }
        while (done < nodes.length) {
            int size =
                    Math.min(Math.clamp(done / BATCH_DIVISOR, 1, BATCH_MAX), nodes.length - done);
            insertBatch(Arrays.copyOfRange(nodes, done, done + size));
            done += size;
            progress.accept(done);
        }
    }

    private void insertBatch(int[] batch) throws IOException {
        var levels = new int[batch.length];
        Arrays.setAll(
                levels, i -> links.contains(batch[i]) ? links.topLevel(batch[i]) : randomLevel());
        var lists = new int[batch.length][][];
        threads.forEach(
                batch.length,
                (linker, i) -> lists[i] = linker.chooseNeighbors(batch[i], levels[i]));
        for (int i = 0; i < batch.length; i++) {
            if (links.contains(batch[i])) {
                for (int former : links.neighbors(0, batch[i])) weakened[former] = true;
            }
            links.add(batch[i], levels[i]);
            weakened[batch[i]] = true;
            for (int level = 0; level <= levels[i]; level++) {
                links.set(level, batch[i], lists[i][level], lists[i][level].length);
            }
        }
        int shares = Math.min(batch.length, threads.count() * SHARES_PER_THREAD);
        threads.forEach(
                shares, (linker, share) -> addReverseLinks(linker, batch, lists, share, shares));
    }

    private void addReverseLinks(
            NodeLinker linker, int[] batch, int[][][] lists, int share, int shares)
            throws IOException {
        for (int i = 0; i < batch.length; i++) {
            threads.checkAborted();
            for (int level = 0; level < lists[i].length; level++) {
                for (int neighbor : lists[i][level]) {
                    if (neighbor % shares == share)
                        linker.link(level, neighbor, batch[i], weakened);
                }
            }
        }
    }

    private int randomLevel() {
        double perLevel = links.m() == 1 ? 1 : Math.log(links.m());
        return (int) Math.min(LEVEL_MAX, -Math.log(1 - random.nextDouble()) / perLevel);
    }

    private void shuffle(int[] nodes) {
        for (int i = nodes.length - 1; i > 0; i--) {
            int other = random.nextInt(i + 1);
            int node = nodes[i];
            nodes[i] = nodes[other];
            nodes[other] = node;
        }
    }
}
