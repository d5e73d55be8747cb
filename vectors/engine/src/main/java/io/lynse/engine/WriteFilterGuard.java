package io.lynse.engine;

import io.lynse.engine.catalog.CollectionRecord;
import io.lynse.engine.filter.Filter;
import io.lynse.engine.filter.FilterTrial;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.filter.Condition;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.QueryControl;
import io.lynse.model.row.Ids;
import io.lynse.storage.entry.ApplyResult;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Bounds how long the filters of writes occupy the apply thread. A {@link FilterTrial} refuses a
 * filter that is too slow. Of the other slow writes, only one at a time may be in the log
 * unapplied, so an ordinary write waits for at most one of them. Thread-safe.
 *
 * <p>A concurrent write can still make the rows more costly between the trial and the entry.
 */
final class WriteFilterGuard {

    /** This takes a few milliseconds. */
    private static final long FAST_STEPS_MAX = 1 << 20;

    private static final long PARSE_STEPS_PER_CHAR = 64;

    private final ViewRunner views;
    private final Semaphore slowWrite = new Semaphore(1, true);

    WriteFilterGuard(ViewRunner views) {
        this.views = views;
    }

    /** See {@link Engine#submitFiltered}. */
    CompletableFuture<ApplyResult> submit(
            CollectionId id,
            Ids ids,
            Condition where,
            RequestMemory memory,
            Deadline deadline,
            Supplier<CompletableFuture<ApplyResult>> submission) {
        Filter filter = views.parseForWrite(where, memory, deadline);
        long steps = PARSE_STEPS_PER_CHAR * where.text().length();
        // The value sets of a long filter stay on the heap during the trial.
        long heldBytes = where.isLong() ? Filter.parseBytes(where) : 0;
        memory.countHeap(heldBytes);
        try {
            steps += trial(id, ids, filter, memory, deadline);
        } finally {
            memory.uncountHeap(heldBytes);
        }
        if (steps <= FAST_STEPS_MAX) return submission.get();
        awaitTurn(deadline);
        CompletableFuture<ApplyResult> result;
        try {
            result = submission.get();
        } catch (RuntimeException refused) {
            slowWrite.release();
            throw refused;
        }
        var _ = result.whenComplete((_, _) -> slowWrite.release());
        return result;
    }

    private long trial(
            CollectionId id, Ids ids, Filter filter, RequestMemory memory, Deadline deadline) {
        // The trial measures its own time, which needs a control.
        Deadline timed =
                deadline.control() == QueryControl.NONE
                        ? deadline.controlledBy(new QueryControl())
                        : deadline;
        try {
            CollectionRecord record = views.storedRecord(id);
            filter.rejectRemovedVectors(record.removedVectors());
            return views.withView(
                    record.info(),
                    (_, view) ->
                            views.runOnPool(
                                    view,
                                    memory,
                                    timed,
                                    () -> FilterTrial.run(filter, view, ids, timed)));
        } catch (LynseException failed) {
            // Only applying the entry decides whether the collection exists and accepts it.
            if (failed.error() instanceof LynseError.NotFound) return 0;
            throw failed;
        }
    }

    private void awaitTurn(Deadline deadline) {
        try {
            if (slowWrite.tryAcquire(deadline.remainingNanos() / 2, TimeUnit.NANOSECONDS)) return;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        throw new LynseException(
                new LynseError.Overloaded(
                        "too many writes with slow filters are waiting; retry later",
                        Duration.ofSeconds(1)));
    }
}
