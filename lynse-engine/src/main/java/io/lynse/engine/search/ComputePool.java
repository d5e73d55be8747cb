package io.lynse.engine.search;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * A pool with one platform thread per core for CPU-bound work. More threads would only compete for
 * the CPU caches. Virtual threads are not preempted, so long computations on them would starve
 * other requests. Only {@link #invokeShort} runs a task on the caller's thread.
 */
public final class ComputePool implements AutoCloseable {

    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    /** A short task that takes longer is probably reading from disk or running uncompiled code. */
    static final Duration SHORT_TIME_MAX = Duration.ofMillis(10);

    /** The number of short tasks that run on the pool after a slow one. */
    static final int POOLED_AFTER_SLOW = 16;

    private final ThreadPoolExecutor threads;
    private final LongSupplier nanoClock;
    private final Semaphore callerPermits;

    /** The number of tasks that are queued or running, on any thread. */
    private final AtomicInteger load = new AtomicInteger();

    private final AtomicInteger pooledShortTasks = new AtomicInteger();

    /**
     * @param queueMax the maximum number of queued tasks
     */
    public ComputePool(int threadCount, int queueMax) {
        this(threadCount, queueMax, System::nanoTime);
    }

    ComputePool(int threadCount, int queueMax, LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        callerPermits = new Semaphore(threadCount);
        threads =
                new ThreadPoolExecutor(
                        threadCount,
                        threadCount,
                        0,
                        TimeUnit.SECONDS,
                        new ArrayBlockingQueue<>(queueMax),
                        Thread.ofPlatform().daemon().name("lynse-compute-", 0).factory()) {
                    @Override
                    protected void afterExecute(Runnable task, Throwable failure) {
                        load.decrementAndGet();
                    }
                };
    }

    public int threads() {
        return threads.getCorePoolSize();
    }

    /**
     * Runs the tasks and waits for all of them. An exception from a task is rethrown, with an
     * IOException wrapped in an UncheckedIOException.
     *
     * @return the results, in task order
     * @throws LynseException Overloaded if the queue is full. No result is returned in that case.
     */
    public <T> List<T> invokeAll(List<Callable<T>> tasks) {
        var running = new ArrayList<Future<T>>(tasks.size());
        try {
            for (Callable<T> task : tasks) {
                var future = new FutureTask<>(task);
                execute(future);
                running.add(future);
            }
            var results = new ArrayList<T>(tasks.size());
            for (Future<T> future : running) results.add(await(future));
            return results;
        } finally {
            // This does not affect finished tasks. A running task may outlive the caller's wait, so
            // it retains its own view.
            for (Future<T> future : running) future.cancel(false);
        }
    }

    /**
     * Runs a task that should take well under a millisecond, with the errors of {@link #invokeAll}.
     * The task runs on the calling thread, which saves two context switches. It runs on the pool if
     * as many callers are computing as the pool has threads, or if a recent short task was slow.
     */
    <T> T invokeShort(Callable<T> task) {
        boolean recentlySlow = pooledShortTasks.get() > 0 && pooledShortTasks.getAndDecrement() > 0;
        if (recentlySlow || threads.isShutdown() || !callerPermits.tryAcquire()) {
            return invokeAll(List.<Callable<T>>of(() -> callTimed(task))).getFirst();
        }
        load.incrementAndGet();
        try {
            return callTimed(task);
        } catch (Exception failure) {
            throw unchecked(failure);
        } finally {
            load.decrementAndGet();
            callerPermits.release();
        }
    }

    private <T> T callTimed(Callable<T> task) throws Exception {
        long startNanos = nanoClock.getAsLong();
        T result = task.call();
        if (nanoClock.getAsLong() - startNanos > SHORT_TIME_MAX.toNanos()) {
            pooledShortTasks.set(POOLED_AFTER_SLOW);
        }
        return result;
    }

    /**
     * Queues a task.
     *
     * @throws LynseException Overloaded if the queue is full, or Unavailable if the pool is closed
     */
    void execute(Runnable task) {
        try {
            executeOrReject(task);
        } catch (RejectedExecutionException rejected) {
            throw rejection(rejected);
        }
    }

    /** Queues a task as an {@link java.util.concurrent.Executor} does. */
    void executeOrReject(Runnable task) {
        load.incrementAndGet();
        try {
            threads.execute(task);
        } catch (RejectedExecutionException rejected) {
            load.decrementAndGet();
            throw rejected;
        }
    }

    /** Waits for a result, with the errors of {@link #invokeAll}. An interrupt cancels the task. */
    <T> T await(Future<T> future) {
        try {
            return future.get();
        } catch (ExecutionException failed) {
            throw unchecked(failed.getCause() == null ? failed : failed.getCause());
        } catch (InterruptedException interrupted) {
            future.cancel(false);
            Thread.currentThread().interrupt();
            throw new LynseException(
                    new LynseError.Unavailable("the read was interrupted", RETRY_AFTER),
                    interrupted);
        }
    }

    /** Returns a snapshot of the queued tasks, oldest first. */
    List<Runnable> queued() {
        return List.copyOf(threads.getQueue());
    }

    /** Removes a queued task. If this returns true, the caller must do the task's work. */
    boolean remove(Runnable task) {
        if (!threads.remove(task)) return false;
        load.decrementAndGet();
        return true;
    }

    /** Returns the number of threads that have no work. */
    int idleThreads() {
        return Math.max(0, threads() - load.get());
    }

    /** Returns whether there are more tasks than threads. */
    boolean isContended() {
        return load.get() > threads();
    }

    /** Stops accepting tasks. Running tasks finish on their own. */
    @Override
    public void close() {
        threads.shutdown();
    }

    private LynseException rejection(RejectedExecutionException rejected) {
        return new LynseException(
                threads.isShutdown()
                        ? new LynseError.Unavailable("the node is stopping", RETRY_AFTER)
                        : new LynseError.Overloaded("too many reads are waiting", RETRY_AFTER),
                rejected);
    }

    private static RuntimeException unchecked(Throwable failure) {
        return switch (failure) {
            case RuntimeException unchecked -> unchecked;
            case IOException ioFailure ->
                    new UncheckedIOException("read failed: " + ioFailure.getMessage(), ioFailure);
            default -> new IllegalStateException("read failed: " + failure, failure);
        };
    }
}
