package io.lynse.engine.collection;

import io.lynse.engine.flush.FoldObserver;
import io.lynse.engine.flush.FoldPhase;
import io.lynse.engine.flush.Folds;
import io.lynse.engine.flush.RecentBudget;
import io.lynse.engine.memtable.IdFilter;
import io.lynse.engine.memtable.RecentSnapshot;
import io.lynse.engine.memtable.RecentTable;
import io.lynse.engine.memtable.SegmentSet;
import java.io.IOException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Flushes the memtable of one collection to Lucene. A flush has five steps:
 * <ol>
 * <li>Freeze the active memtable and replace it with an empty one.
 * <li>Write the frozen rows to Lucene.
 * <li>Open the new segments.
 * <li>Find the documents in them that the active memtable has overridden since step 1.
 * <li>Publish a view with the new segments and without the frozen memtable.
 * </ol>
 * Only the first step, the last step and the end of step 4 hold the collection lock. The rest runs concurrently with reads and writes. A flush runs on a background thread, or on the thread of a caller that needs it done. At most one flush runs at a time.
 */
final class FoldCycle implements RecentBudget.Holder {

    /** The collection being flushed. All methods are called under its lock. */
    interface Owner {
        /** Returns the rows, or null if no row was ever inserted. */
        @Nullable RowTable rows();

        boolean isOpen();

        /** Publishes a view of the current layers. */
        void publish();

        void fail(Throwable broken);
    }

    /** The maximum number of slots left to resolve under the lock. Each lookup takes microseconds. */
    private static final int LATE_SLOTS = 64;

    private final Owner owner;
    private final ReentrantLock lock;
    private final Condition changed;
    private final SegmentWriter segments;
    private final Folds folds;
    private boolean folding;
    private boolean asked;
    private boolean freezeAsked;
    private boolean again; // Flush again when the current flush ends.
    private boolean timed;
    private boolean graph;

    FoldCycle(Owner owner, ReentrantLock lock, SegmentWriter segments, Folds folds) {
        this.owner = owner;
        this.lock = lock;
        this.changed = lock.newCondition();
        this.segments = segments;
        this.folds = folds;
    }

    /** Sets whether the collection has a graph index. Requires the lock. */
    void graph(boolean searchedByGraph) {
        graph = searchedByGraph;
    }

    /** Schedules a flush if one is due. Called under the lock after each applied entry. */
    void applied() {
        RowTable rows = owner.rows();
        if (rows == null) return;
        folds.budget().report(this, rows.recentBytes());
        RecentTable active = rows.active();
        if (folding) return;
        if (rows.lacksFilter()) ask(false);
        if (active.size() == 0) return;
        if (folds.limits().due(active.size(), active.bytes(), active.scanned(), graph)) {
            ask(true);
        } else if (!timed) {
            timed = true;
            folds.later(this::timeIsUp);
        }
    }

    @Override
    public void foldSoon() {
        lock.lock();
        try {
            RowTable rows = owner.rows();
            if (!owner.isOpen() || rows == null || rows.active().size() == 0) return;
            if (folding) again = true;
            else ask(true);
        } finally {
            lock.unlock();
        }
    }

    /** Applies backpressure: blocks while the active memtable is far above the flush thresholds. Called under the lock before each entry is applied. */
    void awaitRoom() {
        for (RowTable rows = owner.rows(); rows != null && owner.isOpen() && isFull(rows.active()); rows = owner.rows()) {
            if (!folding) ask(true);
            await();
        }
    }

    /** Waits for any running flush, then flushes the remaining rows. If the caller holds the lock, no other writer sees an intermediate state. Otherwise, writes continue concurrently. */
    void run() {
        run(FoldObserver.NONE, true);
    }

    /** Publishes the results of merges without flushing. Call without the lock. */
    void refresh() {
        run(FoldObserver.NONE, false);
    }

    /** Releases the memory budget and wakes waiting writers after the collection has failed or started closing. Requires the lock. */
    void forget() {
        folds.budget().report(this, 0);
        changed.signalAll();
    }

