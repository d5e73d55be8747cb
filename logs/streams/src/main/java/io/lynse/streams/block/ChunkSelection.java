package io.lynse.streams.block;

import io.lynse.query.source.ChunkTree;
import io.lynse.query.source.ChunkTree.Extent;
import io.lynse.query.source.EventChunk;
import io.lynse.streams.remote.RemoteSegment;
import io.lynse.streams.remote.ScanPattern;
import io.lynse.streams.segment.MaskedChunk;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Presents the blocks of a stream as the {@link ChunkTree} of one request. The times are inclusive.
 */
record ChunkSelection(
        long minTimeNanos, long maxTimeNanos, long afterSequence, ScanPattern pattern) {
    /** Returns a node for each tree that can have selected events. */
    List<ChunkTree> nodes(BlockTree... trees) {
        return Stream.of(trees)
                .filter(tree -> overlaps(tree.totals().extent()))
                .<ChunkTree>map(
                        tree -> new ChunkTree.Branch(tree.totals().extent(), () -> children(tree)))
                .toList();
    }

    private boolean overlaps(Extent extent) {
        return extent.lastSequence() > afterSequence
                && extent.maxTimeNanos() >= minTimeNanos
                && extent.minTimeNanos() <= maxTimeNanos;
    }

    private List<ChunkTree> children(BlockTree tree) {
        return switch (tree) {
            case BlockTree.NoBlocks _ -> List.of();
            case BlockTree.OneBlock one -> leaves(one.block());
            case BlockTree.Fork fork -> nodes(fork.older(), fork.newer());
        };
    }

    private List<ChunkTree> leaves(EventBlock block) {
        var leaves = new ArrayList<ChunkTree>();
        for (RemoteSegment segment : block.remote()) {
            if (!segment.object().overlaps(minTimeNanos, maxTimeNanos)) continue;
            Extent extent = block.extentOf(segment.object().description());
            leaves.add(leaf(block, extent, () -> segment.startListing(pattern)));
        }
        for (StoredSegment segment : block.segments()) {
            ChunkTree.Listing local = () -> chunksOf(block.stream(), segment);
            leaves.add(leaf(block, block.extentOf(segment.description()), () -> local));
        }
        ChunkTree.Listing buffered = () -> block.buffer().chunksAfter(afterSequence);
        leaves.add(leaf(block, block.bufferExtent(), () -> buffered));
        leaves.removeIf(leaf -> !overlaps(leaf.extent()));
        return leaves;
    }

    private ChunkTree leaf(EventBlock block, Extent extent, Supplier<ChunkTree.Listing> start) {
        return new ChunkTree.Leaf(
                extent,
                () -> {
                    ChunkTree.Listing all = start.get();
                    return () -> MaskedChunk.mask(selected(all.await()), block.deleted());
                });
    }

    private List<EventChunk> selected(List<EventChunk> chunks) {
        return chunks.stream().filter(chunk -> overlaps(Extent.of(chunk))).toList();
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
