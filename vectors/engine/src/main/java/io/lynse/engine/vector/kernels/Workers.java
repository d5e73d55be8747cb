package io.lynse.engine.vector.kernels;

import io.lynse.compute.ComputePool;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs a task on several threads, including the caller's. The task must distribute its own work, so
 * that a thread that starts late finds nothing to do. The caller waits only for threads that have
 * started, so a saturated executor can never block it.
 */
public final class Workers {

    private Workers() {}

    /**
     * Runs the task and returns when it has finished on every thread that started it.
     *
     * @param workers the maximum number of threads, including the caller
     */
    public static void run(Executor executor, int workers, Runnable work) {
        List<Worker> helpers = new ArrayList<>();
        try {
            for (int i = 1; i < workers; i++) {
                var helper = new Worker(work);
                executor.execute(helper);
                helpers.add(helper);
            }
        } catch (RejectedExecutionException rejected) {
            // The calling thread does the remaining work.
        }
        try {
            work.run();
        } finally {
            awaitStarted(helpers);
        }
        helpers.forEach(Worker::rethrow);
    }

    private static void awaitStarted(List<Worker> helpers) {
        helpers.forEach(Worker::cancelUnlessStarted);
        if (helpers.stream().allMatch(helper -> helper.completion.isDone())) return;
        // A helper may be paused, and then needs this thread's core.
        ComputePool.whileBlocked(() -> {
            for (Worker helper : helpers) helper.completion.exceptionally(failure -> null).join();
            return true;
        });
    }

    private static final class Worker implements Runnable {
        private final AtomicBoolean claimed = new AtomicBoolean();
        private final CompletableFuture<Void> completion = new CompletableFuture<>();
        private final Runnable work;

        Worker(Runnable work) {
            this.work = work;
        }

        @Override
        public void run() {
            if (!claimed.compareAndSet(false, true)) return;
            try {
                work.run();
                completion.complete(null);
            } catch (Throwable failure) {
                completion.completeExceptionally(failure);
            }
        }

        void cancelUnlessStarted() {
            if (claimed.compareAndSet(false, true)) completion.complete(null);
        }

        void rethrow() {
            try {
                completion.join();
            } catch (CompletionException failed) {
                throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
            }
        }
    }
}
