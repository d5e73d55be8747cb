package io.lynse.query.command;

import io.lynse.query.api.QueryException;
import io.lynse.query.budget.CommandMemory;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryThreads;
import io.lynse.query.budget.QueryWork;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Reads rows on demand from a producer that pushes them, so that several subqueries can be merged
 * without keeping their results. Not thread-safe.
 *
 * <p>The producer runs on another query thread, but only while the reader waits for it. They take
 * turns for each batch of rows, so the state of the query is never used concurrently.
 */
final class RowCursor implements AutoCloseable {
    private static final int BATCH_BYTES = 128 << 10;
    private static final int THREADS_PER_QUERY_MAX = 64;

    private final CommandMemory memory;
    private final QueryBudget budget;
    private final Consumer<Predicate<Map<String, Object>>> producer;
    private final Semaphore producerTurn = new Semaphore(0);
    private final Semaphore readerTurn = new Semaphore(0);
    private final ArrayDeque<Map<String, Object>> batch = new ArrayDeque<>();
    private long batchBytes;
    private boolean closed;
    private boolean started;
    private boolean ended;
    private @Nullable Throwable failure;

    RowCursor(
            Consumer<Predicate<Map<String, Object>>> producer,
            QueryBudget budget,
            CommandMemory memory) {
        this.producer = producer;
        this.budget = budget;
        this.memory = memory;
    }

    private void start() {
        if (budget.subsearchThreads().get() == THREADS_PER_QUERY_MAX) {
            throw new QueryException(
                    QueryException.Code.QUERY_TOO_LARGE,
                    "The query merges more than "
                            + THREADS_PER_QUERY_MAX
                            + " subsearches at one time.",
                    "Use fewer subsearches, or use append.");
        }
        CompletableFuture<?> end = QueryThreads.fork(this::produce);
        budget.subsearchThreads().incrementAndGet();
        started = true;
        var _ =
                end.whenComplete((_, thrown) -> {
                    budget.subsearchThreads().decrementAndGet();
                    failure = thrown;
                    ended = true;
                    readerTurn.release();
                });
    }

    private void produce() {
        awaitTurn(producerTurn);
        producer.accept(this::offer);
    }

    private static void awaitTurn(Semaphore turn) {
        QueryWork.releaseCore();
        turn.acquireUninterruptibly();
    }

    private boolean offer(Map<String, Object> row) {
        if (closed) return false;
        long bytes = QueryBudget.sizeOf(row);
        memory.reserve(bytes);
        batchBytes += bytes;
        batch.addLast(row);
        if (batchBytes >= BATCH_BYTES) {
            readerTurn.release();
            awaitTurn(producerTurn);
        }
        return !closed;
    }

    /** Returns the next row without consuming it, or null at the end. */
    @Nullable Map<String, Object> peek() {
        if (batch.isEmpty() && !ended) {
            if (!started) start();
            memory.release(batchBytes);
            batchBytes = 0;
            runProducer();
            if (failure instanceof RuntimeException exception) throw exception;
            if (failure instanceof Error error) throw error;
        }
        return batch.peekFirst();
    }

    /** Consumes the row that {@link #peek} returned. */
    Map<String, Object> take() {
        return batch.removeFirst();
    }

    private void runProducer() {
        producerTurn.release();
        awaitTurn(readerTurn);
    }

    /** Stops the producer, and waits until it has ended. */
    @Override
    public void close() {
        closed = true;
        if (started && !ended) runProducer();
    }
}
