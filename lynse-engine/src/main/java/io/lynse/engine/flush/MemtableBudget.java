package io.lynse.engine.flush;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Limits the total size of all memtables on a node. A write that would exceed the limit requests a
 * flush of the largest memtables and waits. A write that is larger than the limit is admitted when
 * all memtables are empty.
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

    private final long bytesMax;
    private final FlushObserver observer;
    private final Map<Holder, Long> bytesByHolder = new HashMap<>();
    private long used;
    private long releaseCount;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition released = lock.newCondition();

    MemtableBudget(long bytesMax, FlushObserver observer) {
        this.bytesMax = bytesMax;
        this.observer = observer;
    }

    public long bytesMax() {
        return bytesMax;
    }

    long usedBytes() {
        lock.lock();
        try {
            return used;
        } finally {
            lock.unlock();
        }
    }

    /** Records the current memtable size of a holder. */
    public void report(Holder holder, long bytes) {
        lock.lock();
        try {
            Long before =
                    bytes == 0 ? bytesByHolder.remove(holder) : bytesByHolder.put(holder, bytes);
            long delta = bytes - (before == null ? 0 : before);
            used += delta;
            if (delta < 0) {
                releaseCount++;
                released.signalAll();
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Blocks until the bytes fit in the budget. Call without any collection lock, because flushes
     * need those locks.
     */
    public void awaitCapacity(long bytes) {
        while (true) {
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
                while (seen == releaseCount) released.awaitUninterruptibly();
            } finally {
                lock.unlock();
            }
        }
    }

    private boolean hasCapacity(long bytes) {
        return used == 0 || used + bytes <= bytesMax;
    }

    /** Returns the holders whose size is at least the average. The result is never empty. */
    private List<Holder> largest() {
        var largest = new ArrayList<Holder>();
        bytesByHolder.forEach(
                (holder, bytes) -> {
                    if (bytes >= used / bytesByHolder.size()) largest.add(holder);
                });
        return largest;
    }
}
