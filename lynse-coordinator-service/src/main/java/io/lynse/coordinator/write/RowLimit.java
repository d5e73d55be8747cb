package io.lynse.coordinator.write;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.CollectionImage;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.request.Deadline;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Enforces the maximum number of rows per collection approximately, without a round trip per write.
 * Thread-safe.
 *
 * <p>The estimate is the last row count plus the rows admitted since. It is refreshed in the
 * background, so it lacks the most recent writes of other coordinators. A write is refused only on
 * the basis of a current count.
 */
public final class RowLimit {
    private static final Logger log = LoggerFactory.getLogger(RowLimit.class);
    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(10);

    /** Beyond this number of collections, the estimates are discarded and loaded again. */
    private static final int ESTIMATES_MAX = 10_000;

    /** Counts the rows of a collection, including those with a tombstone. */
    public interface RowCounter {
        long count(CollectionImage collection, Deadline deadline);
    }

    private record Estimate(AtomicLong rows, AtomicLong refreshAtNanos) {}

    private final long rowsMax;
    private final RowCounter counter;
    private final Executor background;
    private final LongSupplier nanos;
    private final Map<CollectionId, Estimate> estimates = new ConcurrentHashMap<>();

    /**
     * Creates the limit.
     *
     * @param rowsMax the maximum, or 0 for no limit
     * @param nanos a monotonic clock such as {@link System#nanoTime}
     */
    public RowLimit(long rowsMax, RowCounter counter, Executor background, LongSupplier nanos) {
        this.rowsMax = rowsMax;
        this.counter = counter;
        this.background = background;
        this.nanos = nanos;
    }

    /**
     * Admits a write.
     *
     * @param rows the number of rows in the write
     * @param newRows counts the rows that the write would add; called only near the limit
     * @throws LynseException InvalidArgument if the collection would exceed the limit
     */
    public void admit(
            CollectionImage collection, long rows, LongSupplier newRows, Deadline deadline) {
        if (rowsMax == 0 || rows == 0) return;
        if (estimates.size() > ESTIMATES_MAX) estimates.clear();
        long now = nanos.getAsLong();
        Estimate estimate =
                estimates.computeIfAbsent(
                        collection.origin(),
                        _ -> new Estimate(new AtomicLong(), new AtomicLong(now)));
        if (estimate.rows().addAndGet(rows) > rowsMax) {
            check(collection, estimate, rows, newRows, deadline);
            return;
        }
        long due = estimate.refreshAtNanos().get();
        if (now - due >= 0
                && estimate.refreshAtNanos().compareAndSet(due, now + REFRESH_INTERVAL.toNanos())) {
            // The count may lack this write, which is still in flight.
            long before = estimate.rows().get() - rows;
            background.execute(() -> refresh(collection, estimate, before));
        }
    }

    private void check(
            CollectionImage collection,
            Estimate estimate,
            long rows,
            LongSupplier newRows,
            Deadline deadline) {
        long stored = WritePreparation.step(() -> counter.count(collection, deadline));
        long added = stored + rows <= rowsMax ? rows : WritePreparation.step(newRows::getAsLong);
        boolean exceeds = added > 0 && stored + added > rowsMax;
        estimate.rows().set(exceeds ? stored : stored + added);
        if (exceeds) {
            throw new LynseException(
                    LynseError.invalid(
                            "vectors",
                            "Invalid argument: collection vector count "
                                    + (stored + added)
                                    + " would exceed server max_collection_vectors "
                                    + rowsMax));
        }
    }

    /** Replaces the part of the estimate that predates the count. */
    private void refresh(CollectionImage collection, Estimate estimate, long before) {
        try {
            long stored = counter.count(collection, Deadline.after(REFRESH_INTERVAL));
            estimate.rows().updateAndGet(current -> stored + Math.max(0, current - before));
        } catch (LynseException failed) {
            log.atDebug()
                    .addKeyValue("collection", collection.name())
                    .addKeyValue("reason", failed.getMessage())
                    .log("row count not refreshed");
        }
    }
}
