package io.lynse.query.aggregate;

import io.lynse.query.budget.CommandMemory;
import io.lynse.query.budget.QueryBudget;

import java.util.function.LongConsumer;

/**
 * Counts the memory of one group table. It reserves in steps, so that threads rarely contend for
 * the shared budget. Not thread-safe.
 */
final class TableMemory {
    private static final long STEP_BYTES = 16 << 10;

    private final long stepBytes;
    private LongConsumer reserve;
    private final LongConsumer release;
    private long usedBytes;
    private long reservedBytes;

    TableMemory(QueryBudget budget) {
        this(budget::reserve, budget::release, STEP_BYTES);
    }

    TableMemory(CommandMemory memory) {
        this(memory::reserve, memory::release, STEP_BYTES);
    }

    TableMemory(LongConsumer reserve, LongConsumer release) {
        this(reserve, release, STEP_BYTES);
    }

    private TableMemory(LongConsumer reserve, LongConsumer release, long stepBytes) {
        this.stepBytes = stepBytes;
        this.reserve = reserve;
        this.release = release;
    }

    /** Returns the memory for a state whose owner reserves its size. */
    static TableMemory uncounted() {
        return new TableMemory(_ -> {}, _ -> {}, STEP_BYTES);
    }

    /** Records growth, or shrinkage if {@code bytes} is negative. */
    void add(long bytes) {
        usedBytes += bytes;
        if (usedBytes <= reservedBytes) return;
        long more = Math.max(stepBytes, usedBytes - reservedBytes);
        reserve.accept(more);
        reservedBytes += more;
    }

    void releaseAll() {
        release.accept(reservedBytes);
        usedBytes = 0;
        reservedBytes = 0;
    }

    long usedBytes() {
        return usedBytes;
    }

    /** Returns a counter within this one, for a group that can be evicted. */
    TableMemory newPart() {
        return new TableMemory(this::add, bytes -> add(-bytes), 0);
    }

    /** Releases a part, and ignores its further growth, which ends with the current chunk. */
    void detach() {
        releaseAll();
        reserve = _ -> {};
    }

    void releaseUnused() {
        release.accept(reservedBytes - usedBytes);
        reservedBytes = usedBytes;
    }
}
