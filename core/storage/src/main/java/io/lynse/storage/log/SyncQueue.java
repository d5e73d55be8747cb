package io.lynse.storage.log;

import io.lynse.model.cluster.Lsn;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;

/**
 * The callers that wait for entries to become durable, ordered by LSN. Guarded by the log's lock.
 * Futures are completed outside the lock.
 */
final class SyncQueue {

    record Waiter(long lsn, CompletableFuture<Lsn> future) {}

    private final PriorityQueue<Waiter> waiters =
            new PriorityQueue<>(Comparator.comparingLong(Waiter::lsn));

    CompletableFuture<Lsn> add(long lsn) {
        var waiter = new Waiter(lsn, new CompletableFuture<>());
        waiters.add(waiter);
        return waiter.future();
    }

    boolean isEmpty() {
        return waiters.isEmpty();
    }

    /** Removes and returns the waiters for {@code lsn} or lower. */
    List<Waiter> takeUpTo(long lsn) {
        var taken = new ArrayList<Waiter>();
        while (!waiters.isEmpty() && waiters.peek().lsn() <= lsn) taken.add(waiters.remove());
        return taken;
    }

    /** Removes and returns the waiters for {@code lsn} or higher. */
    List<Waiter> takeFrom(long lsn) {
        List<Waiter> taken = waiters.stream().filter(waiter -> waiter.lsn() >= lsn).toList();
        waiters.removeIf(waiter -> waiter.lsn() >= lsn);
        return taken;
    }
}
