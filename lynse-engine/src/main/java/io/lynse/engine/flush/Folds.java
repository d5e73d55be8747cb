package io.lynse.engine.flush;

import io.lynse.engine.memtable.ChunkPool;
import io.lynse.storage.resource.TaskGroup;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Schedules the memtable flushes of one engine on the shared {@link FlushResources}. Each collection has at most one
 * queued flush and one timer.
 */
public final class Folds implements AutoCloseable {

    private final FoldLimits limits;
    private static final int NO_ROOM_MILLIS = 500;

    private final FlushResources resources;
    private final boolean ownsResources;
    private final FoldObserver observer;
    private final TaskGroup tasks;
    private volatile BooleanSupplier noRoom = () -> false;

    /** Uses shared resources, which stay open when this is closed. */
    public Folds(FoldLimits limits, FlushResources resources, FoldObserver observer) {
        this(limits, resources, false, observer);
    }

    /** Uses private threads and a private memtable budget. */
    public Folds(FoldLimits limits, long memtableBytesMax, int threadCount, FoldObserver observer) {
        this(limits, new FlushResources(limits, memtableBytesMax, threadCount, observer), true, observer);
    }

    private Folds(FoldLimits limits, FlushResources resources, boolean ownsResources, FoldObserver observer) {
        this.limits = limits;
        this.resources = resources;
        this.ownsResources = ownsResources;
        this.observer = observer;
        tasks = resources.threads.newGroup();
    }

    public FoldLimits limits() {
        return limits;
    }

    public RecentBudget budget() {
        return resources.budget;
    }

    public ChunkPool chunks() {
        return resources.chunks;
    }

    public FoldObserver observer() {
        return observer;
    }

    /** Postpones flushes while the condition is true. A flush on a full disk would fail its collection, and unflushed rows are safe in the log. */
    public void holdBackWhile(BooleanSupplier noRoom) {
        this.noRoom = noRoom;
    }

    /** Queues a flush. Does nothing once the engine is closing, because its last checkpoint flushes everything. */
    public void soon(Runnable fold) {
        tasks.execute(() -> {
            if (noRoom.getAsBoolean()) tasks.schedule(() -> soon(fold), Duration.ofMillis(NO_ROOM_MILLIS));
            else fold.run();
        });
    }

    public void later(Runnable fold) {
        tasks.schedule(() -> soon(fold), limits.delay());
    }

    /** Stops starting new flushes. Running flushes finish on their own or when their collection closes. */
    @Override
    public void close() {
        tasks.close();
        if (ownsResources) resources.close();
    }
}
