package io.lynse.storage.log;

import io.lynse.model.cluster.Lsn;
import io.lynse.storage.log.SyncQueue.Waiter;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * The single thread that writes and fsyncs the log. It uses group commit: it takes all pending
 * frames, writes them, fsyncs once, and notifies all waiters. Unless noted otherwise, the log's
 * lock guards all fields, and other threads must hold it when they call methods.
 */
final class LogThread {

    private static final Logger LOG = LoggerFactory.getLogger(LogThread.class);
    private static final long IDLE = Long.MIN_VALUE;

    private final LogSettings settings;

    /** Longer than the second between the batches of a log shipper. */
    private static final Duration MARKER_SYNC_DELAY = Duration.ofSeconds(2);

    private final LogState state;
    private final ReentrantLock lock;
    private final Condition appendLockReleased;
    private final Condition space;
    private final Condition work;
    private final SyncQueue syncs = new SyncQueue();
    private final FileTasks tasks;
    private final GroupCommitWriter writer;
    private final Thread thread =
            Thread.ofPlatform().daemon().name("lynse-log").unstarted(this::run);
    private final List<DurabilityListener> listeners = new CopyOnWriteArrayList<>();

    private boolean bufferSpaceRequested;
    private boolean hasUnsyncedMarker; // Only the log thread uses it.
    private boolean syncRequested;
    private boolean appendLockHeld;
    private boolean closing;
    private long durableOnDisk; // The highest durable LSN that is itself durably recorded.
    private volatile long ioStartNanos = IDLE; // From System.nanoTime. Readable without the lock.
    private @Nullable LogFailedException failure;

    LogThread(
            LogSettings settings,
            SegmentFiles files,
            LogState state,
            ReentrantLock lock,
            Condition appendLockReleased,
            Condition space) {
        this.settings = settings;
        this.state = state;
        this.lock = lock;
        this.appendLockReleased = appendLockReleased;
        this.space = space;
        work = lock.newCondition();
        tasks = new FileTasks(lock);
        writer = new GroupCommitWriter(files, tasks, lock, work);
        durableOnDisk = state.recordedDurable();
    }

    void start() {
        thread.start();
    }

    /**
     * @throws LogFailedException if the log has failed
     * @throws IllegalStateException if {@link #close} has been called
     */
    void checkRunning() {
        if (failure != null) throw failure.copyForCaller();
        if (closing) throw new IllegalStateException("the log is closed");
    }

    boolean isRunning() {
        return failure == null && !closing;
    }

    void onAppend() {
        assert lock.isHeldByCurrentThread();

        if (isBufferHalfFull()) work.signal();
    }

    void requestBufferSpace() {
        bufferSpaceRequested = true;
        work.signal();
    }

    /**
     * Records whether the append lock is held. No marker can be written in the middle of an entry.
     */
    void appendLockHeld(boolean taken) {
        appendLockHeld = taken;
    }

    void addListener(DurabilityListener listener) {
        listeners.add(listener);
    }

    void requestSync() {
        syncRequested = true;
        work.signal();
    }

    /**
     * Returns a future that completes when the entry is durable. A log failure is reported through
     * the future, not thrown, because the entry is already appended and may be on disk.
     */
    CompletableFuture<Lsn> sync(long lsn) {
        assert lock.isHeldByCurrentThread();

        if (failure != null) return CompletableFuture.failedFuture(failure.copyForCaller());
        checkRunning();
        work.signal();
        return syncs.add(lsn);
    }

    /**
     * Handles the removal of the entries from {@code lsn} on, along with the frames that recorded
     * the durable LSN.
     *
     * @param durableOnDiskMax the highest durable LSN that can still be recorded on disk
     * @return the waiters for the removed entries
     */
    List<Waiter> onTruncate(long lsn, long durableOnDiskMax) {
        assert lock.isHeldByCurrentThread();

        durableOnDisk = Math.min(durableOnDisk, durableOnDiskMax);
        return syncs.takeFrom(lsn);
    }

    /**
     * Runs a task on the log thread after all frames appended so far are written, and waits for it.
     *
     * @throws LogFailedException if the task fails, which also fails the log
     */
    void run(FileTasks.Work fileWork) {
        waitFor(tasks.add(fileWork));
    }

    /**
     * Runs a trim on the log thread, even while writes are stalled on a full disk, and waits for
     * it.
     *
     * @throws LogFailedException if the trim fails, which also fails the log
     */
    void trim(FileTasks.Work trim) {
        waitFor(tasks.addTrim(trim));
    }

    private void waitFor(FileTasks.Task task) {
        work.signal();
        while (!task.isDone()) {
            if (failure != null) throw failure.copyForCaller();
            tasks.await();
        }
    }

    /** Makes a full disk fail the log like any other I/O error from now on. */
    void stopWaitingForDiskSpace() {
        writer.stopWaitingForDiskSpace();
    }

    /**
     * Returns how long the current disk operation has been running, including any wait for free
     * space, or zero if there is none. Needs no lock.
     */
    Duration currentIoDuration() {
        long since = ioStartNanos;
        return since == IDLE ? Duration.ZERO : Duration.ofNanos(System.nanoTime() - since);
    }

    /** Returns whether writes are stalled because the disk is full. */
    boolean isStalled() {
        return writer.isStalled();
    }

    void skipPreallocationWhile(BooleanSupplier diskFull) {
        writer.skipPreallocationWhile(diskFull);
    }

