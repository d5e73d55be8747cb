package io.lynse.compute;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.QueryControl;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Runs the CPU-bound work of queries on platform threads, with the cores that a {@link
 * CoreScheduler} assigns. Virtual threads are not preempted, so long computations on them would
 * starve other requests. Only {@link #invokeShort} runs a task on the caller's thread. Thread-safe.
 *
 * <p>A long task calls {@link #checkpoint} about once per millisecond. There it stops if its
 * deadline has passed. After each time slice, it also pauses if the {@link CoreScheduler} prefers
 * another task. A paused task keeps its thread, so it can pause at any depth, even inside one match
 * of a regular expression.
 *
 * <p>A task must not reach a checkpoint while it holds a monitor, and must use {@link
 * #whileBlocked} to wait for another task. Otherwise all cores could wait for a paused task.
 */
public final class ComputePool implements AutoCloseable {

    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    static final Duration TIME_SLICE = Duration.ofNanos(CoreScheduler.SLICE_NANOS);

    /** Limits the threads. Beyond it, a queued task waits until a started task has finished. */
    private static final int PAUSED_MAX = 256;

    /** A waiting thread checks its deadline at this interval. */
    private static final long POLL_NANOS = Duration.ofMillis(50).toNanos();

    /** RE2/J recurses once per instruction of a pattern. Unused stack takes no memory. */
    public static final long STACK_BYTES = 8 << 20;

    /**
     * A short task that takes longer is probably reading from disk or running uncompiled code. On a
     * busy machine, a garbage collection or the wait for a core can take half of this time.
     */
    static final Duration SHORT_TIME_MAX = Duration.ofMillis(25);

    /**
     * A virtual thread has no CPU clock, so a short task is charged its elapsed time, up to this
     * limit. A garbage collection or a busy machine must not make its query look expensive.
     */
    static final Duration SHORT_CHARGE_MAX = Duration.ofMillis(3);

    /**
     * A slow short task adds this to {@link #slowScore}, and a fast one subtracts 1. The score
     * therefore grows only if over a fifth of the tasks are slow. A single slow task proves
     * nothing, because the operating system or the garbage collector may have paused it.
     */
    private static final int SLOW_PENALTY = 4;

    /** Above this score, short tasks run on the pool. */
    static final int SLOW_SCORE_LIMIT = 16;

    private static final ScopedValue<Running> CURRENT = ScopedValue.newInstance();

    private record Running(ComputePool pool, Task task) {}

    /** Ends a short task that has held its caller's thread for too long. */
    private static final class NotShortException extends RuntimeException {
        NotShortException() {
            super(null, null, false, false);
        }
    }

    private final int cores;
    private final CoreScheduler scheduler;
    private final TaskQueue queue;
    private final ExecutorService threads;
    private final LongSupplier nanoClock;
    private final LongSupplier cpuClock;
    private final Semaphore callerPermits;

    /** The number of tasks that are queued, paused or running, on any thread. */
    private final AtomicInteger load = new AtomicInteger();

    private final AtomicInteger slowScore = new AtomicInteger();

    /**
     * Creates a pool. Threads start on demand.
     *
     * @param threadPrefix the name of a thread, without its number
     * @param queueMax the maximum number of tasks that wait for their start
     */
    public ComputePool(String threadPrefix, CoreScheduler scheduler, int queueMax) {
        // With elapsed time, a garbage collection would make a small query look expensive.
        this(
                threadPrefix,
                scheduler,
                queueMax,
                System::nanoTime,
                StarvationBackoff.THREAD_CPU_CLOCK);
    }

    /** Creates a pool that does not share its cores with the rest of the process. */
    public ComputePool(String threadPrefix, int cores, int queueMax) {
        this(threadPrefix, new CoreScheduler(cores), queueMax);
    }

    ComputePool(
            String threadPrefix,
            CoreScheduler scheduler,
            int queueMax,
            LongSupplier nanoClock,
            LongSupplier cpuClock) {
        this.cpuClock = cpuClock;
        this.scheduler = scheduler;
        this.cores = scheduler.cores();
        this.nanoClock = nanoClock;
        callerPermits = new Semaphore(cores);
        queue = new TaskQueue(scheduler, queueMax, cores + PAUSED_MAX, this::start);
        threads =
                new ThreadPoolExecutor(
                        cores,
                        Integer.MAX_VALUE, // The queue limits the threads.
                        1,
                        TimeUnit.SECONDS,
                        new SynchronousQueue<>(),
                        Thread.ofPlatform()
                                .daemon()
                                .stackSize(STACK_BYTES)
                                .name(threadPrefix, 0)
                                .factory());
    }

    /** Returns the maximum number of tasks that run at once. */
    public int cores() {
        return cores;
    }

    /**
     * Lets the pool stop or pause the current task. Outside a task, this has no effect.
     *
     * @throws LynseException DeadlineExceeded if the task's deadline has passed
     */
    public static void checkpoint() {
        checkpoint(() -> 0);
    }

    /**
     * Like {@link #checkpoint()}, for a task that holds heap that no budget counts. Few tasks run
     * at once, but many can be paused, so a pause charges this heap to the task's request.
     *
     * @throws LynseException also an error of the request's memory
     */
    public static void checkpoint(LongSupplier heldBytes) {
        if (!CURRENT.isBound()) return;
        Running running = CURRENT.get();
        running.pool.endSliceIfDue(running.task, heldBytes);
    }

    /** An action that waits, and that may throw {@code E}. */
    public interface Wait<T, E extends Exception> {
        T await() throws E;
    }

    /**
     * Waits for another thread, and lets other tasks use the current task's core meanwhile.
     *
     * @throws LynseException DeadlineExceeded if the task's deadline passes before it has a core
     *     again. The wait has ended by then.
     */
    public static <T, E extends Exception> T whileBlocked(Wait<T, E> wait) throws E {
        if (!CURRENT.isBound() || CURRENT.get().task.isOnCaller) return wait.await();
        ComputePool pool = CURRENT.get().pool;
        Task task = CURRENT.get().task;
        pool.nextSlice(task);
        pool.scheduler.release(task);
        try {
            return wait.await();
        } finally {
            pool.pause(task);
        }
    }

    /** Runs one task as {@link #invokeAll} does. */
    public <T> T invoke(RequestMemory memory, Deadline deadline, Callable<T> task) {
        return invokeAll(memory, deadline, List.of(task)).getFirst();
    }

    /**
     * Runs the tasks and waits for all of them. If a task fails, the others stop. Its exception is
     * rethrown, with an IOException wrapped in an UncheckedIOException.
     *
     * @param memory charged for the heap that a paused task holds
     * @return the results, in task order
     * @throws LynseException Overloaded if the queue is full, or DeadlineExceeded
     */
    public <T> List<T> invokeAll(RequestMemory memory, Deadline deadline, List<Callable<T>> tasks) {
        var firstFailure = new AtomicReference<@Nullable RuntimeException>();
        var submitted = new ArrayList<Invocation<T>>(tasks.size());
        try {
            for (Callable<T> task : tasks) {
                var invocation = new Invocation<>(task, memory, deadline, firstFailure);
                execute(invocation);
                submitted.add(invocation);
            }
        } catch (LynseException rejected) {
            firstFailure.compareAndSet(null, rejected);
        }
        var results = new ArrayList<T>(tasks.size());
        for (Invocation<T> invocation : submitted) {
            try {
                // A started task still uses the request's memory, and stops at its next checkpoint.
                results.add(
                        await(
                                invocation.result,
                                () -> invocation.isAbandoned() && remove(invocation)));
            } catch (RuntimeException failure) {
                firstFailure.compareAndSet(null, failure);
            }
        }
        RuntimeException failure = firstFailure.get();
        if (failure != null) throw failure;
        return results;
    }

    /**
     * Runs a task that should take at most a few milliseconds, with the errors of {@link
     * #invokeAll}. The task runs on the calling thread, which saves two context switches. It runs
     * on the pool if as many callers are computing as the pool has cores, if many recent short
     * tasks were slow, or if its query has already used much CPU time.
     *
     * @param task must be repeatable: if it is slow, it ends at a checkpoint and restarts on the
     *     pool
     */
    public <T> T invokeShort(RequestMemory memory, Deadline deadline, Callable<T> task) {
        scheduler.recordShortRead();
        if (slowScore.get() > SLOW_SCORE_LIMIT
                || deadline.control().cpuNanos() > CoreScheduler.PRIORITY_UNIT_NANOS
                // A restart would put the steps of the task into the profile twice.
                || deadline.control().profile() != null
                || queue.isClosed()
                || !callerPermits.tryAcquire()) {
            return invoke(memory, deadline, () -> callTimed(task));
        }
        var work = new Invocation<>(task, memory, deadline, new AtomicReference<>());
        var state = new Task(queue, work, work, true);
        state.sliceStartNanos = nanoClock.getAsLong();
        load.incrementAndGet();
        try {
            return ScopedValue.where(CURRENT, new Running(this, state)).call(() -> callTimed(task));
        } catch (NotShortException slow) {
            recordSlow();
        } catch (Exception failure) {
            throw unchecked(failure);
        } finally {
            long elapsedNanos = nanoClock.getAsLong() - state.sliceStartNanos;
            state.account.addCpuNanos(Math.min(elapsedNanos, SHORT_CHARGE_MAX.toNanos()));
            load.decrementAndGet();
            callerPermits.release();
        }
        return invoke(memory, deadline, task);
    }

    private <T> T callTimed(Callable<T> task) throws Exception {
        long startNanos = nanoClock.getAsLong();
        T result = task.call();
        if (nanoClock.getAsLong() - startNanos > SHORT_TIME_MAX.toNanos()) {
            recordSlow();
        } else if (slowScore.get() > 0) {
            slowScore.decrementAndGet();
        }
        return result;
    }

    private void recordSlow() {
        slowScore.updateAndGet(score -> Math.min(score + SLOW_PENALTY, 2 * SLOW_SCORE_LIMIT));
    }

    /**
     * Queues a task. Unless it is {@link PooledWork}, it has the query and the deadline of the
     * current task.
     *
     * @throws LynseException Overloaded if the queue is full, or Unavailable if the pool is closed
     */
    public void execute(Runnable task) {
        try {
            executeOrReject(task);
        } catch (RejectedExecutionException rejected) {
            throw new LynseException(
                    queue.isClosed()
                            ? new LynseError.Unavailable("the node is stopping", RETRY_AFTER)
                            : new LynseError.Overloaded("too many reads are waiting", RETRY_AFTER),
                    rejected);
        }
    }

    /**
     * Like {@link #execute}, but rejects a task as an {@link java.util.concurrent.Executor} does.
     */
    public void executeOrReject(Runnable task) {
        PooledWork work =
                task instanceof PooledWork own
                        ? own
                        : new Subtask(task, CURRENT.isBound() ? CURRENT.get().task : null);
        load.incrementAndGet();
        try {
            queue.submit(new Task(queue, work, task, false));
        } catch (RejectedExecutionException rejected) {
            load.decrementAndGet();
            throw rejected;
        }
    }

    /**
     * Waits for the result of a queued task, with the errors of {@link #invokeAll}. At the deadline
     * this returns at once, so a started task may outlive its request.
     */
    public <T> T await(Runnable task, Future<T> result, Deadline deadline) {
        try {
            return await(result, deadline::passed);
        } finally {
            if (result.cancel(false)) remove(task);
        }
    }

    private <T> T await(Future<T> result, BooleanSupplier givesUp) {
        while (true) {
            try {
                return result.get(POLL_NANOS, TimeUnit.NANOSECONDS);
            } catch (TimeoutException stillRunning) {
                if (givesUp.getAsBoolean()) throw timedOutWaiting();
                scheduler.reassignExpiredLeases();
            } catch (ExecutionException failed) {
                throw unchecked(failed.getCause() == null ? failed : failed.getCause());
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw new LynseException(
                        new LynseError.Unavailable("the read was interrupted", RETRY_AFTER),
                        interrupted);
            }
        }
    }

    /** Returns a copy of the queued tasks, oldest first. */
    public List<Runnable> queued() {
        return queue.queued();
    }

    /** Removes a queued task. If this returns true, the caller must do the task's work. */
    public boolean remove(Runnable task) {
        if (!queue.remove(task)) return false;
        load.decrementAndGet();
        return true;
    }

    /** Returns the number of cores that have no work. */
    public int idleCores() {
        return Math.clamp(cores - load.get(), 0, scheduler.freeCores());
    }

    /** Returns whether the process has more work than cores. */
    public boolean isContended() {
        return load.get() > cores || scheduler.isContended();
    }

    /** Stops accepting tasks. Accepted tasks finish on their own. */
    @Override
    public void close() {
        queue.close();
        stopThreadsIfDone();
    }

    /** A paused task can still hand its core to a queued task, which needs a new thread. */
    private void stopThreadsIfDone() {
        if (queue.isClosed() && queue.isIdle()) threads.shutdown();
    }

    private void start(@Nullable Task task) {
        if (task != null) threads.execute(() -> runFrom(task));
    }

    /** Runs a task, and then each queued task that gets its core. */
    private void runFrom(Task first) {
        for (Task next = first; next != null; ) {
            Task task = next;
            task.thread = Thread.currentThread();
            startSlice(task);
            try {
                ScopedValue.where(CURRENT, new Running(this, task)).run(task.work);
            } catch (RuntimeException | Error unexpected) {
                start(finish(task));
                throw unexpected;
            }
            next = finish(task);
        }
    }

    private @Nullable Task finish(Task task) {
        nextSlice(task);
        load.decrementAndGet();
        Task next = queue.finish(task);
        stopThreadsIfDone();
        return next;
    }

    private void startSlice(Task task) {
        task.sliceStartNanos = nanoClock.getAsLong();
        task.sliceStartCpuNanos = cpuClock.getAsLong();
    }

    /**
     * Adds the CPU time of the current slice to the task's query, returns it, and starts the next
     * slice.
     */
    private long nextSlice(Task task) {
        long startCpuNanos = task.sliceStartCpuNanos;
        startSlice(task);
        long cpuNanos = task.sliceStartCpuNanos - startCpuNanos;
        task.account.addCpuNanos(cpuNanos);
        return cpuNanos;
    }

    private void endSliceIfDue(Task task, LongSupplier heldBytes) {
        long sliceNanos = nanoClock.getAsLong() - task.sliceStartNanos;
        if (task.isOnCaller) {
            if (sliceNanos > SHORT_TIME_MAX.toNanos()) throw new NotShortException();
            return;
        }
        if (sliceNanos < TIME_SLICE.toNanos() && task.hasCore) return;
        if (task.work.isAbandoned()) throw timedOut();
        long cpuNanos = nextSlice(task);
        if (!isContended() && task.hasCore) return;
        StarvationBackoff.sleep(
                StarvationBackoff.pauseNanos(sliceNanos, cpuNanos, task.account.cpuNanos()));
        RequestMemory memory =
                task.work instanceof Invocation<?> own ? own.memory : RequestMemory.unbounded();
        long bytes = heldBytes.getAsLong();
        memory.countHeap(bytes);
        try {
            pause(task);
        } finally {
            memory.uncountHeap(bytes);
        }
    }

    /** Returns when the task has a core. An abandoned task unwinds without one. */
    private void pause(Task task) {
        queue.pause(task);
        try {
            while (!task.hasCore) {
                if (task.work.isAbandoned()) throw timedOut();
                LockSupport.parkNanos(this, POLL_NANOS);
                if (!task.hasCore) scheduler.reassignExpiredLeases();
            }
        } finally {
            startSlice(task);
        }
    }

    private static LynseException timedOut() {
        return new LynseException(
                new LynseError.DeadlineExceeded(
                        "the read timed out: request less work, or increase the timeout"));
    }

    private static LynseException timedOutWaiting() {
        return new LynseException(
                new LynseError.DeadlineExceeded(
                        "the read timed out while waiting for a thread: retry, or increase the"
                                + " timeout"));
    }

    private static RuntimeException unchecked(Throwable failure) {
        return switch (failure) {
            case RuntimeException unchecked -> unchecked;
            case IOException ioFailure ->
                    new UncheckedIOException("read failed: " + ioFailure.getMessage(), ioFailure);
            default -> new IllegalStateException("read failed: " + failure, failure);
        };
    }

    /** One task of {@link #invokeAll}. All tasks of a call share {@code firstFailure}. */
    private static final class Invocation<T> implements PooledWork {
        private final Callable<T> task;
        private final RequestMemory memory;
        private final Deadline deadline;
        private final AtomicReference<@Nullable RuntimeException> firstFailure;
        private final CompletableFuture<T> result = new CompletableFuture<>();

        Invocation(
                Callable<T> task,
                RequestMemory memory,
                Deadline deadline,
                AtomicReference<@Nullable RuntimeException> firstFailure) {
            this.task = task;
            this.memory = memory;
            this.deadline = deadline;
            this.firstFailure = firstFailure;
        }

        @Override
        public void run() {
            try {
                if (isAbandoned()) throw timedOutWaiting();
                result.complete(task.call());
            } catch (Exception | Error thrown) {
                RuntimeException failure = unchecked(thrown);
                firstFailure.compareAndSet(null, failure);
                result.completeExceptionally(failure);
            }
        }

        @Override
        public QueryControl query() {
            return deadline.control();
        }

        @Override
        public boolean isAbandoned() {
            return firstFailure.get() != null || deadline.passed();
        }
    }

    /** Work that another task has split off, or that belongs to no query. */
    private record Subtask(Runnable task, @Nullable Task parent) implements PooledWork {
        @Override
        public void run() {
            task.run();
        }

        @Override
        public QueryControl query() {
            return parent == null ? QueryControl.NONE : parent.account;
        }

        @Override
        public boolean isAbandoned() {
            return parent != null && parent.work.isAbandoned();
        }

        @Override
        public @Nullable Object batchKey() {
            return parent == null ? null : parent.work.batchKey();
        }
    }
}
