package io.lynse.engine.flush;

import io.lynse.memory.MemoryAccount;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryUse;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * Limits the total size of all memtables on a node. A write that would exceed the limit requests a
 * flush of the largest memtables and waits. A write that is larger than the limit is admitted when
 * all memtables are empty. A write also waits while the memtables hold more heap than the memory
 * pool can spare.
 *
 * <p>Only unflushed rows count. Memory that a read still references after a flush does not, because
 * reads have their own limits and must never block writes.
 */
public final class MemtableBudget {

    /** The owner of a memtable. */
    public interface Holder {
        /** Requests a flush without waiting for it. */
        void requestFlush();
    }

    private record Size(long bytes, long heapBytes) {
        static final Size ZERO = new Size(0, 0);
    }

    private final long bytesMax;
    private final FlushObserver observer;
    private final long heapWeight;
    private final MemoryAccount heap;
    private final MemoryAccount offHeap;
    private final Map<Holder, Size> sizes = new HashMap<>();
    private long used;
    private long releaseCount;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition released = lock.newCondition();

    MemtableBudget(long bytesMax, FlushObserver observer) {
        this(bytesMax, observer, MemoryPool.ofThisProcess());
    }

    MemtableBudget(long bytesMax, FlushObserver observer, MemoryPool pool) {
        heapWeight = pool.plan().memtableHeapWeight();
        heap = pool.open(MemoryUse.VECTOR_MEMTABLES, Math.ceilDiv(bytesMax, heapWeight));
        offHeap = pool.open(MemoryUse.OFF_HEAP_VECTOR_MEMTABLES, bytesMax);
        this.bytesMax = bytesMax;
        this.observer = observer;
    }

    /**
     * Returns whether a batch of this size must bypass the memtables. All of it counts as heap,
     * because the caller does not know its parts.
     */
    public boolean isTooLarge(long bytes) {
        long heapBytes = bytes / heapWeight;
        return bytes > bytesMax
                || (heapBytes > heap.guaranteedBytes() && heapBytes > heap.capacity());
    }

    long usedBytes() {
        lock.lock();
        try {
            return used;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Records the current memtable size of a holder.
     *
     * @param bytes the total size, in which heap bytes are weighted
     * @param heapBytes the heap bytes without a weight
     */
    public void report(Holder holder, long bytes, long heapBytes) {
        Size size = bytes == 0 ? Size.ZERO : new Size(bytes, heapBytes);
        lock.lock();
        try {
            Size before = bytes == 0 ? sizes.remove(holder) : sizes.put(holder, size);
            if (before == null) before = Size.ZERO;
            long delta = size.bytes - before.bytes;
            used += delta;
            assert sizes.isEmpty() ? used == 0 : used > 0
                    : used + " bytes in " + sizes.size() + " memtables";
            heap.add(size.heapBytes - before.heapBytes);
            offHeap.set(Math.max(0, used - heapWeight * heap.usedBytes()));
            if (delta < 0) {
                releaseCount++;
                released.signalAll();
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Blocks until the bytes fit in the budget, or backpressure is suspended. Call without any
     * collection lock, because flushes need those locks.
     */
    void awaitCapacity(long bytes, BooleanSupplier suspended) {
        while (!suspended.getAsBoolean()) {
            List<Holder> toFlush;
            long seen;
            lock.lock();
            try {
                if (hasCapacity(bytes)) return;
                seen = releaseCount;
                toFlush = largest();
            } finally {
                lock.unlock();
            }
            observer.onWait();
            toFlush.forEach(Holder::requestFlush);
            lock.lock();
            try {
                while (seen == releaseCount && !suspended.getAsBoolean())
                    FlushScheduler.awaitBriefly(released);
            } finally {
                lock.unlock();
            }
        }
    }

    private boolean hasCapacity(long bytes) {
        if (used == 0) return true;
        long heapBytes = heap.usedBytes();
        return used + bytes <= bytesMax
                && (heapBytes <= heap.guaranteedBytes() || heapBytes <= heap.capacity());
    }

    /** Returns the holders whose size is at least the average. The result is never empty. */
    private List<Holder> largest() {
        var largest = new ArrayList<Holder>();
        sizes.forEach((holder, size) -> {
            if (size.bytes >= used / sizes.size()) largest.add(holder);
        });
        return largest;
    }
}