    /** Waits for any running flush after the collection was closed. Requires the lock. */
    void end() {
        forget();
        while (folding) await();
    }

    private boolean isFull(RecentTable active) {
        return folds.limits().full(active.size(), active.bytes());
    }

    /**
     * Queues a background run unless one is already queued.
     *
     * @param freeze whether the run should also flush the memtable
     */
    private void ask(boolean freeze) {
        freezeAsked |= freeze;
        if (asked) return;
        asked = true;
        folds.soon(this::inBackground);
    }

    private void inBackground() {
        boolean freeze;
        lock.lock();
        try {
            freeze = freezeAsked;
            freezeAsked = false;
            asked = false;
        } finally {
            lock.unlock();
        }
        run(freeze ? folds.observer() : FoldObserver.NONE, freeze);
    }

    private void timeIsUp() {
        lock.lock();
        try {
            timed = false;
        } finally {
            lock.unlock();
        }
        foldSoon();
    }

    private void run(FoldObserver observer, boolean freeze) {
        RowTable rows = begin(freeze);
        if (rows == null) return;
        SegmentSet opened = null;
        boolean swapped = false;
        try {
            observer.reached(FoldPhase.FROZEN);
            if (freeze) segments.writeFrozen(rows);
            observer.reached(FoldPhase.WRITTEN);
            opened = segments.open(rows);
            opened.warm(rows.segments());
            IdFilter ids = rows.filterOf(opened, rows.layers().frozen());
            observer.reached(FoldPhase.OPENED);
            Masks masks = masks(rows, opened);
            observer.reached(FoldPhase.MASKED);
            swapped = swap(rows, opened, masks, ids);
            observer.reached(FoldPhase.SWAPPED);
        } catch (Throwable broken) {
            fail(broken);
        } finally {
            end(swapped ? null : opened);
        }
    }

    private @Nullable RowTable begin(boolean freeze) {
        lock.lock();
        try {
            while (folding) await();
            RowTable rows = owner.rows();
            if (!owner.isOpen() || rows == null || freeze && rows.active().size() == 0) return null;
            folding = true;
            if (freeze) {
                rows.freeze();
                owner.publish();
            }
            return rows;
        } finally {
            lock.unlock();
        }
    }

    private Masks masks(RowTable rows, SegmentSet opened) throws IOException {
        var masks = new Masks(opened);
        for (RecentSnapshot active = activeNow(rows); masks.left(active) > LATE_SLOTS; active = activeNow(rows)) masks.take(active);
        return masks;
    }

    private RecentSnapshot activeNow(RowTable rows) {
        lock.lock();
        try {
            return rows.active().snapshot();
        } finally {
            lock.unlock();
        }
    }

    private boolean swap(RowTable rows, SegmentSet opened, Masks masks, @Nullable IdFilter ids) throws IOException {
        lock.lock();
        try {
            if (!owner.isOpen()) return false;
            masks.take(rows.active().snapshot());
            rows.folded(opened, masks.overlay(), ids);
            owner.publish();
            return true;
        } finally {
            lock.unlock();
        }
    }

    private void fail(Throwable broken) {
        lock.lock();
        try {
            if (owner.isOpen()) owner.fail(broken);
        } finally {
            lock.unlock();
        }
    }

    private void end(@Nullable SegmentSet unused) {
        lock.lock();
        try {
            if (unused != null) unused.reader().decRef();
        } catch (IOException broken) {
            if (owner.isOpen()) owner.fail(broken);
        } finally {
            folding = false;
            changed.signalAll();
            if (owner.isOpen()) next();
            lock.unlock();
        }
    }

    private void next() {
        RowTable rows = owner.rows();
        if (again && rows != null && rows.active().size() > 0) ask(true);
        again = false;
        applied();
    }

    /** Waits for a state change. Requires the lock, and releases it while waiting. */
    private void await() {
        folds.observer().awaited();
        changed.awaitUninterruptibly();
    }
}
