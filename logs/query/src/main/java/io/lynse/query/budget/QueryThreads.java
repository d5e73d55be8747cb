package io.lynse.query.budget;

import io.lynse.compute.CoreScheduler;
import io.lynse.compute.CoreTicket;
import io.lynse.error.LynseError;
import io.lynse.memory.MemoryBudget;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryUse;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.QueryException;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * The platform threads on which all log queries of this process parse, scan and run their commands.
 * Thread-safe.
 *
 * <p>Virtual threads are not time-sliced, so a query that computed on one would block health checks
 * and writes. Each running request has a thread of its own here, so it can pause in the middle of a
 * row. The {@link CoreScheduler} lets one thread per core compute.
 *
 * <p>The pool belongs to the process, because the parsers need its threads outside any request. It
 * needs no closing: an idle thread exits.
 */
public final class QueryThreads {
    /** The admission of queries and shard requests normally keeps the number far below this. */
    private static final int THREADS_MAX = 2048;

    /** The other threads remain for the first thread of a query. */
    private static final int THREADS_FOR_FORKS_MAX = THREADS_MAX / 2;

    /** A task of {@link #execute} can wait for another node, and must not use up the forks. */
    private static final int THREADS_FOR_TASKS_MAX = THREADS_MAX / 8;

    /** Rows pass through the stages of all nested pipelines by recursion. */
    private static final long STACK_BYTES = 8 << 20;

    private static final Duration PARSE_TIMEOUT = Duration.ofSeconds(20);

    /** Covers the regular expressions of texts that are parsed outside a running query. */
    private static final MemoryBudget PARSE_MEMORY =
            new MemoryBudget(
                    "of log queries", MemoryPool.ofThisProcess().shared(MemoryUse.QUERY_PARSING));

    static final CoreScheduler SCHEDULER = CoreScheduler.ofThisProcess();

    private static final AtomicInteger THREAD_NUMBERS = new AtomicInteger();
    private static final AtomicInteger BUSY_THREADS = new AtomicInteger();

    private static final ThreadPoolExecutor POOL =
            new ThreadPoolExecutor(
                    0, THREADS_MAX, 20, TimeUnit.SECONDS, new SynchronousQueue<>(), Worker::new);

    /** A field of the thread is faster to read than a thread-local variable. */
    static final class Worker extends Thread {
        @Nullable QueryWork work;

        private Worker(Runnable task) {
            super(null, task, "lynse-query-" + THREAD_NUMBERS.getAndIncrement(), STACK_BYTES);
            setDaemon(true);
        }
    }

    private QueryThreads() {}

    /**
     * Runs a part of a query on a query thread, and returns or throws when it has ended. The part
     * does not see the caller's scoped values. If the caller is interrupted, the query is
     * cancelled.
     */
    public static <T> T call(QueryBudget budget, Supplier<T> part) {
        QueryWork outer = QueryWork.current();
        if (outer != null) return new QueryWork(budget, outer.ticket()).run(part);
        CoreTicket ticket = SCHEDULER.newQuery(budget.deadline().control());
        if (Thread.currentThread() instanceof Worker) return runAndRelease(budget, ticket, part);
        CompletableFuture<T> result = start(budget, ticket, part);
        if (result == null) throw exhausted();
        return await(result, budget);
    }

    /**
     * Starts a task on a query thread, so that its {@linkplain #call parts} need no other thread.
     * The task holds no core outside those parts. If threads are scarce, it gets a virtual thread.
     *
     * @param task must report its own failure
     */
    public static void execute(Runnable task) {
        if (BUSY_THREADS.get() >= THREADS_FOR_TASKS_MAX || !tryExecute(task))
            Thread.startVirtualThread(task);
    }

    /** Is like {@link #call}, for a part without a result. */
    public static void run(QueryBudget budget, Runnable part) {
        boolean _ = call(budget, withoutResult(part));
    }

    /** Runs a parser as a part of the current query, or as a query of its own. */
    public static <T> T parse(Supplier<T> parser) {
        if (QueryWork.current() != null) return parser.get();
        try (var budget = new QueryBudget(PARSE_MEMORY, Deadline.after(PARSE_TIMEOUT))) {
            return call(budget, parser);
        }
    }

    /**
     * Starts another thread for the current query, unless threads are scarce.
     *
     * @param waitsForCore whether the thread also starts if no core is free
     * @param task must report its own failure
     */
    public static boolean tryFork(boolean waitsForCore, Runnable task) {
        QueryWork work = QueryWork.required();
        CoreTicket ticket = work.ticket().sibling();
        if (BUSY_THREADS.get() >= THREADS_FOR_FORKS_MAX) return false;
        if (!SCHEDULER.tryAcquire(ticket) && !waitsForCore) return false;
        return start(work.budget(), ticket, withoutResult(task)) != null;
    }

    /**
     * Starts another thread for the current query. The result completes when the task has ended.
     */
    public static CompletableFuture<?> fork(Runnable task) {
        QueryWork work = QueryWork.required();
        CompletableFuture<?> end =
                BUSY_THREADS.get() >= THREADS_FOR_FORKS_MAX
                        ? null
                        : start(work.budget(), work.ticket().sibling(), withoutResult(task));
        if (end == null) throw exhausted();
        return end;
    }

    /** Returns whether the queries of this process want more cores than they may use. */
    public static boolean isContended() {
        return SCHEDULER.isContended();
    }

    private static Supplier<Boolean> withoutResult(Runnable task) {
        return () -> {
            task.run();
            return true;
        };
    }

    /** Returns null if all threads are busy. */
    private static <T> @Nullable CompletableFuture<T> start(
            QueryBudget budget, CoreTicket ticket, Supplier<T> part) {
        var result = new CompletableFuture<T>();
        Runnable task =
                () -> {
                    try {
                        result.complete(runAndRelease(budget, ticket, part));
                    } catch (RuntimeException | Error failure) {
                        result.completeExceptionally(failure);
                    }
                };
        if (tryExecute(task)) return result;
        SCHEDULER.release(ticket);
        return null;
    }

    /** Returns false if all threads are busy. */
    private static boolean tryExecute(Runnable task) {
        try {
            POOL.execute(() -> {
                BUSY_THREADS.incrementAndGet();
                try {
                    task.run();
                } finally {
                    BUSY_THREADS.decrementAndGet();
                }
            });
            return true;
        } catch (RejectedExecutionException full) {
            return false;
        }
    }

    private static <T> T runAndRelease(QueryBudget budget, CoreTicket ticket, Supplier<T> part) {
        try {
            return new QueryWork(budget, ticket).run(part);
        } finally {
            SCHEDULER.release(ticket);
        }
    }

    /** Waits even after an interrupt, because the caller then closes what the part uses. */
    private static <T> T await(CompletableFuture<T> result, QueryBudget budget) {
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return result.get();
                } catch (InterruptedException cancelled) {
                    interrupted = true;
                    budget.cancel(
                            new LynseError.Unavailable("the query was cancelled", Duration.ZERO));
                }
            }
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof RuntimeException cause) throw cause;
            if (failed.getCause() instanceof Error cause) throw cause;
            throw new IllegalStateException(failed);
        } finally {
            if (interrupted) Thread.currentThread().interrupt();
        }
    }

    private static QueryException exhausted() {
        return new QueryException(
                QueryException.Code.TOO_MANY_REQUESTS,
                "All threads for log queries on this node are in use.",
                "Retry later.");
    }
}
