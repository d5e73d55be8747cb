package io.lynse.query.source;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * The chunks of a stream that one request selects, listed on demand. A node's extent is known
 * without I/O, so a scan can skip a segment, or many blocks, in one step. Valid until its view is
 * closed.
 */
public sealed interface ChunkTree {
    /** How many indexes a request downloads at the same time. */
    int PARALLEL_LISTINGS = 16;

    Extent extent();

    /**
     * Describes all events below a node, including those that the request does not select. The
     * ranges are inclusive, and can be wider than those of the events.
     *
     * @param events the exact number, without deleted events
     */
    record Extent(
            long events,
            long minTimeNanos,
            long maxTimeNanos,
            long firstSequence,
            long lastSequence) {
        public static final Extent EMPTY =
                new Extent(0, Long.MAX_VALUE, Long.MIN_VALUE, Long.MAX_VALUE, Long.MIN_VALUE);

        public static Extent of(EventChunk chunk) {
            return new Extent(
                    chunk.size(),
                    chunk.minTimeNanos(),
                    chunk.maxTimeNanos(),
                    chunk.firstSequence(),
                    chunk.lastSequence());
        }

        public Extent plus(Extent other) {
            return new Extent(
                    events + other.events,
                    Math.min(minTimeNanos, other.minTimeNanos),
                    Math.max(maxTimeNanos, other.maxTimeNanos),
                    Math.min(firstSequence, other.firstSequence),
                    Math.max(lastSequence, other.lastSequence));
        }
    }

    /**
     * One or more blocks.
     *
     * @param children does no I/O
     */
    record Branch(Extent extent, Supplier<List<ChunkTree>> children) implements ChunkTree {}

    /**
     * A segment or a memtable.
     *
     * @param startListing starts the download of a remote index, and does not block
     */
    record Leaf(Extent extent, Supplier<Listing> startListing) implements ChunkTree {}

    /** A started read of a chunk index. */
    interface Listing {
        /** Returns the chunks. Throws Unavailable if the index is corrupt or unreadable. */
        List<EventChunk> await();
    }

    /** Returns the chunks of each leaf, in the order of the leaves. */
    static List<List<EventChunk>> list(List<Leaf> leaves) {
        var chunks = new ArrayList<List<EventChunk>>();
        var started = new ArrayDeque<Listing>();
        for (Leaf leaf : leaves) {
            if (started.size() == PARALLEL_LISTINGS) chunks.add(started.remove().await());
            started.add(leaf.startListing.get());
        }
        for (Listing listing : started) chunks.add(listing.await());
        return chunks;
    }

    /** Returns all chunks below the nodes. */
    static List<EventChunk> listAll(List<ChunkTree> nodes) {
        var leaves = new ArrayList<Leaf>();
        addLeaves(nodes, leaves);
        var chunks = new ArrayList<EventChunk>();
        list(leaves).forEach(chunks::addAll);
        return chunks;
    }

    private static void addLeaves(List<ChunkTree> nodes, List<Leaf> leaves) {
        for (ChunkTree node : nodes) {
            switch (node) {
                case Branch branch -> addLeaves(branch.children.get(), leaves);
                case Leaf leaf -> leaves.add(leaf);
            }
        }
    }
}