    /** Makes all entries durable, stops the thread and waits for it. Call without the lock. */
    void close() {
        lock.lock();
        try {
            closing = true;
            writer.stopWaitingForDiskSpace();
            work.signal();
            space.signalAll();
            appendLockReleased.signalAll();
        } finally {
            lock.unlock();
        }
        boolean interrupted = false;
        while (thread.isAlive() && !thread.equals(Thread.currentThread())) {
            try {
                thread.join();
            } catch (InterruptedException interruption) {
                interrupted = true;
            }
        }
        if (interrupted) Thread.currentThread().interrupt();
    }

    private void run() {
        try {
            while (awaitWork()) {
                commitGroup(false);
            }
            commitGroup(true);
            if (!isAppendLockHeld()) flushWithMarker();
        } catch (Throwable cause) { // Catch everything, or waiters would never be notified.
            fail(cause);
        } finally {
            closeFiles();
        }
    }

    /** Waits for work. Returns false when the log is closing and only the final flush remains. */
    private boolean awaitWork() {
        lock.lock();
        try {
            long idleNanos =
                    (hasUnsyncedMarker ? MARKER_SYNC_DELAY : settings.markerDelay()).toNanos();
            while (true) {
                if (!tasks.isEmpty()
                        || !syncs.isEmpty()
                        || syncRequested
                        || bufferSpaceRequested
                        || isBufferHalfFull()) {
                    return true;
                }
                if (closing) return false;
                if (state.durable() <= durableOnDisk) {
                    work.awaitUninterruptibly();
                } else if (idleNanos > 0) {
                    idleNanos = work.awaitNanos(idleNanos);
                } else if (appendLockHeld) {
                    // A marker cannot be written inside an entry, so check again later.
                    idleNanos = settings.markerDelay().toNanos() + 1;
                } else {
                    // The first marker survives a crash of the process. The next entry's fsync
                    // usually covers it.
                    state.putMarker();
                    syncRequested = hasUnsyncedMarker;
                    hasUnsyncedMarker = true;
                    return true;
                }
            }
        } catch (InterruptedException interruption) {
            // This thread is never interrupted deliberately, and an empty group is harmless.
            return true;
        } finally {
            lock.unlock();
        }
    }

    private interface Step {
        void run() throws IOException;
    }

    /**
     * Runs and times one disk operation. Each is timed separately, so that a slow but working disk
     * does not appear stuck.
     */
    private void timeIo(Step step) throws IOException {
        ioStartNanos = System.nanoTime();
        try {
            step.run();
        } finally {
            ioStartNanos = IDLE;
        }
    }

    /**
     * Runs one group commit: runs the trims, writes the pending frames, fsyncs if requested, and
     * then runs one queued file task.
     */
    private void commitGroup(boolean alwaysSync) throws IOException {
        timeIo(tasks::runTrims);
        List<PendingFrames.Run> runs;
        FileTasks.Task task;
        long target;
        long recordedDurable;
        boolean needsSync;
        lock.lock();
        try {
            needsSync = alwaysSync || syncRequested || !syncs.isEmpty();
            syncRequested = false;
            bufferSpaceRequested = false;
            runs = state.pending.take();
            // Poll together with the frames, so that all frames the task depends on are written
            // first.
            task = tasks.poll();
            target = state.lastLsn();
            recordedDurable = state.recordedDurable();
        } finally {
            lock.unlock();
        }
        timeIo(() -> writer.write(runs));
        lock.lock();
        try {
            state.pending.markWritten();
            space.signalAll();
        } finally {
            lock.unlock();
        }
        if (needsSync) syncAndNotify(target, recordedDurable);
        if (task != null) timeIo(() -> tasks.execute(task));
    }

    private void syncAndNotify(long target, long recordedDurable) throws IOException {
        timeIo(writer::sync);
        hasUnsyncedMarker = false;
        List<Waiter> satisfied;
        long durable;
        lock.lock();
        try {
            state.advanceDurable(target);
            durable = state.durable();
            durableOnDisk = Math.max(durableOnDisk, recordedDurable);
            satisfied = syncs.takeUpTo(durable);
        } finally {
            lock.unlock();
        }
        var lsn = new Lsn(durable);
        for (Waiter waiter : satisfied) waiter.future().complete(lsn);
        for (DurabilityListener listener : listeners) listener.durable(lsn);
    }

    /**
     * Makes all entries durable and records that in a marker. Call on the log thread while no entry
     * is in progress.
     */
    void flushWithMarker() throws IOException {
        commitGroup(true);
        lock.lock();
        try {
            if (state.durable() <= durableOnDisk) return;
            state.putMarker();
        } finally {
            lock.unlock();
        }
        commitGroup(true);
    }

    private boolean isBufferHalfFull() {
        return state.pending.bytes() > settings.pendingBytesMax() / 2;
    }

    private boolean isAppendLockHeld() {
        lock.lock();
        try {
            return appendLockHeld;
        } finally {
            lock.unlock();
        }
    }

    private void fail(Throwable cause) {
        LOG.atError().setCause(cause).log("write-ahead log failed and rejects further entries");
        List<Waiter> waiting;
        var logFailure = new LogFailedException(cause);
        lock.lock();
        try {
            failure = logFailure;
            waiting = syncs.takeUpTo(Long.MAX_VALUE);
            space.signalAll();
            appendLockReleased.signalAll();
            tasks.signalAll();
        } finally {
            lock.unlock();
        }
        for (Waiter waiter : waiting) waiter.future().completeExceptionally(logFailure);
        for (DurabilityListener listener : listeners) listener.failed(logFailure);
    }

    private void closeFiles() {
        List<Segment> open;
        lock.lock();
        try {
            open = state.segments();
        } finally {
            lock.unlock();
        }
        writer.close(open);
    }
}
