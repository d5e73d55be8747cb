package io.lynse.engine.collection;

import io.lynse.engine.flush.FlushObserver;
import io.lynse.engine.flush.FlushPhase;
import io.lynse.engine.flush.FlushScheduler;
import io.lynse.engine.flush.MemtableBudget;
import io.lynse.engine.memtable.IdBloomFilter;
import io.lynse.engine.memtable.Memtable;
import io.lynse.engine.memtable.MemtableState;
import io.lynse.engine.segment.SegmentSet;
import io.lynse.model.request.Deadline;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Flushes the memtable of one collection to Lucene. A flush has five steps:
 *
 * <ol>
 *   <li>Freeze the active memtable and replace it with an empty one.
 *   <li>Write the frozen rows to Lucene.
 *   <li>Open the new segments, and write their index files.
 *   <li>Find the documents in them that the active memtable has overridden since step 1.
 *   <li>Publish a view with the new segments and without the frozen memtable.
 * </ol>
 *
 * Only the first step, the last step and the end of step 4 hold the collection lock. The rest runs
 * concurrently with reads and writes. A flush runs on a background thread, or on the thread of a
 * caller that needs it done. At most one flush runs at a time.
 */
final class FlushCycle implements MemtableBudget.Holder {

    /** The collection being flushed. All methods are called under its lock. */
    interface Owner {
        /** Returns the rows, or null if no row was ever inserted. */
        @Nullable RowTable rows();

        boolean isOpen();

        /** Publishes a view of the current layers. */
        void publish();

        void fail(Throwable cause);
    }

    /**
     * The maximum number of slots left to resolve under the lock. Each lookup takes microseconds.
     */
    private static final int MAX_SLOTS_UNDER_LOCK = 64;

    private final Owner owner;
    private final ReentrantLock lock;
    private final Condition changed;
    private final SegmentWriter segmentWriter;
    private final FlushScheduler scheduler;
    private boolean flushing;

    /** The state after the last entry. Most writes read only this, and take no lock. */
    private volatile boolean wasNearlyFull;

    private boolean runQueued;
    private boolean freezeRequested;
    private boolean flushAgain; // Flush again when the current flush ends.
    private boolean timerScheduled;
    private boolean hasGraph;

    FlushCycle(
            Owner owner,
            ReentrantLock lock,
            SegmentWriter segmentWriter,
            FlushScheduler scheduler) {
        this.owner = owner;
        this.lock = lock;
        this.changed = lock.newCondition();
        this.segmentWriter = segmentWriter;
        this.scheduler = scheduler;
    }

    /** Sets whether the collection has a graph index. Requires the lock. */
    void hasGraph(boolean hasGraphIndex) {
        hasGraph = hasGraphIndex;
    }

    /** Schedules a flush if one is due. Called under the lock after each applied entry. */
    void onEntryApplied() {
        wasNearlyFull = isNearlyFull();
        RowTable rows = owner.rows();
        if (rows == null) return;
        scheduler.budget().report(this, rows.memtableBytes(), rows.memtableHeapBytes());
        Memtable active = rows.active();
        if (flushing) return;
        if (rows.needsFilter()) schedule(false);
        if (active.size() == 0) return;
        if (scheduler
                .thresholds()
                .isFlushDue(active.size(), active.bytes(), active.scanned(), hasGraph)) {
            schedule(true);
        } else if (!timerScheduled) {
            timerScheduled = true;
            scheduler.submitAfterDelay(this::onTimer);
        }
    }

