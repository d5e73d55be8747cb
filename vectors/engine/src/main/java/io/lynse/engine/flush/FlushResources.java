package io.lynse.engine.flush;

import io.lynse.engine.memtable.ChunkPool;
import io.lynse.storage.resource.TaskPool;

import java.time.Duration;

/**
 * The flush threads and the memtable memory that the engines of a process share. If the budget is
 * exhausted, a write to one engine flushes the largest memtables of any engine. Engines apply
 * entries concurrently, so each of them can exceed the budget by one entry.
 */
public final class FlushResources implements AutoCloseable {

    private static final Duration CHUNK_IDLE_TIME = Duration.ofSeconds(10);

    final MemtableBudget budget;
    final ChunkPool chunks;
    final TaskPool threads;

    /**
     * @param limits determine how much free memory is kept for reuse
     * @param memtableBytesMax the budget for all memtables together
     * @param observer is notified when a write waits for the budget
     */
    public FlushResources(
            FlushThresholds limits,
            long memtableBytesMax,
            int threadCount,
            FlushObserver observer) {
        budget = new MemtableBudget(memtableBytesMax, observer);
        chunks = new ChunkPool(Math.min(memtableBytesMax, 3 * limits.bytes()));
        threads = TaskPool.fixed("lynse-flush", threadCount);
        threads.newGroup().repeat(chunks::freeUnused, CHUNK_IDLE_TIME);
    }

    /** Returns the bytes that all memtables currently use. */
    public long memtableBytes() {
        return budget.usedBytes();
    }

    @Override
    public void close() {
        threads.close();
        chunks.close();
    }
}
