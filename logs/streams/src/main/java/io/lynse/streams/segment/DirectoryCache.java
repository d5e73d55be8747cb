package io.lynse.streams.segment;

import io.lynse.memory.MemoryAccount;
import io.lynse.memory.MemoryPlan;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryUse;
import io.lynse.streams.codec.ByteCursor;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * Keeps the decoded directories of local chunks, for the whole process. Reading the directory is
 * half of the work for a chunk that a Bloom filter then excludes. Thread-safe.
 *
 * <p>The cache is direct-mapped. The chunks of a segment have consecutive keys, so segments that
 * were opened one after the other do not evict each other. Keys are never reused, so an entry is
 * never stale. A full cache evicts random entries, so a scan of more chunks than it holds still has
 * hits.
 */
final class DirectoryCache {
    /** The key of a chunk whose directory is never cached. */
    static final long NO_KEY = -1;

    private static final long BYTES_MAX =
            MemoryPlan.ofThisProcess().bytesMax(MemoryUse.CHUNK_DIRECTORY_CACHE);
    private static final long ENTRY_BYTES_MAX = Math.max(64 << 10, BYTES_MAX / 64);

    /** The approximate heap size of the description of one column, without its name. */
    private static final int COLUMN_BYTES = 256;

    private static final AtomicReferenceArray<@Nullable CachedDirectory> SLOTS =
            new AtomicReferenceArray<>(Math.clamp(BYTES_MAX / (8 * COLUMN_BYTES), 1, 1 << 18));
    private static final MemoryAccount MEMORY =
            MemoryPool.ofThisProcess()
                    .sharedEvictable(MemoryUse.CHUNK_DIRECTORY_CACHE, DirectoryCache::evict);
    private static final AtomicLong NEXT_KEY = new AtomicLong();

    private record CachedDirectory(long key, ChunkDirectory directory, long bytes) {}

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
        long bytes = (directory.fields().size() + 2L) * COLUMN_BYTES + in.position();
        if (chunk.cacheKey() == NO_KEY || bytes > ENTRY_BYTES_MAX) return directory;
        replace(slot, new CachedDirectory(chunk.cacheKey(), directory, bytes));
        evict(MEMORY.usedBytes() - MEMORY.capacity());
        return directory;
    }

    /** Frees entries from a random slot on, and visits each slot at most once. */
    private static void evict(long bytes) {
        if (bytes <= 0) return;
        long target = Math.max(0, MEMORY.usedBytes() - bytes);
        int first = ThreadLocalRandom.current().nextInt(SLOTS.length());
        for (int i = 0; i < SLOTS.length() && MEMORY.usedBytes() > target; i++) {
            int slot = (first + i) % SLOTS.length();
            if (SLOTS.get(slot) != null) replace(slot, null);
        }
    }

    /** Frees the entry of a chunk whose segment index is evicted. */
    static void remove(SegmentChunk chunk) {

        int slot = Math.floorMod(chunk.cacheKey(), SLOTS.length());
        CachedDirectory cached = SLOTS.get(slot);
        if (cached != null
                && cached.key == chunk.cacheKey()
                && SLOTS.compareAndSet(slot, cached, null)) MEMORY.release(cached.bytes);
    }

    private static void replace(int slot, @Nullable CachedDirectory entry) {
        CachedDirectory old = SLOTS.getAndSet(slot, entry);
        MEMORY.add((entry == null ? 0 : entry.bytes) - (old == null ? 0 : old.bytes));
    }
}
