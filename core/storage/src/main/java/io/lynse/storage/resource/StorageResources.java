package io.lynse.storage.resource;

import io.lynse.storage.disk.DiskBudget;
import io.lynse.storage.disk.DiskReserve;
import io.lynse.storage.disk.DiskSpace;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.time.Duration;

/**
 * The background threads, the scrub rate and the disk budget that all stores of a process share. A
 * store owns only its log thread and its apply thread. Close the stores first.
 */
public final class StorageResources implements AutoCloseable {

    /** The rate of a scrub on request, if periodic scrubbing is off. */
    private static final long ON_DEMAND_SCRUB_BYTES_PER_SECOND = 20 << 20;

    // A checkpoint can wait for an apply thread that is blocked on a full disk. With a fixed number
    // of threads, that would keep the other stores from trimming their logs.
    private final TaskPool checkpoints = TaskPool.elastic("lynse-checkpoint");
    private final TaskPool diskChecks = TaskPool.fixed("lynse-disk", 1);
    private final TaskPool scrubs = TaskPool.lowPriority("lynse-scrub");
    private final TaskPool checksums = TaskPool.lowPriority("lynse-checksum");
    private final DiskBudget diskBudget = new DiskBudget();
    private final RateLimiter scrubRate;
    private final Duration scrubInterval;
    private final boolean scrubsPeriodically;
    private volatile @Nullable DiskReserve diskReserve;

    /**
     * @param scrubBytesPerSecond the limit for all stores together; 0 scrubs only on request
     * @param scrubInterval the time between the starts of two passes over one store
     */
    public StorageResources(long scrubBytesPerSecond, Duration scrubInterval) {
        this.scrubInterval = scrubInterval;
        scrubsPeriodically = scrubBytesPerSecond > 0;
        scrubRate =
                new RateLimiter(
                        scrubsPeriodically ? scrubBytesPerSecond : ON_DEMAND_SCRUB_BYTES_PER_SECOND,
                        System::nanoTime);
    }

    public TaskGroup newCheckpointTasks() {
        return checkpoints.newGroup();
    }

    /** All stores share one thread for these tasks, so a task must not wait for its store. */
    public TaskGroup newDiskCheckTasks() {
        return diskChecks.newGroup();
    }

    /** All stores share one scrub thread, which runs one whole pass at a time. */
    public TaskGroup newScrubTasks() {
        return scrubs.newGroup();
    }

    public TaskGroup newChecksumTasks() {
        return checksums.newGroup();
    }

    /** Keeps a {@link DiskReserve} in the node's locked data directory. Call at most once. */
    public void startDiskReserve(Path directory) {
        var reserve = new DiskReserve(directory, DiskSpace.of(directory));
        diskReserve = reserve;
        diskBudget.setDropReserve(reserve);
        TaskGroup tasks = newDiskCheckTasks();
        tasks.execute(reserve::check);
        tasks.repeat(reserve::check, Duration.ofSeconds(1));
    }

    public DiskBudget diskBudget() {
        return diskBudget;
    }

    public Duration scrubInterval() {
        return scrubInterval;
    }

    public RateLimiter scrubRate() {
        return scrubRate;
    }

    public boolean scrubsPeriodically() {
        return scrubsPeriodically;
    }

    @Override
    public void close() {
        checkpoints.close();
        DiskReserve reserve = diskReserve;
        if (reserve != null) reserve.close();
        diskChecks.close();
        scrubs.close();
        checksums.close();
    }
}
