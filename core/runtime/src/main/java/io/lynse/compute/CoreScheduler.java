package io.lynse.compute;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.LockSupport;

/**
 * Decides which tasks may use the cores of a pool. Thread-safe.
 *
 * <p>A free core goes to the task whose query has used the fewest time slices, and among those to
 * the one that has waited longest. That rule alone would let a steady flow of small queries starve
 * all others, so every fourth choice ignores the CPU time.
 *
 * <p>The scheduler wakes a paused task itself. If a method returns a task, that task has not
 * started yet, and the caller must run it.
 */
final class CoreScheduler {

    private static final int CHOICES_PER_OLDEST = 4;

    private final int queueMax;
    private final int startedMax;
    private final long sliceNanos;

    /** The queued and the paused tasks, longest wait first. */
    private final SequencedSet<Task> waiting = new LinkedHashSet<>();

    private int freeCores;
    private int queued;
    private int started;
    private int choices;
    private volatile boolean closed;

    /**
     * @param queueMax the maximum number of tasks that wait for their start
     * @param startedMax the maximum number of running and paused tasks, which each have a thread
     */
    CoreScheduler(int cores, int queueMax, int startedMax, long sliceNanos) {
        freeCores = cores;
        this.queueMax = queueMax;
        this.startedMax = startedMax;
        this.sliceNanos = sliceNanos;
    }

    /**
     * Accepts a new task.
     *
     * @throws RejectedExecutionException if the queue is full or the scheduler is closed
     */
    synchronized @Nullable Task submit(Task task) {
        if (closed || queued >= queueMax) throw new RejectedExecutionException();
        queued++;
        waiting.add(task);
        return assignCore(null);
    }

    /** Offers a task's core to the waiting tasks. The task waits with them, and may get it back. */
    synchronized @Nullable Task pause(Task task) {
        waiting.add(task);
        releaseCore(task);
        return assignCore(task.work.batchKey());
    }

    /** Takes the core of a task that is about to block. */
    synchronized @Nullable Task block(Task task) {
        releaseCore(task);
        return assignCore(null);
    }

    /** Removes a started task, with or without a core. */
    synchronized @Nullable Task finish(Task task) {
        waiting.remove(task);
        releaseCore(task);
        started--;
        return assignCore(null);
    }

    /** Removes a task that has not started, and returns whether it was found. */
    synchronized boolean remove(Runnable submitted) {
        for (Task task : waiting) {
            if (!task.isStarted && task.submitted == submitted) {
                waiting.remove(task);
                queued--;
                return true;
            }
        }
        return false;
    }

    /** Returns the work that has not started, oldest first. */
    synchronized List<Runnable> queued() {
        if (queued == 0) return List.of();
        return waiting.stream()
                .filter(task -> !task.isStarted)
                .map(task -> task.submitted)
                .toList();
    }

    synchronized void close() {
        closed = true;
    }

    boolean isClosed() {
        return closed;
    }

    synchronized boolean isIdle() {
        return started == 0 && queued == 0;
    }

    private void releaseCore(Task task) {
        if (task.hasCore) freeCores++;
        task.hasCore = false;
    }

    private @Nullable Task assignCore(@Nullable Object deferredBatch) {
        Task next = freeCores == 0 ? null : choose(deferredBatch);
        if (next == null) return null;
        waiting.remove(next);
        freeCores--;
        next.hasCore = true;
        if (next.isStarted) {
            if (next.thread != Thread.currentThread()) LockSupport.unpark(next.thread);
            return null;
        }
        next.isStarted = true;
        queued--;
        started++;
        return next;
    }

    private @Nullable Task choose(@Nullable Object deferredBatch) {
        if (waiting.isEmpty()) return null;
        boolean takesOldest = ++choices % CHOICES_PER_OLDEST == 0;
        Task best = null;
        long fewestSlices = Long.MAX_VALUE;
        for (Task task : waiting) {
            if (!task.isStarted && !mayStart(task, deferredBatch)) continue;
            long slices = task.account.cpuNanos() / sliceNanos;
            if (takesOldest || slices == 0) return task;
            if (slices < fewestSlices) {
                best = task;
                fewestSlices = slices;
            }
        }
        return best;
    }

    private boolean mayStart(Task task, @Nullable Object deferredBatch) {
        return started < startedMax
                && (deferredBatch == null || !deferredBatch.equals(task.work.batchKey()));
    }
}
