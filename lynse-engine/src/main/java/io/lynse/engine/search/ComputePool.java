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
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A pool with one platform thread per core for CPU-bound work. More threads would only compete for
 * the CPU caches. Callers must not compute on their own virtual threads, which are not preempted
 * and would starve other requests.
 */
public final class ComputePool implements AutoCloseable {

    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private final ThreadPoolExecutor threads;

    /**
     * @param queueMax the maximum number of queued tasks
     */
    public ComputePool(int threadCount, int queueMax) {
        threads =
                new ThreadPoolExecutor(
                        threadCount,
                        threadCount,
                        0,
                        TimeUnit.SECONDS,
                        new ArrayBlockingQueue<>(queueMax),
                        Thread.ofPlatform().daemon().name("lynse-compute-", 0).factory());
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
                threads.execute(future);
                running.add(future);
            }
            var results = new ArrayList<T>(tasks.size());
            for (Future<T> future : running) results.add(future.get());
            return results;
        } catch (RejectedExecutionException rejected) {
            throw rejection(rejected);
        } catch (ExecutionException failed) {
            throw unwrap(failed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new LynseException(
                    new LynseError.Unavailable("the read was interrupted", RETRY_AFTER),
                    interrupted);
        } finally {
            // This does not affect finished tasks. A running task may outlive the caller's wait, so
            // it retains its own view.
            for (Future<T> future : running) future.cancel(false);
        }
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

    private static RuntimeException unwrap(ExecutionException failed) {
        return switch (failed.getCause()) {
            case RuntimeException unchecked -> unchecked;
            case IOException ioFailure ->
                    new UncheckedIOException("read failed: " + ioFailure.getMessage(), ioFailure);
            case null, default ->
                    new IllegalStateException(
                            "read failed: " + failed.getCause(), failed.getCause());
        };
    }
}
