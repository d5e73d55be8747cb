package io.lynse.model.request;

import io.lynse.error.LynseError;
import io.lynse.memory.MemoryBudget;
import io.lynse.memory.MemoryHolder;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Cancels one query on this process, and reports the memory that the query holds. The query's
 * {@link Deadline} carries it, and expires when the query is cancelled. Code that computes
 * therefore only checks its deadline. Code that blocks also registers with {@link #onCancel}.
 *
 * <p>Cancellation never interrupts a thread, because an interrupt closes file channels.
 *
 * <p>This class is thread-safe.
 */
public final class QueryControl implements MemoryHolder {

    /** The control of work that cannot be cancelled. It keeps no listeners and no shares. */
    public static final QueryControl NONE = new QueryControl();

    private final List<Runnable> listeners = new ArrayList<>(0);
    private final List<MemoryBudget.Share> shares = new ArrayList<>(0);
    private final AtomicLong cpuNanos = new AtomicLong();
    private final String owner;
    private volatile @Nullable LynseError reason;
    private volatile UnindexedScans scans = UnindexedScans.NONE;
    private volatile StoreReads storeReads = StoreReads.NONE;
    private volatile @Nullable SearchProfile profile;

    /** Creates the control of a query without an owner. */
    public QueryControl() {
        this("");
    }

    /**
     * Creates a control.
     *
     * @param owner the name of the API key that sent the query
     */
    public QueryControl(String owner) {
        this.owner = owner;
    }

    @Override
    public String owner() {
        return owner;
    }

    /** Removes a listener or a share. */
    public interface Registration extends AutoCloseable {
        @Override
        void close();
    }

    /**
     * Cancels the query, and runs the listeners on this thread.
     *
     * @param why the error for the query's client
     * @return false if the query was already cancelled, or cannot be cancelled
     */
    @Override
    public boolean cancel(LynseError why) {
        List<Runnable> waiting;
        synchronized (this) {
            if (this == NONE || reason != null) return false;
            reason = why;
            waiting = List.copyOf(listeners);
            listeners.clear();
        }
        waiting.forEach(Runnable::run);
        return true;
    }

    @Override
    public boolean isCancelled() {
        return reason != null;
    }

    /** Returns why the query was cancelled, or null if it was not. */
    public @Nullable LynseError reason() {
        return reason;
    }

    /**
     * Runs a listener when the query is cancelled, or at once if it already is.
     *
     * @param listener must not block or throw
     */
    public Registration onCancel(Runnable listener) {
        if (this == NONE) return () -> {};
        synchronized (this) {
            if (reason == null) {
                listeners.add(listener);
                return () -> remove(listeners, listener);
            }
        }
        listener.run();
        return () -> {};
    }

    /**
     * Counts a share of a memory budget toward {@link #memoryBytes}, and toward the key's share.
     */
    public Registration track(MemoryBudget.Share share) {
        if (this == NONE) return () -> {};
        share.assignTo(this);
        synchronized (this) {
            shares.add(share);
        }
        return () -> remove(shares, share);
    }

    /** Returns the bytes that the tracked shares hold now. */
    public synchronized long memoryBytes() {
        long bytes = 0;
        for (MemoryBudget.Share share : shares) bytes += share.bytes();
        return bytes;
    }

    /** Records time that the query has spent on a core. */
    public void addCpuNanos(long nanos) {
        if (this != NONE) cpuNanos.addAndGet(nanos);
    }

    /** Returns the recorded time. Schedulers favor the query that has used the least. */
    public long cpuNanos() {
        return cpuNanos.get();
    }

    /** Records rows that the query scans for lack of an index, on this process or on a shard. */
    public void addUnindexedScans(UnindexedScans added) {
        if (this == NONE) return;
        synchronized (this) {
            scans = scans.plus(added);
        }
    }

    public UnindexedScans unindexedScans() {
        return scans;
    }

    /** Records reads from the object store, on this process or on a shard. */
    public void addStoreReads(StoreReads added) {
        if (this == NONE) return;
        synchronized (this) {
            storeReads = storeReads.plus(added);
        }
    }

    public StoreReads storeReads() {
        return storeReads;
    }

    /** Makes the query record its plan. Call this before the query starts. */
    public void startProfile() {
        if (this != NONE) profile = new SearchProfile();
    }

    /** Returns the profile, or null if the client did not request one. */
    public @Nullable SearchProfile profile() {
        return profile;
    }

    private synchronized <T> void remove(List<T> list, T element) {
        list.remove(element);
    }
}
