package io.lynse.compute;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/**
 * Bounds the queued and the started tasks of one pool. The {@link CoreScheduler} decides their
 * order, and its monitor guards this state. Thread-safe.
 */
final class TaskQueue {

    final CoreScheduler scheduler;
    private final int queueMax;
    private final int startedMax;
    private final Consumer<Task> starter;
    private final SequencedSet<Task> queued = new LinkedHashSet<>();
    private int started;
    private volatile boolean closed;

    /**
     * @param queueMax the maximum number of tasks that wait for their start
     * @param startedMax the maximum number of running and paused tasks, which each have a thread
     * @param starter runs a task that has its first core on another thread
     */
    TaskQueue(CoreScheduler scheduler, int queueMax, int startedMax, Consumer<Task> starter) {
        this.scheduler = scheduler;
        this.queueMax = queueMax;
        this.startedMax = startedMax;
        this.starter = starter;
    }

    /** Gives each task a thread. The caller must not hold the scheduler's monitor. */
    static void startAll(List<Task> tasks) {
        for (Task task : tasks) task.queue.starter.accept(task);
    }

    /**
     * Accepts a new task.
     *
     * @throws RejectedExecutionException if the queue is full or closed
     */
    void submit(Task task) {
        List<Task> startable;
        synchronized (scheduler) {
            if (closed || queued.size() >= queueMax) throw new RejectedExecutionException();
            queued.add(task);
            startable = scheduler.enqueue(task, null);
        }
        startAll(startable);
    }

    /** Offers a task's core to the waiting work. The task waits too, and may get it back. */
    void pause(Task task) {
        startAll(scheduler.enqueue(task, task.work.batchKey()));
    }

    /** Removes a started task, and returns the task that its thread must run next, if any. */
    @Nullable Task finish(Task task) {
        List<Task> startable;
        synchronized (scheduler) {
            started--;
            startable = scheduler.remove(task);
        }
        Task next =
                !startable.isEmpty() && startable.getFirst().queue == this
                        ? startable.removeFirst()
                        : null;
        startAll(startable);
        return next;
    }

    /** Removes a task that has not started, and returns whether it was found. */
    boolean remove(Runnable submitted) {
        List<Task> startable;
        synchronized (scheduler) {
            Task task =
                    queued.stream()
                            .filter(each -> each.submitted == submitted)
                            .findFirst()
                            .orElse(null);
            if (task == null) return false;
            queued.remove(task);
            startable = scheduler.remove(task);
        }
        startAll(startable);
        return true;
    }

    /** Returns the work that has not started, oldest first. */
    List<Runnable> queued() {
        synchronized (scheduler) {
            return queued.isEmpty()
                    ? List.of()
                    : queued.stream().map(task -> task.submitted).toList();
        }
    }

    /** Returns whether a queued task may get a core. The caller holds the scheduler's monitor. */
    boolean mayStart(Task task, @Nullable Object deferredBatch) {
        return started < startedMax
                && (deferredBatch == null || !deferredBatch.equals(task.work.batchKey()));
    }

    /** Counts a task that has its first core. The caller holds the scheduler's monitor. */
    void markStarted(Task task) {
        task.isStarted = true;
        queued.remove(task);
        started++;
    }

    void close() {
        closed = true;
    }

    boolean isClosed() {
        return closed;
    }

    boolean isIdle() {
        synchronized (scheduler) {
            return started == 0 && queued.isEmpty();
        }
    }
}
