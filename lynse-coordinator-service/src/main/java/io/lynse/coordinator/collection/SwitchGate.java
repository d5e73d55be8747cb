package io.lynse.coordinator.collection;

import io.lynse.model.request.Deadline;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * Delays the switches of loads and reshardings on the leader, so that they cannot starve a backup.
 * Thread-safe.
 *
 * <p>No guarantee depends on the gate, because a backup detects every switch that passes it.
 */
public final class SwitchGate {
    private static final Duration WAIT_MAX = Duration.ofMinutes(5);
    private static final long POLL_MILLIS = 200;

    private final ReentrantLock lock = new ReentrantLock(true);

    /** Closes the gate until this thread calls {@link #unblock}. */
    public void block() {
        if (!lock.isHeldByCurrentThread()) lock.lock();
    }

    /** Opens the gate if this thread has closed it. */
    public void unblock() {
        if (lock.isHeldByCurrentThread()) lock.unlock();
    }

    /** Waits while the gate is closed and the switch is wanted, for at most {@link #WAIT_MAX}. */
    public void awaitOpen(BooleanSupplier wanted) {
        Deadline end = Deadline.after(WAIT_MAX);
        try {
            while (!lock.tryLock(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                if (end.passed() || !wanted.getAsBoolean()) return;
            }
            lock.unlock();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    public boolean hasWaiters() {
        return lock.hasQueuedThreads();
    }
}
