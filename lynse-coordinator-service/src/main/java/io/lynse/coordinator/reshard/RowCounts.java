package io.lynse.coordinator.reshard;

import com.google.errorprone.annotations.concurrent.GuardedBy;

import io.lynse.backend.status.CollectionOverview;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.request.Deadline;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Caches the number of rows of all collections. A refresh costs one call to each group, however
 * many collections there are and however often the status is polled. Thread-safe.
 */
public final class RowCounts {
    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(10);

    /** The status must stay fast during an outage, so callers wait only this long after a start. */
    private static final Duration WAIT = Duration.ofSeconds(1);

    private record Refresh(CountDownLatch done, Deadline waitEnd, Deadline next) {}

    private final Function<Deadline, List<CollectionOverview>> inventory;
    private volatile Map<CollectionId, Long> rows = Map.of();

    @GuardedBy("this")
    private Refresh last =
            new Refresh(
                    new CountDownLatch(0),
                    Deadline.after(Duration.ZERO),
                    Deadline.after(Duration.ZERO));

    public RowCounts(Function<Deadline, List<CollectionOverview>> inventory) {
        this.inventory = inventory;
    }

    /**
     * Returns the stored rows by generation, including rows with a tombstone. A collection with an
     * unavailable group is missing.
     */
    Map<CollectionId, Long> get() {
        Refresh refresh = refreshIfDue();
        try {
            boolean _ =
                    refresh.done().await(refresh.waitEnd().remainingNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
        return rows;
    }

    /** Makes the next {@link #get} read the groups again. */
    synchronized void expire() {
        last = new Refresh(last.done(), last.waitEnd(), Deadline.after(Duration.ZERO));
    }

    private synchronized Refresh refreshIfDue() {
        if (last.done().getCount() > 0 || !last.next().passed()) return last;
        var refresh =
                new Refresh(
                        new CountDownLatch(1),
                        Deadline.after(WAIT),
                        Deadline.after(REFRESH_INTERVAL));
        last = refresh;
        Thread.ofVirtual().name("lynse-row-counts").start(() -> read(refresh));
        return refresh;
    }

    private void read(Refresh refresh) {
        try {
            var counted = new HashMap<CollectionId, Long>();
            for (CollectionOverview each : inventory.apply(refresh.next())) {
                each.storedRows()
                        .ifPresent(stored -> counted.put(each.info().generation(), stored));
            }
            rows = counted;
        } finally {
            refresh.done().countDown();
        }
    }
}
