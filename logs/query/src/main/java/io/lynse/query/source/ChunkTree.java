package io.lynse.query.source;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The chunks of a stream that one request selects, listed on demand. A node's extent is known
 * without I/O, so a scan can skip a segment, or many blocks, in one step. Valid until its view is
 * closed.
 */
public sealed interface ChunkTree {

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
     * Several blocks.
     *
     * @param children does no I/O
     */
    record Branch(Extent extent, Supplier<List<ChunkTree>> children) implements ChunkTree {}

    /**
     * One block.
     *
     * @param contentHash a hash of the visible events; empty while the block is open or has a
     *     memtable
     * @param hasDeletions whether the files and the index still include deleted events
     * @param index null if the block has no summary
     * @param children returns the leaves, and does no I/O
     */
    record Block(
            Extent extent,
            OptionalLong contentHash,
            boolean hasDeletions,
            @Nullable BlockIndex index,
            Supplier<List<ChunkTree>> children)
            implements ChunkTree {}

    /**
     * A segment or a memtable.
     *
     * @param contentHash changes whenever the visible events change; empty for a memtable
     * @param hasDeletions whether the file still includes deleted events
     * @param startListing starts to read the chunk index, and does not block. The wait throws
     *     Unavailable if the index is corrupt or unreadable.
     * @param idIndex returns at least the chunks that contain all given texts, and can read a local
     *     file
     */
    record Leaf(
            Extent extent,
            OptionalLong contentHash,
            boolean hasDeletions,
            boolean isRemote,
            Supplier<Pending<List<EventChunk>>> startListing,
            Function<List<byte[]>, ChunkCandidates> idIndex)
            implements ChunkTree {
        /** Creates a leaf without an id index. */
        public Leaf(
                Extent extent,
                OptionalLong contentHash,
                boolean hasDeletions,
                boolean isRemote,
                Supplier<Pending<List<EventChunk>>> startListing) {
            this(
                    extent,
                    contentHash,
                    hasDeletions,
                    isRemote,
                    startListing,
                    _ -> ChunkCandidates.ALL);
        }

        /** Returns a leaf with one chunk that is in memory. */
        public static Leaf of(EventChunk chunk) {
            return new Leaf(
                    Extent.of(chunk),
                    OptionalLong.empty(),
                    false,
                    false,
                    () -> () -> List.of(chunk));
        }
    }

    /**
     * Returns all chunks below the nodes. Queries do not use this, because the list is unbounded.
     */
    static List<EventChunk> listAll(List<ChunkTree> nodes) {
        var chunks = new ArrayList<EventChunk>();
        for (ChunkTree node : nodes) {
            switch (node) {
                case Branch branch -> chunks.addAll(listAll(branch.children.get()));
                case Block block -> chunks.addAll(listAll(block.children.get()));
                case Leaf leaf -> {
                    try (Pending<List<EventChunk>> listing = leaf.startListing.get()) {
                        chunks.addAll(listing.await());
                    }
                }
            }
        }
        return chunks;
    }
}
