package io.lynse.streams.flush;

import io.lynse.memory.MemoryAccount;

import org.jspecify.annotations.Nullable;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Limits the memtables of all replicas of a process. Above half of the budget, the replica with the
 * most buffered bytes flushes. Above the budget, apply threads wait. The budget shrinks to its
 * guaranteed part while the memory pool is full. Thread-safe.
 */
public final class BufferBudget {
    /** A replica can also stop flushing without a notification, when its disk fills up. */
    private static final long RECHECK_MILLIS = 100;

    interface Holder {
        long bufferedBytes();

        /** Returns false while a flush would fail or must wait for disk space. */
        boolean canFlush();

        /** Returns by how much the largest memtable can grow until the replica has a backlog. */
        long roomBytes();

        /** Returns whether a memtable has grown far beyond its flush threshold. */
        default boolean hasBacklog() {
            return roomBytes() <= 0;
        }

        void requestFlush();
    }

    private final MemoryAccount memory;
    private final StreamCounters counters;

    private final Set<Holder> holders = ConcurrentHashMap.newKeySet();

    public BufferBudget(MemoryAccount memory, StreamCounters counters) {
        this.memory = memory;
        this.counters = counters;
    }

    void add(Holder holder) {
        holders.add(holder);
    }

    void remove(Holder holder) {
        holders.remove(holder);
        onReleased();
    }

    public long usedBytes() {
        long bytes = 0;
        for (Holder holder : holders) bytes += holder.bufferedBytes();
        return bytes;
    }

    boolean isExceeded() {
        return exceeds(recordUsage());
    }

    boolean isUnderPressure() {
        return exceeds(2 * recordUsage());
    }

    /** Returns by how much the memtables can grow before any apply thread waits. */
    long roomBytes() {
        long bytes = Math.max(memory.guaranteedBytes(), memory.capacity()) - usedBytes();
        for (Holder holder : holders) bytes = Math.min(bytes, holder.roomBytes());
        return bytes;
    }

    private boolean exceeds(long bytes) {
        return bytes > memory.guaranteedBytes() && bytes > memory.capacity();
    }

    /** Reports the current size to the memory pool, and returns it. */
    private long recordUsage() {
        synchronized (memory) {
            long bytes = usedBytes();
            memory.set(bytes);
            return bytes;
        }
    }

    /**
     * Returns the replica that should flush to relieve the budget, or null if none should or can.
     */
    @Nullable Holder nextToFlush() {
        if (!isUnderPressure()) return null;
        Holder largest = null;
        long largestBytes = 0;
        for (Holder holder : holders) {
            long bytes = holder.bufferedBytes();
            if (bytes > largestBytes && holder.canFlush()) {
                largest = holder;
                largestBytes = bytes;
            }
        }
        return largest;
    }

    /** Requests a flush if the budget is under pressure. Returns whether it did. */
    boolean relieve() {
        Holder holder = nextToFlush();
        if (holder != null) holder.requestFlush();
        return holder != null;
    }

    /** Requests a flush if the replica has a backlog. Returns whether it did. */
    private boolean relieveBacklog(Holder holder) {
        boolean due = holder.hasBacklog() && holder.canFlush() && holders.contains(holder);
        if (due) holder.requestFlush();
        return due;
    }

    /**
     * Blocks while the budget is exceeded or the replica has a backlog, if a flush can change that.
     */
    void awaitCapacity(Holder holder) {
        if (!isExceeded() && !holder.hasBacklog()) return;
        long start = System.nanoTime();
        try {
            synchronized (this) {
                while ((isExceeded() && relieve()) || relieveBacklog(holder)) wait(RECHECK_MILLIS);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        counters.backpressureNanos().add(System.nanoTime() - start);
    }

    synchronized void onReleased() {
        recordUsage();
        notifyAll();
    }
}
