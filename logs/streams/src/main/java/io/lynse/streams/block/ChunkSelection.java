package io.lynse.streams.block;

import io.lynse.query.source.ChunkCandidates;
import io.lynse.query.source.ChunkTree;
import io.lynse.query.source.ChunkTree.Extent;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.Pending;
import io.lynse.streams.remote.RemoteSegment;
import io.lynse.streams.segment.DeletedEvents;
import io.lynse.streams.segment.MaskedChunk;
import io.lynse.streams.segment.SegmentDescription;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Presents the blocks of a stream as the {@link ChunkTree} of one request. The times are inclusive.
 */
record ChunkSelection(long minTimeNanos, long maxTimeNanos, long afterSequence) {
    /** Returns a node for each tree that can have selected events. */
    List<ChunkTree> nodes(BlockTree... trees) {
        var nodes = new ArrayList<ChunkTree>(trees.length);
        for (BlockTree tree : trees) if (overlaps(tree.totals().extent())) nodes.add(node(tree));
        return nodes;
    }

    private boolean overlaps(Extent extent) {
        return extent.lastSequence() > afterSequence
                && extent.maxTimeNanos() >= minTimeNanos
                && extent.minTimeNanos() <= maxTimeNanos;
    }

    private ChunkTree node(BlockTree tree) {
        Extent extent = tree.totals().extent();
        return switch (tree) {
            case BlockTree.NoBlocks _ -> new ChunkTree.Branch(extent, List::of);
            case BlockTree.Fork fork ->
                    new ChunkTree.Branch(extent, () -> nodes(fork.older(), fork.newer()));
            case BlockTree.OneBlock(EventBlock block, BlockTotals totals) ->
                    new ChunkTree.Block(
                            extent,
                            block.sealed() && !totals.hasMemtables()
                                    ? OptionalLong.of(block.eventHash())
                                    : OptionalLong.empty(),
                            totals.hasDeletions(),
                            block.summary(),
                            () -> leaves(block));
        };
    }

    private List<ChunkTree> leaves(EventBlock block) {
        var leaves = new ArrayList<ChunkTree>();
        for (RemoteSegment segment : block.remote()) {
            if (!segment.object().overlaps(minTimeNanos, maxTimeNanos)) continue;
            leaves.add(
                    leaf(
                            block,
                            segment.object().description(),
                            segment::startListing,
                            _ -> ChunkCandidates.ALL));
        }
        for (StoredSegment segment : block.segments())
            leaves.add(
                    leaf(
                            block,
                            segment.description(),
                            () -> () -> chunksOf(block.stream(), segment),
                            segment.idIndex()::lookUp));
        Pending<List<EventChunk>> buffered =
                () -> selected(block, block.buffer().chunksAfter(afterSequence));
        leaves.add(
                new ChunkTree.Leaf(
                        block.bufferExtent(),
                        OptionalLong.empty(),
                        !block.deleted().isEmpty(),
                        false,
                        () -> buffered));
        leaves.removeIf(leaf -> !overlaps(leaf.extent()));
        return leaves;
    }

    private ChunkTree leaf(
            EventBlock block,
            SegmentDescription segment,
            Supplier<Pending<List<EventChunk>>> start,
            Function<List<byte[]>, ChunkCandidates> idIndex) {
        Extent extent = block.extentOf(segment);
        boolean hasDeletions = extent.events() < segment.events();
        long hash = segment.eventHash();
        if (hasDeletions) for (DeletedEvents each : block.deleted()) hash -= each.eventHash();
        return new ChunkTree.Leaf(
                extent,
                OptionalLong.of(hash),
                hasDeletions,
                block.isRemote(),
                () -> start.get().map(all -> selected(block, all)),
                idIndex);
    }

    private List<EventChunk> selected(EventBlock block, List<EventChunk> chunks) {
        var overlapping = new ArrayList<EventChunk>(chunks.size());
        for (EventChunk chunk : chunks) if (overlaps(Extent.of(chunk))) overlapping.add(chunk);
        return MaskedChunk.mask(overlapping, block.deleted());
    }

    private static List<EventChunk> chunksOf(String stream, StoredSegment segment) {
        String corruption = segment.corruption();
        if (corruption == null) return segment.file().chunks();
        throw StreamView.unavailable(
                "stream "
                        + stream
                        + " cannot be read on this node: "
                        + corruption
                        + ". A member of a shard group is rebuilt from an intact"
                        + " member. On a standalone node, restore the data directory"
                        + " from a backup, or query another time range");
    }
}
