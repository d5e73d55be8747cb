package io.lynse.engine.resources;

import io.lynse.memory.MemoryAccount;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryUse;

import java.util.concurrent.atomic.AtomicLong;

/** The memory of one kind of index in all collections of a process. Thread-safe. */
public final class IndexBudget {

    private final MemoryAccount memory;
    private final AtomicLong refusals = new AtomicLong();

    public IndexBudget(MemoryUse use, long bytesMax) {
        memory = MemoryPool.ofThisProcess().open(use, bytesMax);
    }

    /** Returns whether a reservation would probably succeed, and otherwise counts a refusal. */
    public boolean admits(long bytes) {
        return counted(memory.usedBytes() + bytes <= memory.capacity());
    }

    public boolean tryReserve(long bytes) {
        return counted(memory.tryReserve(bytes));
    }

    public void release(long bytes) {
        memory.release(bytes);
    }

    public BudgetUsage usage() {
        return new BudgetUsage(memory.usedBytes(), memory.bytesMax(), refusals.get());
    }

    private boolean counted(boolean isGranted) {
        if (!isGranted) {
            refusals.incrementAndGet();
            memory.countRefusal();
        }
        return isGranted;
    }
}
