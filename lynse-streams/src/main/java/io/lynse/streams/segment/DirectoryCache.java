package io.lynse.streams.segment;

import io.lynse.streams.segment.codec.ByteCursor;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * Keeps the decoded directories of local chunks, for the whole process. Reading the directory is
 * half of the work for a chunk that a Bloom filter then excludes. Thread-safe.
 *
 * <p>The cache is direct-mapped. The chunks of a segment have consecutive keys, so segments that
 * were opened one after the other do not evict each other. Keys are never reused, so a deleted
 * segment needs no invalidation.
 */
final class DirectoryCache {
    /** The key of a chunk whose directory is never cached. */
    static final long NO_KEY = -1;

    // A directory within these limits takes at most about ENTRY_BYTES_MAX of heap.
    private static final int FIELDS_MAX = 64;
    private static final int STORED_BYTES_MAX = 4096;
    private static final int ENTRY_BYTES_MAX = 24 << 10;

    private static final int HEAP_DIVISOR = 64;
    private static final AtomicReferenceArray<@Nullable CachedDirectory> SLOTS =
            new AtomicReferenceArray<>(
                    Math.clamp(
                            Runtime.getRuntime().maxMemory() / HEAP_DIVISOR / ENTRY_BYTES_MAX,
                            1,
                            1 << 16));
    private static final AtomicLong NEXT_KEY = new AtomicLong();

    private record CachedDirectory(long key, ChunkDirectory directory) {}

    private DirectoryCache() {}

    /** Returns the first of {@code count} consecutive unused keys. */
    static long newKeys(int count) {
        return NEXT_KEY.getAndAdd(count);
    }

    /** Returns the directory of the chunk, and reads it if it is not cached. */
    static ChunkDirectory get(SegmentChunk chunk, FrameReader frames) {
        int slot = Math.floorMod(chunk.cacheKey(), SLOTS.length());
        CachedDirectory cached = SLOTS.get(slot);
        if (cached != null && cached.key == chunk.cacheKey()) return cached.directory;
        int length = chunk.entry().directoryBytes();
        ByteCursor in = frames.read(chunk.offset() + chunk.entry().bytes() - length, length);
        ChunkDirectory directory = ChunkDirectory.readFrom(in, chunk.offset());
        if (chunk.cacheKey() != NO_KEY
                && directory.fields().size() <= FIELDS_MAX
                && in.position() <= STORED_BYTES_MAX)
            SLOTS.set(slot, new CachedDirectory(chunk.cacheKey(), directory));
        return directory;
    }
}
