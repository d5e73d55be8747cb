package io.lynse.storage.log;

import io.lynse.files.Shortage;
import io.lynse.storage.disk.FsyncMonitor;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * Writes frames to the segment files, creates the files on demand, and fsyncs them. Used only by
 * the log thread unless noted otherwise.
 */
final class GroupCommitWriter {

    private static final Duration DISK_FULL_RETRY_INTERVAL = Duration.ofMillis(500);
    private static final Logger LOG = LoggerFactory.getLogger(GroupCommitWriter.class);

    private interface WriteAction {
        void run() throws IOException;
    }

    private final SegmentFiles files;
    private final FileTasks tasks;
    private final ReentrantLock lock;
    private final Condition work;
    private final Set<Segment> dirty = new LinkedHashSet<>();
    // Both count from the creation of the newest segment file.
    private long writtenBytes;
    private long syncs;
    private long unsyncedBytes;
    private volatile boolean stalled;
    private volatile BooleanSupplier diskFull = () -> false;
    private boolean retryOnDiskFull = true; // Guarded by the lock.

    /**
     * @param work signalled when a trim is queued or the writer should stop waiting for disk space
     */
    GroupCommitWriter(SegmentFiles files, FileTasks tasks, ReentrantLock lock, Condition work) {
        this.files = files;
        this.tasks = tasks;
        this.lock = lock;
        this.work = work;
    }

    void write(List<PendingFrames.Run> runs) throws IOException {
        for (PendingFrames.Run run : runs) {
            Segment segment = run.segment;
            retryWhileDiskFull(() -> {
                if (segment.file == null) create(segment);
                Objects.requireNonNull(segment.file).write(run.content(), run.offset);
            });
            dirty.add(segment);
            writtenBytes += run.end() - run.offset;
            unsyncedBytes += run.end() - run.offset;
            if (!skipsPreallocation()) files.prepareNext(run.end(), segment.header.capacity());
        }
    }

    private void create(Segment segment) throws IOException {
        files.create(segment, skipsPreallocation());
        writtenBytes = 0;
        syncs = 0;
    }

    private boolean skipsPreallocation() {
        return stalled || diskFull.getAsBoolean() || files.isBulkLoad(writtenBytes / (syncs + 1));
    }

    /** Any thread may call this. */
    void skipPreallocationWhile(BooleanSupplier full) {
        diskFull = full;
    }

    /**
     * Fsyncs all written segments. It must not be retried after a failure, because the kernel may
     * have dropped the data and cleared the error.
     */
    void sync() throws IOException {
        if (dirty.isEmpty()) return;
        FsyncMonitor.ofThisProcess().time(unsyncedBytes, this::syncDirtySegments);
        syncs++;
        unsyncedBytes = 0;
        dirty.clear();
    }

    private void syncDirtySegments() throws IOException {
        for (Segment segment : dirty) {
            // The file is null if the segment was truncated or trimmed in the meantime.
            if (segment.file != null) segment.file.sync();
        }
    }

    void close(List<Segment> open) {
        files.close();
        for (Segment segment : open) {
            try {
                if (segment.file != null) segment.file.close();
            } catch (IOException closeFailure) {
                LOG.atWarn()
                        .setCause(closeFailure)
                        .addKeyValue("file", segment.header.fileName())
                        .log("failed to close log segment");
            }
        }
    }

    /** Returns whether writes are stalled because the disk is full. Thread-safe. */
    boolean isStalled() {
        return stalled;
    }

    /**
     * Makes a full disk fail the log like any other I/O error from now on. Any thread may call this
     * while holding the lock.
     */
    void stopWaitingForDiskSpace() {
        assert lock.isHeldByCurrentThread();

        retryOnDiskFull = false;
        work.signal();
    }

    /**
     * Runs a write and retries it while the disk is full. This is safe because the frames are still
     * in memory and a failed write has acknowledged nothing. A failed fsync of a segment, in
     * contrast, is fatal. A failed fsync of a new file can be retried, because the file is created
     * again.
     */
    private void retryWhileDiskFull(WriteAction action) throws IOException {
        while (true) {
            try {
                action.run();
                if (stalled) LOG.atInfo().log("disk space is available again; log writes resumed");
                stalled = false;
                return;
            } catch (IOException failed) {
                if (!Shortage.DISK_SPACE.isCauseOf(failed)) throw failed;
                if (!stalled) {
                    LOG.atError()
                            .setCause(failed)
                            .log("disk is full; log writes are stalled until space is freed");
                }
                stalled = true;
                if (!awaitRetry()) throw failed;
            }
        }
    }

    /**
     * Waits for the retry interval or for a trim, and runs any queued trims because they may free
     * space. Returns false if the write must not be retried.
     */
    private boolean awaitRetry() throws IOException {
        lock.lock();
        try {
            long remainingNanos = DISK_FULL_RETRY_INTERVAL.toNanos();
            while (retryOnDiskFull && remainingNanos > 0 && !tasks.hasTrims()) {
                remainingNanos = work.awaitNanos(remainingNanos);
            }
            if (!retryOnDiskFull) return false;
        } catch (InterruptedException interrupted) {
            return true; // This thread is never interrupted deliberately.
        } finally {
            lock.unlock();
        }
        tasks.runTrims();
        return true;
    }
}
