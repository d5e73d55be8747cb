package io.lynse.engine.vector.hnsw;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Background threads that end when they are idle, and therefore need no shutdown. Thread-safe. */
final class GraphTasks {
    private static final int QUEUE_MAX = 1 << 16;
    private static final int IDLE_SECONDS = 5;

    private final ThreadPoolExecutor executor;
    private final AtomicInteger pending = new AtomicInteger();

    GraphTasks(String prefix, int threads) {
        executor =
                new ThreadPoolExecutor(
                        threads,
                        threads,
                        IDLE_SECONDS,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(QUEUE_MAX),
                        Thread.ofPlatform().daemon().name(prefix, 0).factory());
        executor.allowCoreThreadTimeOut(true);
    }

    /** Returns whether any task is queued or running. */
    boolean isBusy() {
        return pending.get() > 0;
    }

    /** Returns false if the queue is full. */
    boolean tryExecute(Runnable task) {
        pending.incrementAndGet();
        try {
            executor.execute(
                    () -> {
                        try {
                            task.run();
                        } finally {
                            pending.decrementAndGet();
                        }
                    });
            return true;
        } catch (RejectedExecutionException rejected) {
            pending.decrementAndGet();
            return false;
        }
    }
}
