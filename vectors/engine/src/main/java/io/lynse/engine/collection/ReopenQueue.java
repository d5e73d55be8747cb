package io.lynse.engine.collection;

import com.google.errorprone.annotations.concurrent.GuardedBy;

import io.lynse.model.request.Deadline;
import io.lynse.storage.resource.TaskGroup;

import java.time.Duration;
import java.util.LinkedHashSet;

/**
 * Opens the closed collections that have unfinished indexes or obsolete files, one after another.
 * Opening a collection resumes that work. Thread-safe.
 */
final class ReopenQueue implements AutoCloseable {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final Duration SLOW_POLL_INTERVAL = Duration.ofSeconds(1);

    /** A collection under steady writes is never idle, and must not block the queue. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(10);

    private final OpenCollectionLimit limit;
    private final Duration problemPause;
    private final TaskGroup tasks;

    @GuardedBy("this")
    private final LinkedHashSet<CollectionSlot> waiting = new LinkedHashSet<>();

    @GuardedBy("this")
    private boolean isAsleep; // Also false before the start.

    /**
     * @param problemPause the pause after each collection whose work ends with an index problem
     */
    ReopenQueue(OpenCollectionLimit limit, Duration problemPause) {
        this.limit = limit;
        this.problemPause = problemPause;
        tasks = limit.newTasks();
    }

    synchronized void start() {
        isAsleep = waiting.isEmpty();
        if (!isAsleep) tasks.execute(this::openNext);
    }

    synchronized void add(CollectionSlot slot) {
        waiting.add(slot);
        if (isAsleep) start();
    }

    private synchronized CollectionSlot take() {
        return waiting.removeFirst();
    }

    private void openNext() {
        CollectionSlot slot = take();
        try {
            if (!slot.openIfClosed()) tasks.schedule(() -> add(slot), WAIT_MAX);
        } finally {
            awaitWork(slot, Deadline.after(WAIT_MAX));
        }
    }

    private void awaitWork(CollectionSlot slot, Deadline deadline) {
        tasks.schedule(
                () -> {
                    if (limit.isCrowded() || (slot.isIndexing() && !deadline.passed()))
                        awaitWork(slot, deadline);
                    else if (slot.hasIndexProblem()) tasks.schedule(this::start, problemPause);
                    else start();
                },
                deadline.passed() ? SLOW_POLL_INTERVAL : POLL_INTERVAL);
    }

    @Override
    public void close() {
        tasks.close();
    }
}
