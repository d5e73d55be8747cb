package io.lynse.engine.index.kernels;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/** Runs a task on several threads, including the caller's. The task must distribute its own work, so that a thread that starts late finds nothing to do. The caller waits only for threads that have started, so a saturated executor can never block it. */
final class Workers {

    private Workers() {}

    /**
     * Runs the task and returns when it has finished on every thread that started it.
     *
     * @param workers the maximum number of threads, including the caller
     */
    static void run(Executor executor, int workers, Runnable work) {
        List<Turn> turns = new ArrayList<>();
        try {
            for (int i = 1; i < workers; i++) {
                var turn = new Turn(work);
                executor.execute(turn);
                turns.add(turn);
            }
        } catch (RejectedExecutionException full) {
            // The calling thread does the remaining work.
        }
        try {
            work.run();
        } finally {
            turns.forEach(Turn::cancelOrAwait);
        }
        turns.forEach(Turn::rethrow);
    }

    private static final class Turn implements Runnable {
        private final AtomicBoolean taken = new AtomicBoolean();
        private final CompletableFuture<Void> end = new CompletableFuture<>();
        private final Runnable work;

        Turn(Runnable work) {
            this.work = work;
        }

        @Override
        public void run() {
            if (!taken.compareAndSet(false, true)) return;
            try {
                work.run();
                end.complete(null);
            } catch (Throwable failure) {
                end.completeExceptionally(failure);
            }
        }

        void cancelOrAwait() {
            if (taken.compareAndSet(false, true)) end.complete(null);
            else end.exceptionally(failure -> null).join();
        }

        void rethrow() {
            end.join();
        }
    }
}
