package io.lynse.compute;

/**
 * The ticket of one piece of work in a {@link ComputePool}. A task has no thread until it first
 * gets a core. Tasks have the highest rank, so a burst of new log queries does not queue ahead of a
 * search or of a write's filter.
 */
final class Task extends CoreTicket {

    final TaskQueue queue;
    final PooledWork work;

    /** The object that was submitted, which identifies the task in the queue. */
    final Runnable submitted;

    /** Whether the task runs on its caller's thread, where it cannot pause. */
    final boolean isOnCaller;

    // Guarded by the scheduler.
    boolean isStarted;

    // Only the task's own thread uses these.
    long sliceStartNanos;
    long sliceStartCpuNanos;

    Task(TaskQueue queue, PooledWork work, Runnable submitted, boolean isOnCaller) {
        super(queue.scheduler.queries, work.query(), Long.MAX_VALUE);
        this.queue = queue;
        this.work = work;
        this.submitted = submitted;
        this.isOnCaller = isOnCaller;
    }
}
