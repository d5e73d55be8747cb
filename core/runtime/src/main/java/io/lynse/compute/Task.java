package io.lynse.compute;

import io.lynse.model.QueryControl;

import org.jspecify.annotations.Nullable;

/** The scheduling state of one piece of work. */
final class Task {

    final PooledWork work;

    /** The object that was submitted, which identifies the task in the queue. */
    final Runnable submitted;

    /** Accumulates the CPU time. Work that belongs to no query has an account of its own. */
    final QueryControl account;

    /** Whether the task runs on its caller's thread, where it cannot pause. */
    final boolean isOnCaller;

    // The scheduler sets these under its lock.
    volatile boolean hasCore;
    boolean isStarted;

    volatile @Nullable Thread thread;

    // Only the task's own thread uses these.
    long sliceStartNanos;
    long sliceStartCpuNanos;

    Task(PooledWork work, Runnable submitted, boolean isOnCaller) {
        this.work = work;
        this.submitted = submitted;
        this.isOnCaller = isOnCaller;
        account = work.query() == QueryControl.NONE ? new QueryControl() : work.query();
    }
}
