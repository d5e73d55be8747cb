package io.lynse.shard.replica;

import io.lynse.shard.replication.Event;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The single thread that owns a member's protocol core. Its queue is unbounded, but each producer
 * is bounded: requests by a count, messages by network flow control, and log events by the number
 * of entries.
 */
final class MemberLoop implements AutoCloseable {

    /** The handler that runs on the loop thread. */
    interface Member {
        void on(Event enqueue);

        /** Called when a task has thrown. The member's state can no longer be trusted. */
        void onFailure(Throwable cause);
    }

    private static final Logger log = LoggerFactory.getLogger(MemberLoop.class);
    private static final long TICK_NANOS = Duration.ofMillis(50).toNanos();
    private static final long BACKOFF_NANOS = Duration.ofMillis(100).toNanos();

    private final LongSupplier nanos;
    private final LinkedBlockingQueue<Runnable> queue = new LinkedBlockingQueue<>();
    private final Thread thread = Thread.ofPlatform().name("lynse-member").unstarted(this::run);
    private @Nullable Member member;
    private volatile boolean stopping;

    /**
     * Creates a loop that is not started yet.
     *
     * @param nanos the monotonic clock
     */
    MemberLoop(LongSupplier nanos) {
        this.nanos = nanos;
    }

    void start(Member handler) {
        member = handler;
        thread.start();
    }

    /** Queues a task for the loop thread. The task never runs if the loop has stopped. */
    void execute(Runnable task) {
        queue.add(task);
    }

    void enqueue(Event enqueue) {
        execute(() -> dispatch(enqueue));
    }

    /** Processes an event immediately. Must be called on the loop thread. */
    void dispatch(Event enqueue) {
        member().on(enqueue);
    }

    /**
     * Queues a task and returns its result. The future fails if the task throws, and never
     * completes if the loop stops first.
     */
    <T> CompletableFuture<T> submit(Supplier<T> task) {
        var result = new CompletableFuture<T>();
        execute(
                () -> {
                    try {
                        result.complete(task.get());
                    } catch (Throwable failed) {
                        result.completeExceptionally(failed);
                        throw failed;
                    }
                });
        return result;
    }

    /**
     * Sleeps briefly before a retry, and returns whether the loop is still running. Must be called
     * on the loop thread.
     */
    boolean backOff() {
        LockSupport.parkNanos(BACKOFF_NANOS);
        return !stopping;
    }

    private Member member() {
        Member handler = member;
        if (handler == null) throw new IllegalStateException("The member loop is not started");
        return handler;
    }

    private void run() {
        long tickAtNanos = nanos.getAsLong();
        while (!stopping) {
            Runnable task = next(tickAtNanos - nanos.getAsLong());
            // Run all queued tasks before the tick, so that a delay of this thread cannot time out
            // a message that arrived in time.
            for (int left = queue.size(); task != null; task = left-- > 0 ? queue.poll() : null) {
                runTask(task);
            }
            long now = nanos.getAsLong();
            if (now - tickAtNanos < 0) continue;
            runTask(() -> member().on(new Event.Tick()));
            tickAtNanos = now + TICK_NANOS;
        }
    }

    private @Nullable Runnable next(long waitNanos) {
        try {
            return queue.poll(Math.max(0, waitNanos), TimeUnit.NANOSECONDS);
        } catch (InterruptedException ignored) {
            return null; // interrupts are not used to stop this thread
        }
    }

    private void runTask(Runnable task) {
        if (stopping) return;
        try {
            task.run();
        } catch (Throwable failed) { // any failure is fatal, because a skipped effect could violate
            // the protocol's guarantees
            log.atError()
                    .setCause(failed)
                    .log("replication stopped after a fatal error; restart the node");
            member().onFailure(failed);
        }
    }

    /** Stops the loop after the current task. Queued tasks are dropped. */
    @Override
    public void close() {
        stopping = true;
        queue.add(() -> {});
        if (thread.equals(Thread.currentThread()) || !thread.isAlive()) return;
        try {
            thread.join();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
