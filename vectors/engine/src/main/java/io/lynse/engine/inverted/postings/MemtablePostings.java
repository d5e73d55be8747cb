package io.lynse.engine.inverted.postings;

import io.lynse.compute.ComputePool;
import io.lynse.engine.memtable.MemtableIndexes;
import io.lynse.engine.view.MemtableView;

import org.apache.lucene.util.Accountable;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A text or sparse index of a growing memtable: immutable runs over consecutive rows. A search
 * indexes the rows that have arrived since the previous search. It rebuilds the small runs at the
 * end together with them, so the number of small runs and of rebuilds per row are both logarithmic.
 *
 * <p>A view cannot read the contents of a row that it sees as replaced, so a run is wrong for the
 * replaced rows. A replacement always appends a row. A run is therefore valid for the views that
 * are at least as large as the view that built it, because they all mask those rows. Thread-safe.
 */
public final class MemtablePostings<T extends Accountable> implements MemtableIndexes.Index {
    private static final int RUN_ROWS_MAX = 4096;
    private static final long DEADLINE_CHECK_MILLIS = 20;

    private record IndexedRun<T>(T index, int endRow, int viewSize) {}

    /** Not a monitor, because its holder may be paused while other searches wait. */
    private final ReentrantLock lock = new ReentrantLock();

    private final PostingsKey<T> key;
    private final List<IndexedRun<T>> runs = new ArrayList<>();
    private boolean full;
    private final TextIndexMemory memory = new TextIndexMemory();

    public MemtablePostings(PostingsKey<T> key) {
        this.key = key;
    }

    /** Returns the index that all views of a memtable share for a key. */
    @SuppressWarnings("unchecked") // The key built the index, so the key gives its type.
    public static <T extends Accountable> MemtablePostings<T> of(
            MemtableView view, PostingsKey<T> key) {
        return view.indexes().get(key, MemtablePostings.class, () -> new MemtablePostings<>(key));
    }

    /** Returns indexes for the first rows of the view. The caller scans any remaining rows. */
    public List<T> cover(MemtableView view, WorkTimer timer) throws IOException {
        try {
            while (!lock.tryLock() && !ComputePool.whileBlocked(this::awaitLock))
                timer.checkDeadline();
            return coverLocked(view, timer);
        } finally {
            if (lock.isHeldByCurrentThread()) lock.unlock();
        }
    }

    private boolean awaitLock() throws InterruptedIOException {
        try {
            return lock.tryLock(DEADLINE_CHECK_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for a memtable index");
        }
    }

    private List<T> coverLocked(MemtableView view, WorkTimer timer) throws IOException {
        try {
            while (!full && endRow(runs.size()) < view.size() && isCurrent(view)) {
                timer.checkDeadline();
                extend(view);
            }
        } catch (CancellationException tooLarge) {
            full = true;
        } finally {
            chargeRunsOnly();
        }
        return runs.stream()
                .takeWhile(run -> run.viewSize() <= view.size())
                .map(IndexedRun::index)
                .toList();
    }

    private boolean isCurrent(MemtableView view) {
        return runs.isEmpty() || runs.getLast().viewSize() <= view.size();
    }

    /** Returns the number of rows in the first runs. */
    private int endRow(int runCount) {
        return runCount == 0 ? 0 : runs.get(runCount - 1).endRow();
    }

    private void extend(MemtableView view) throws IOException {
        int kept = runs.size();
        int to = Math.min(view.size(), endRow(kept) + RUN_ROWS_MAX);
        while (kept > 0
                && endRow(kept) - endRow(kept - 1) <= 2 * (to - endRow(kept))
                && to - endRow(kept - 1) <= RUN_ROWS_MAX) {
            kept--;
        }
        chargeRunsOnly();
        T index = key.build(view, endRow(kept), to, this::reserve);
        runs.subList(kept, runs.size()).clear();
        runs.add(new IndexedRun<>(index, to, view.size()));
    }

    private void reserve(long bytes) {
        ComputePool.checkpoint();
        if (!memory.tryGrow(bytes))
            throw new CancellationException("the memtable index does not fit");
    }

    /** Releases the memory of the last build, except for its result. */
    private void chargeRunsOnly() {
        memory.resize(runs.stream().mapToLong(run -> run.index().ramBytesUsed()).sum());
    }

    @Override
    public void discard() {
        memory.close();
    }
}
