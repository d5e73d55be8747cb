package io.lynse.engine.memtable;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.ArrayList;

/**
 * A pool of fixed-size off-heap chunks for memtable vectors. Chunks are reused, because faulting in
 * new pages costs more than copying the vectors. Chunks beyond the pool's capacity are freed
 * immediately. The garbage collector does not see their size, so a bulk load could otherwise
 * accumulate gigabytes and cause an OutOfMemoryError. Thread-safe.
 */
public final class ChunkPool implements AutoCloseable {

    static final int CHUNK_BYTES = 1 << 20;

    private static final int ALIGNMENT = 64;

    private final ArrayDeque<Chunk> free = new ArrayDeque<>();
    private int idleMax;
    private int unused; // the smallest number of idle chunks since the last freeUnused

    /**
     * @param idleBytesMax the maximum total size of idle chunks
     */
    public ChunkPool(long idleBytesMax) {
        idleMax = (int) Math.min(Integer.MAX_VALUE, idleBytesMax / CHUNK_BYTES);
    }

    /** A chunk and the arena that frees it. */
    record Chunk(MemorySegment memory, Arena arena) {}

    Chunk acquire() {
        synchronized (this) {
            Chunk idle = free.poll();
            unused = Math.min(unused, free.size());
            if (idle != null) return idle;
        }
        @SuppressWarnings("MustBeClosedChecker") // the arena outlives this method
        Arena arena = Arena.ofShared();
        return new Chunk(arena.allocate(CHUNK_BYTES, ALIGNMENT), arena);
    }

    /** Returns a chunk to the pool. No reference to it may remain in use. */
    void release(Chunk chunk) {
        synchronized (this) {
            assert !free.contains(chunk) : "two memtables would share a chunk";
            if (free.size() < idleMax) {
                free.push(chunk);
                return;
            }
        }
        chunk.arena.close();
    }

    /** Frees the chunks that have been idle since the previous call. */
    public void freeUnused() {
        var expired = new ArrayList<Chunk>();
        synchronized (this) {
            while (expired.size() < unused) expired.add(free.removeLast());
            unused = free.size();
        }
        expired.forEach(chunk -> chunk.arena.close());
    }

    /** Frees all idle chunks. Chunks in use are freed when they are released. */
    @Override
    public synchronized void close() {
        idleMax = 0;
        unused = 0;
        free.forEach(chunk -> chunk.arena.close());
        free.clear();
    }

    /**
     * Allocates unpooled off-heap memory, such as less than a chunk for a small memtable. The
     * garbage collector frees it.
     */
    static MemorySegment allocate(long bytes) {
        return Arena.ofAuto().allocate(bytes, ALIGNMENT);
    }
}
