package io.lynse.storage.resource;

import io.lynse.storage.disk.DiskBudget;

/**
 * The background threads, the scrub rate and the disk budget that all stores of a process share. A
 * store owns only its log thread and its apply thread. Close the stores first.
 */
public final class StorageResources implements AutoCloseable {

    /** The rate of a scrub on request, if continuous scrubbing is off. */
    private static final long ON_DEMAND_SCRUB_BYTES_PER_SECOND = 20 << 20;

    // A checkpoint or a disk check can wait for an apply thread that is blocked on a full disk.
    // With a fixed number of threads, that would keep the other stores from trimming their logs
    // and from detecting free space.
    private final TaskPool checkpoints = TaskPool.elastic("lynse-checkpoint");
    private final TaskPool diskChecks = TaskPool.elastic("lynse-disk");
    private final TaskPool scrubs = TaskPool.lowPriority("lynse-scrub");
    private final TaskPool checksums = TaskPool.lowPriority("lynse-checksum");
    private final DiskBudget diskBudget = new DiskBudget();
    private final RateLimiter scrubRate;
    private final boolean scrubsContinuously;

    /**
     * @param scrubBytesPerSecond the limit for all stores together; 0 scrubs only on request
     */
    public StorageResources(long scrubBytesPerSecond) {
        scrubsContinuously = scrubBytesPerSecond > 0;
        scrubRate =
                new RateLimiter(
                        scrubsContinuously ? scrubBytesPerSecond : ON_DEMAND_SCRUB_BYTES_PER_SECOND,
                        System::nanoTime);
    }

    public TaskGroup newCheckpointTasks() {
        return checkpoints.newGroup();
    }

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

    public DiskBudget diskBudget() {
        return diskBudget;
    }

    public RateLimiter scrubRate() {
        return scrubRate;
    }

    public boolean scrubsContinuously() {
        return scrubsContinuously;
    }

    @Override
    public void close() {
        checkpoints.close();
        diskChecks.close();
        scrubs.close();
        checksums.close();
    }
}
