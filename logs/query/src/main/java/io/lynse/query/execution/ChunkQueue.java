package io.lynse.query.execution;

import io.lynse.query.source.ChunkTree;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.EventView;
import io.lynse.query.source.StreamSummary;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Predicate;

/**
 * Returns the chunks of a range in order, and opens segments only when that order reaches them.
 * This is a best-first search of the {@link ChunkTree}s. Not thread-safe.
 *
 * <p>Each step opens as many segments as all steps before it. A long scan therefore takes few
 * steps, and a short one opens at most twice the segments that it needs.
 */
final class ChunkQueue {
    private static final int STEP_LEAVES_MAX = 128;

    private record Unopened(String stream, ChunkTree node) {}

    private record Listed(StreamChunk source, ChunkTree.Extent extent) {}

    private final EventRange range;
    private final Comparator<ChunkTree.Extent> order;
    private final PriorityQueue<Unopened> unopened;
    private final PriorityQueue<Listed> listed;
    private long openedLeaves;

    /**
     * @param order must not put a node after one of its children
     */
    ChunkQueue(
            EventView view,
            Predicate<String> streams,
            EventRange range,
            Comparator<ChunkTree.Extent> order) {
        this.range = range;
        this.order = order;
        unopened = new PriorityQueue<>(Comparator.comparing(each -> each.node.extent(), order));
        listed = new PriorityQueue<>(Comparator.comparing(Listed::extent, order));
        if (range.minTimeNanos() > range.maxTimeNanos()) return;
        for (StreamSummary stream : view.streams()) {
            if (!streams.test(stream.name())) continue;
            add(
                    stream.name(),
                    view.chunkTrees(
                            stream.name(),
                            range.minTimeNanos(),
                            range.maxTimeNanos(),
                            range.afterSequence()));
        }
    }

    private void add(String stream, List<ChunkTree> nodes) {
        for (ChunkTree node : nodes) {
            if (node.extent().firstSequence() <= range.lastSequence())
                unopened.add(new Unopened(stream, node));
        }
    }

    boolean isEmpty() {
        return unopened.isEmpty() && listed.isEmpty();
    }

    /**
     * Opens more segments, and returns the chunks that no unopened segment precedes. There may be
     * none. Each predicate is called at most once for a node or a chunk.
     *
     * @param readsAll whether the caller expects to need every segment, so that small steps save
     *     nothing
     */
    List<StreamChunk> next(
            boolean readsAll, Predicate<ChunkTree> skipsNode, Predicate<EventChunk> skipsChunk) {
        int leavesMax = readsAll ? STEP_LEAVES_MAX : Math.clamp(openedLeaves, 1, STEP_LEAVES_MAX);
        var streams = new ArrayList<String>();
        var leaves = new ArrayList<ChunkTree.Leaf>();
        while (leaves.size() < leavesMax && !unopened.isEmpty()) {
            Unopened first = unopened.remove();
            if (skipsNode.test(first.node)) continue;
            switch (first.node) {
                case ChunkTree.Branch branch -> add(first.stream, branch.children().get());
                case ChunkTree.Leaf leaf -> {
                    streams.add(first.stream);
                    leaves.add(leaf);
                }
            }
        }
        openedLeaves += leaves.size();
        List<List<EventChunk>> chunks = ChunkTree.list(leaves);
        for (int leaf = 0; leaf < leaves.size(); leaf++) {
            for (EventChunk chunk : chunks.get(leaf)) {
                if (chunk.firstSequence() > range.lastSequence() || skipsChunk.test(chunk))
                    continue;
                listed.add(
                        new Listed(
                                new StreamChunk(streams.get(leaf), chunk),
                                ChunkTree.Extent.of(chunk)));
            }
        }
        var ready = new ArrayList<StreamChunk>();
        while (!listed.isEmpty() && isReady(listed.element())) ready.add(listed.remove().source);
        return ready;
    }

    private boolean isReady(Listed chunk) {
        return unopened.isEmpty()
                || order.compare(chunk.extent, unopened.element().node.extent()) <= 0;
    }
}
