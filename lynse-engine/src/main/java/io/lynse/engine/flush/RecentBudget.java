package io.lynse.engine.flush;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Limits the total size of all memtables on a node. A write that would exceed the limit requests a flush of the largest memtables and waits. A write that is larger than the limit is admitted when all memtables are empty.
 *
 * <p>Only unflushed rows count. Memory that a read still references after a flush does not, because reads have their own limits and must never block writes.
 */
public final class RecentBudget {

    /** The owner of a memtable. */
    public interface Holder {
        /** Requests a flush without waiting for it. */
        void foldSoon();
    }

    private final long bytesMax;
    private final FoldObserver observer;
    private final Map<Holder, Long> held = new HashMap<>();
    private long used;
    private long changes;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();

    RecentBudget(long bytesMax, FoldObserver observer) {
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
            Long before = bytes == 0 ? held.remove(holder) : held.put(holder, bytes);
            long more = bytes - (before == null ? 0 : before);
            used += more;
            if (more < 0) {
                changes++;
                changed.signalAll();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Blocks until the bytes fit in the budget. Call without any collection lock, because flushes need those locks. */
    public void awaitRoom(long bytes) {
        while (true) {
            List<Holder> asked;
            long seen;
            lock.lock();
            try {
                if (hasRoom(bytes)) return;
                seen = changes;
                asked = largest();
            } finally {
                lock.unlock();
            }
            observer.awaited();
            asked.forEach(Holder::foldSoon);
            lock.lock();
            try {
                while (seen == changes) changed.awaitUninterruptibly();
            } finally {
                lock.unlock();
            }
        }
    }

    private boolean hasRoom(long bytes) {
        return used == 0 || used + bytes <= bytesMax;
    }

    /** Returns the holders whose size is at least the average. The result is never empty. */
    private List<Holder> largest() {
        var largest = new ArrayList<Holder>();
        held.forEach((holder, bytes) -> {
            if (bytes >= used / held.size()) largest.add(holder);
        });
        return largest;
    }
}