    @Override
    public void requestFlush() {
        lock.lock();
        try {
            RowTable rows = owner.rows();
            if (!owner.isOpen() || rows == null || rows.active().size() == 0) return;
            if (flushing) {
                flushAgain = true;
            } else {
                schedule(true);
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Applies backpressure: blocks while the active memtable is far above the flush thresholds.
     * Called under the lock before each entry is applied.
     */
    void awaitCapacity() {
        for (RowTable rows = owner.rows();
                rows != null && owner.isOpen() && isFull(rows.active());
                rows = owner.rows()) {
            if (!flushing) schedule(true);
            if (scheduler.isBackpressureSuspended()) return;
            scheduler.observer().onWait();
            FlushScheduler.awaitBriefly(changed);
        }
    }

    /**
     * Waits for any running flush, then flushes the remaining rows. If the caller holds the lock,
     * no other writer sees an intermediate state. Otherwise, writes continue concurrently.
     */
    void run() {
        run(FlushObserver.NONE, true);
    }

    /**
     * Applies backpressure to a request, before {@link #awaitCapacity} would block the apply
     * thread. Call without the lock.
     */
    void awaitBacklog(Deadline deadline) throws InterruptedException {
        if (!lock.tryLock(deadline.remainingNanos(), TimeUnit.NANOSECONDS)) return;
        try {
            while (hasBacklog() && !deadline.passed()) {
                scheduler.observer().onWait();
                long _ = changed.awaitNanos(deadline.remainingNanos());
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Makes a request wait outside the log while the memtable is nearly full. In {@link
     * #awaitCapacity}, its entry would also block the writes to other collections and to log
     * streams. Call without the lock.
     */
    void awaitRoom(Deadline deadline) throws InterruptedException {
        if (!wasNearlyFull || !lock.tryLock(deadline.remainingNanos(), TimeUnit.NANOSECONDS))
            return;
        try {
            while (isNearlyFull() && !scheduler.isBackpressureSuspended() && !deadline.passed()) {
                scheduler.observer().onWait();
                FlushScheduler.awaitBriefly(changed);
            }
        } finally {
            lock.unlock();
        }
    }

    private boolean isNearlyFull() {
        return owner.isOpen()
                && owner.rows() instanceof RowTable rows
                && scheduler.thresholds().isNearlyFull(rows.active().size(), rows.active().bytes());
    }

    private boolean hasBacklog() {
        return flushing
                && owner.isOpen()
                && owner.rows() instanceof RowTable rows
                && scheduler.thresholds().isBacklog(rows.active().size(), rows.active().bytes());
    }

    /** Publishes the results of merges without flushing. Call without the lock. */
    void refresh() {
        run(FlushObserver.NONE, false);
    }

    /**
     * Releases the memory budget and wakes waiting writers after the collection has failed or
     * started closing. Requires the lock.
     */
    void releaseBudget() {
        scheduler.budget().report(this, 0, 0);
        changed.signalAll();
    }

    /** Waits for any running flush after the collection was closed. Requires the lock. */
    void end() {
        releaseBudget();
        while (flushing) await();
    }

    private boolean isFull(Memtable active) {
        return scheduler.thresholds().isFull(active.size(), active.bytes());
    }

    /**
     * Queues a background run unless one is already queued.
     *
     * @param freeze whether the run should also flush the memtable
     */
    private void schedule(boolean freeze) {
        freezeRequested |= freeze;
        if (runQueued) return;
        runQueued = true;
        scheduler.submit(this::runInBackground);
    }

    private void runInBackground() {
        boolean freeze;
        lock.lock();
        try {
            freeze = freezeRequested;
            freezeRequested = false;
            runQueued = false;
        } finally {
            lock.unlock();
        }
        run(freeze ? scheduler.observer() : FlushObserver.NONE, freeze);
    }

    private void onTimer() {
        lock.lock();
        try {
            timerScheduled = false;
        } finally {
            lock.unlock();
        }
        requestFlush();
    }

    private void run(FlushObserver observer, boolean freeze) {
        RowTable rows = begin(freeze);
        if (rows == null) return;
        SegmentSet opened = null;
        boolean swapped = false;
        try {
            observer.onPhase(FlushPhase.FROZEN);
            if (freeze) segmentWriter.writeFrozen(rows);
            observer.onPhase(FlushPhase.WRITTEN);
            opened = segmentWriter.open(rows);
            opened.warm(rows.segments());
            // With the lock, indexing would delay all writes. The background task does it then.
            if (!lock.isHeldByCurrentThread()) segmentWriter.index(opened);
            IdBloomFilter ids = rows.filterFor(opened, rows.layers().frozen());
            observer.onPhase(FlushPhase.OPENED);
            OverlayResolver resolver = resolveOverlay(rows, opened);
            observer.onPhase(FlushPhase.OVERLAY_RESOLVED);
            swapped = swap(rows, opened, resolver, ids);
            observer.onPhase(FlushPhase.SWAPPED);
        } catch (Throwable cause) {
            fail(cause);
        } finally {
            end(swapped ? null : opened);
        }
    }

    private @Nullable RowTable begin(boolean freeze) {
        lock.lock();
        try {
            while (flushing) await();
            RowTable rows = owner.rows();
            if (!owner.isOpen() || rows == null || freeze && rows.active().size() == 0) return null;
            assert rows.layers().frozen() == null : "an earlier flush has left frozen rows";
            flushing = true;
            if (freeze) {
                rows.freeze();
                owner.publish();
            }
            return rows;
        } finally {
            lock.unlock();
        }
    }

    private OverlayResolver resolveOverlay(RowTable rows, SegmentSet opened) throws IOException {
        var resolver = new OverlayResolver(opened);
        for (MemtableState active = captureActive(rows);
                resolver.remaining(active) > MAX_SLOTS_UNDER_LOCK;
                active = captureActive(rows)) {
            resolver.resolve(active);
        }
        return resolver;
    }

    private MemtableState captureActive(RowTable rows) {
        lock.lock();
        try {
            return rows.active().state();
        } finally {
            lock.unlock();
        }
    }

    private boolean swap(
            RowTable rows, SegmentSet opened, OverlayResolver resolver, @Nullable IdBloomFilter ids)
            throws IOException {
        lock.lock();
        try {
            if (!owner.isOpen()) return false;
            resolver.resolve(rows.active().state());
            rows.completeFlush(opened, resolver.overlay(), ids);
            owner.publish();
            return true;
        } finally {
            lock.unlock();
        }
    }

    private void fail(Throwable cause) {
        lock.lock();
        try {
            if (owner.isOpen()) owner.fail(cause);
        } finally {
            lock.unlock();
        }
    }

    private void end(@Nullable SegmentSet unused) {
        lock.lock();
        try {
            if (unused != null) unused.reader().decRef();
        } catch (IOException cause) {
            if (owner.isOpen()) owner.fail(cause);
        } finally {
            flushing = false;
            changed.signalAll();
            try {
                if (owner.isOpen()) scheduleNext();
            } finally {
                lock.unlock();
            }
        }
    }

    private void scheduleNext() {
        RowTable rows = owner.rows();
        if (flushAgain && rows != null && rows.active().size() > 0) schedule(true);
        flushAgain = false;
        onEntryApplied();
    }

    /** Waits for a state change. Requires the lock, and releases it while waiting. */
    private void await() {
        scheduler.observer().onWait();
        // The callers loop. The observer may pause the flush after this wait has begun.
        FlushScheduler.awaitBriefly(changed);
    }
}
