package io.lynse.shard.replica;

import io.lynse.shard.replication.Event;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Runs the tasks of one member in order, one at a time.
 *
 * <p>A task that may block runs on the member's own thread. If the member is idle, a task that
 * never blocks runs <em>inline</em>, on the thread that submits it. Heartbeats therefore wake only
 * the timer thread and the transport threads, which all members of the process share. While the
 * member's thread is blocked, every task is queued: a hung member falls silent, and delays no other
 * member.
 *
 * <p>The queue is unbounded, but each producer is bounded: requests by a count, messages by network
 * flow control, and log events by the number of entries.
 */
final class MemberLoop implements AutoCloseable {

    /** The handler, which is called only from tasks. */
    interface Member {
        void on(Event enqueue);

        /** Returns when the member needs its next {@link Event.Tick}, which may run inline. */
        long nextTickNanos(long nowNanos);

        /** Called when a task has thrown. The member's state can no longer be trusted. */
        void onFailure(Throwable cause);
    }

    private static final Logger log = LoggerFactory.getLogger(MemberLoop.class);

    private static final long BACKOFF_NANOS = Duration.ofMillis(100).toNanos();

    private final ScheduledExecutorService timer;
    private final LongSupplier nanos;
    private final ConcurrentLinkedDeque<Runnable> queue = new ConcurrentLinkedDeque<>();

    /**
     * The number of queued and running tasks. The thread that raises it from 0 either runs its task
     * inline or wakes the member's thread. A lock could make a shared thread wait for a virtual
     * thread that has no carrier.
     */
    private final AtomicInteger unfinished = new AtomicInteger();

    private final Semaphore wakeUp = new Semaphore(0);
    private final Thread thread = Thread.ofPlatform().name("lynse-member").unstarted(this::run);
    private @Nullable Member member;
    private volatile boolean stopping;

    // Accessed only from tasks.
    private boolean inline;
    private @Nullable Future<?> scheduledTick;
    private long tickAtNanos;

    /**
     * Creates a loop that is not started yet.
     *
     * @param nanos the monotonic clock
     */
    MemberLoop(ScheduledExecutorService timer, LongSupplier nanos) {
        this.timer = timer;
        this.nanos = nanos;
        execute(this::tick); // also keeps tasks from running inline before the start
    }

    void start(Member handler) {
        member = handler;
        thread.start();
    }

    /** Queues a task for the loop thread. The task never runs if the loop has stopped. */
    void execute(Runnable task) {
        queue.add(task);
        if (unfinished.getAndIncrement() == 0) wakeUp.release();
    }

    /**
     * Runs a task inline if the member is idle, and queues it otherwise. The task must pass any
     * work that may block to {@link #runBlocking}.
     */
    void executeNonBlocking(Runnable task) {
        // A virtual thread could lose its carrier to a long request in the middle of the task. The
        // queue is checked because a task is counted only after it was added.
        if (Thread.currentThread().isVirtual()
                || !queue.isEmpty()
                || !unfinished.compareAndSet(0, 1)) {
            execute(task);
            return;
        }
        inline = true;
        try {
            runTask(task);
        } finally {
            inline = false;
            if (unfinished.decrementAndGet() > 0) wakeUp.release();
        }
    }

    /**
     * Runs a part of the current task that may block. If the task is inline, the work is put at the
     * head of the queue, so that no other task runs before it.
     */
    void runBlocking(Runnable work) {
        if (inline) {
            queue.addFirst(work);
            unfinished.incrementAndGet();
        } else {
            work.run();
        }
    }

    void enqueue(Event enqueue) {
        execute(() -> dispatch(enqueue));
    }

    /** Processes an event immediately. Must be called from a task. */
    void dispatch(Event enqueue) {
        member().on(enqueue);
    }

    /**
     * Queues a task and returns its result. The future fails if the task throws, and never
     * completes if the loop stops first.
     */
    <T> CompletableFuture<T> submit(Supplier<T> task) {
        var result = new CompletableFuture<T>();
        execute(() -> {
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
        while (true) {
            wakeUp.acquireUninterruptibly();
            do {
                if (stopping) {
                    cancelTick();
                    return;
                }
                runTask(queue.remove());
            } while (unfinished.decrementAndGet() > 0);
        }
    }

    private void runTask(Runnable task) {
        if (stopping) return;
        try {
            task.run();
            scheduleTick();
        } catch (Throwable failed) {
            // Any failure is fatal, because a skipped effect could violate the protocol's
            // guarantees.
            runBlocking(() -> fail(failed));
        }
    }

    private void fail(Throwable cause) {
        log.atError()
                .setCause(cause)
                .log("replication stopped after a fatal error; restart the node");
        member().onFailure(cause);
    }

    /**
     * A tick waits behind the queued tasks, so that a delay of this member cannot time out a
     * message that arrived in time.
     */
    private void scheduleTick() {
        long now = nanos.getAsLong();
        long dueNanos = member().nextTickNanos(now);
        if (scheduledTick != null && dueNanos - tickAtNanos >= 0) return;
        cancelTick();
        tickAtNanos = dueNanos;
        scheduledTick =
                timer.schedule(
                        () -> executeNonBlocking(this::tick), dueNanos - now, TimeUnit.NANOSECONDS);
    }

    private void cancelTick() {
        if (scheduledTick != null) scheduledTick.cancel(false);
        scheduledTick = null;
    }

    private void tick() {
        cancelTick();
        dispatch(new Event.Tick());
    }

    /** Stops the loop after the current task. Queued tasks are dropped. */
    @Override
    public void close() {
        stopping = true;
        execute(() -> {});
        if (thread.equals(Thread.currentThread()) || !thread.isAlive()) return;
        try {
            thread.join();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
