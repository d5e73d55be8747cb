package io.lynse.engine.flush;

import io.lynse.engine.memtable.ChunkPool;
import io.lynse.storage.resource.TaskGroup;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.function.BooleanSupplier;

/**
 * Schedules the memtable flushes of one engine on the shared {@link FlushResources}. Each
 * collection has at most one queued flush and one timer.
 */
public final class FlushScheduler implements AutoCloseable {

    private final FlushThresholds thresholds;
    private static final int DISK_FULL_RETRY_MILLIS = 500;

    private final FlushResources resources;
    private final boolean ownsResources;
    private final FlushObserver observer;
    private final TaskGroup tasks;
    private volatile BooleanSupplier diskFull = () -> false;
    private volatile BooleanSupplier hasPendingDrop = () -> false;

    /** Uses shared resources, which stay open when this is closed. */
    public FlushScheduler(
            FlushThresholds thresholds, FlushResources resources, FlushObserver observer) {
        this(thresholds, resources, false, observer);
    }

    /** Uses private threads and a private memtable budget. */
    public FlushScheduler(
            FlushThresholds thresholds,
            long memtableBytesMax,
            int threadCount,
            FlushObserver observer) {
        this(
                thresholds,
                new FlushResources(thresholds, memtableBytesMax, threadCount, observer),
                true,
                observer);
    }

    private FlushScheduler(
            FlushThresholds thresholds,
            FlushResources resources,
            boolean ownsResources,
            FlushObserver observer) {
        this.thresholds = thresholds;
        this.resources = resources;
        this.ownsResources = ownsResources;
        this.observer = observer;
        tasks = resources.threads.newGroup();
    }

    public FlushThresholds thresholds() {
        return thresholds;
    }

    public MemtableBudget budget() {
        return resources.budget;
    }

    public ChunkPool chunks() {
        return resources.chunks;
    }

    public FlushObserver observer() {
        return observer;
    }

    /**
     * Postpones flushes while the disk is full. A flush on a full disk would fail its collection,
     * and unflushed rows are safe in the log.
     */
    public void pauseWhile(BooleanSupplier diskFull, BooleanSupplier hasPendingDrop) {
        this.diskFull = diskFull;
        this.hasPendingDrop = hasPendingDrop;
    }

    /**
     * Returns whether entries must be applied without waiting for a flush, because the flush waits
     * for the space that a later drop frees. A full disk rejects new rows, so the write queue
     * bounds the excess.
     */
    public boolean isBackpressureSuspended() {
        return diskFull.getAsBoolean() && hasPendingDrop.getAsBoolean();
    }

    /** Blocks until the bytes fit in the memtable budget. Call without any collection lock. */
    public void awaitCapacity(long bytes) {
        budget().awaitCapacity(bytes, this::isBackpressureSuspended);
    }

    /**
     * Waits for a signal, or until {@link #isBackpressureSuspended} is due for another check. Keeps
     * the interrupt status.
     */
    @SuppressWarnings("WaitNotInLoop") // The callers loop.
    public static void awaitBriefly(Condition condition) {
        boolean interrupted = Thread.interrupted();
        try {
            condition.await(DISK_FULL_RETRY_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException interruption) {
            interrupted = true;
        }
        if (interrupted) Thread.currentThread().interrupt();
    }

    /**
     * Queues a flush. Does nothing once the engine is closing, because its last checkpoint flushes
     * everything.
     */
    public void submit(Runnable flush) {
        tasks.execute(() -> {
            if (diskFull.getAsBoolean()) {
                tasks.schedule(() -> submit(flush), Duration.ofMillis(DISK_FULL_RETRY_MILLIS));
            } else {
                flush.run();
            }
        });
    }

    public void submitAfterDelay(Runnable flush) {
        tasks.schedule(() -> submit(flush), thresholds.delay());
    }

    /**
     * Stops starting new flushes. Running flushes finish on their own or when their collection
     * closes.
     */
    @Override
    public void close() {
        tasks.close();
        if (ownsResources) resources.close();
    }
}
