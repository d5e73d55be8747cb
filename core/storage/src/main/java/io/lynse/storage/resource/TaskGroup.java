package io.lynse.storage.resource;

import io.lynse.model.logs.AlignedTime;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The tasks of one user of a {@link TaskPool}. Closing the group cancels only its own tasks. A
 * running task is never interrupted, because an interrupt closes the file channel that the task is
 * using. Thread-safe.
 */
public final class TaskGroup implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(TaskGroup.class);

    private final TaskPool pool;
    private final Runnable onClose;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition idle = lock.newCondition();
    private final Map<Object, Future<?>> pending = new HashMap<>();
    private int running;
    private boolean closed;

    TaskGroup(TaskPool pool, Runnable onClose) {
        this.pool = pool;
        this.onClose = onClose;
    }

    /**
     * Runs the task as soon as a thread is free. Returns false if the group or the pool is closed.
     */
    public boolean execute(Runnable task) {
        return schedule(task, Duration.ZERO);
    }

    /** Runs the task after the delay. Returns false if the group or the pool is closed. */
    public boolean schedule(Runnable task, Duration delay) {
        lock.lock();
        try {
            if (closed) return false;
            var key = new Object();
            pending.put(key, pool.schedule(() -> run(key, task), delay));
            return true;
        } catch (RejectedExecutionException poolClosed) {
            return false;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Repeats a short task until the group is closed, also after an exception. Runs are due at the
     * multiples of the interval on the process's clock, so one wake-up of the pool serves all
     * groups.
     */
    public void repeat(Runnable task, Duration interval) {
        schedule(
                () -> {
                    try {
                        task.run();
                    } finally {
                        repeat(task, interval);
                    }
                },
                untilNextMultiple(interval, System.nanoTime()));
    }

    static Duration untilNextMultiple(Duration interval, long nowNanos) {
        return Duration.ofNanos(AlignedTime.next(nowNanos, interval) - nowNanos);
    }

    /** Cancels the tasks that have not started. */
    public void cancelPending() {
        lock.lock();
        try {
            pending.values().forEach(future -> future.cancel(false));
            pending.clear();
        } finally {
            lock.unlock();
        }
    }

    private void run(Object key, Runnable task) {
        lock.lock();
        try {
            if (pending.remove(key) == null) return; // cancelled
            running++;
        } finally {
            lock.unlock();
        }
        try {
            task.run();
        } catch (RuntimeException
                | Error failure) { // a scheduled executor would discard it silently
            log.atError().setCause(failure).log("unexpected error in background task");
        } finally {
            finished();
        }
    }

    private void finished() {
        lock.lock();
        try {
            running--;
            idle.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Cancels the tasks that have not started and rejects new ones. Does not wait for running
     * tasks.
     */
    @Override
    public void close() {
        lock.lock();
        try {
            closed = true;
            cancelPending();
        } finally {
            lock.unlock();
        }
        onClose.run();
    }

    /** Closes the group and waits for its running tasks. A task of this group must not call it. */
    public void closeAndWait() {
        close();
        lock.lock();
        try {
            while (running > 0) idle.awaitUninterruptibly();
        } finally {
            lock.unlock();
        }
    }
}
