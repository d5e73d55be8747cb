package io.lynse.storage.apply;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Limits the bytes of entries that are accepted but not yet applied. An entry larger than the whole
 * budget is admitted when the queue is empty. Waiters are served in FIFO order, so that a stream of
 * small entries cannot starve a large one.
 */
public final class QueueBudget {

    private static final int UNIT = 1024; // bytes per permit, because the permit count is an int

    private final int units;
    private final Semaphore free;

    public QueueBudget(long bytesMax) {
        units = Math.max(1, units(bytesMax, Integer.MAX_VALUE));
        free = new Semaphore(units, true);
    }

    /** Waits for capacity, and returns whether it was acquired before the timeout. */
    boolean acquire(long bytes, Duration timeout) throws InterruptedException {
        return free.tryAcquire(units(bytes, units), timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    void release(long bytes) {
        free.release(units(bytes, units));
    }

    private static int units(long bytes, int max) {
        return (int) Math.min(max, (bytes + UNIT - 1) / UNIT);
    }
}
