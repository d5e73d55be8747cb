package io.lynse.storage.log;

import io.lynse.model.Lsn;
import io.lynse.storage.log.SyncQueue.Waiter;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The single thread that writes and fsyncs the log. It uses group commit: it takes all pending frames, writes them, fsyncs once, and notifies all waiters. Unless noted otherwise, the log's lock guards all fields, and other threads must hold it when they call methods. */
final class LogThread {

    private static final Logger LOG = LoggerFactory.getLogger(LogThread.class);
    private static final long IDLE = Long.MIN_VALUE;

    private final LogSettings settings;
    private final LogImage image;
    private final ReentrantLock lock;
    private final Condition turn;
    private final Condition space;
    private final Condition work;
    private final SyncQueue syncs = new SyncQueue();
    private final FileTasks tasks;
    private final GroupWriter writer;
    private final Thread thread = Thread.ofPlatform().daemon().name("lynse-log").unstarted(this::run);
    private final List<DurabilityListener> listeners = new CopyOnWriteArrayList<>();

    private boolean spaceWanted;
    private boolean forceWanted;
    private boolean turnTaken;
    private boolean closing;
    private long marked; // The highest durable LSN that is itself durably recorded.
    private volatile long atDiskSince = IDLE; // From System.nanoTime. Readable without the lock.
    private @Nullable LogFailedException failure;

    LogThread(LogSettings settings, SegmentFiles files, LogImage image, ReentrantLock lock, Condition turn, Condition space) {
        this.settings = settings;
        this.image = image;
        this.lock = lock;
        this.turn = turn;
        this.space = space;
        work = lock.newCondition();
        tasks = new FileTasks(lock);
        writer = new GroupWriter(files, tasks, lock, work);
        marked = image.noted();
    }

    void start() {
        thread.start();
    }

    /**
     * @throws LogFailedException if the log has failed
     * @throws IllegalStateException if {@link #close} has been called
     */
    void checkRunning() {
        if (failure != null) throw failure.again();
        if (closing) throw new IllegalStateException("the log is closed");
    }

    boolean isRunning() {
        return failure == null && !closing;
    }

    void appended() {
        if (muchIsPending()) work.signal();
    }

    void wantSpace() {
        spaceWanted = true;
        work.signal();
    }

    /** Records whether the append lock is held. No marker can be written in the middle of an entry. */
    void turnTaken(boolean taken) {
        turnTaken = taken;
    }

    void listen(DurabilityListener listener) {
        listeners.add(listener);
    }

    void requestForce() {
        forceWanted = true;
        work.signal();
    }

    /** Returns a future that completes when the entry is durable. A log failure is reported through the future, not thrown, because the entry is already appended and may be on disk. */
    CompletableFuture<Lsn> sync(long lsn) {
        if (failure != null) return CompletableFuture.failedFuture(failure.again());
        checkRunning();
        work.signal();
        return syncs.add(lsn);
    }

    /**
     * Handles the removal of the entries from {@code lsn} on, along with the frames that recorded the durable LSN.
     *
     * @param markedMax the highest durable LSN that can still be recorded on disk
     * @return the waiters for the removed entries
     */
    List<Waiter> forget(long lsn, long markedMax) {
        marked = Math.min(marked, markedMax);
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
     * Runs a trim on the log thread, even while writes are stalled on a full disk, and waits for it.
     *
     * @throws LogFailedException if the trim fails, which also fails the log
     */
    void trim(FileTasks.Work trim) {
        waitFor(tasks.addTrim(trim));
    }

    private void waitFor(FileTasks.Task task) {
        work.signal();
        while (!task.isDone()) {
            if (failure != null) throw failure.again();
            tasks.await();
        }
    }

    /** Makes a full disk fail the log like any other I/O error from now on. */
    void waitForRoomNoLonger() {
        writer.waitForRoomNoLonger();
    }

    /** Returns how long the current disk operation has been running, including any wait for free space, or zero if there is none. Needs no lock. */
    Duration diskSilence() {
        long since = atDiskSince;
        return since == IDLE ? Duration.ZERO : Duration.ofNanos(System.nanoTime() - since);
    }

    /** Returns whether writes are stalled because the disk is full. */
    boolean isStalled() {
        return writer.isStalled();
    }

    /** Makes all entries durable, stops the thread and waits for it. Call without the lock. */
    void close() {
        lock.lock();
        try {
            closing = true;
            writer.waitForRoomNoLonger();
            work.signal();
            space.signalAll();
            turn.signalAll();
        } finally {
            lock.unlock();
        }
        boolean interrupted = false;
        while (thread.isAlive() && !thread.equals(Thread.currentThread())) {
            try {
                thread.join();
            } catch (InterruptedException again) {
                interrupted = true;
            }
        }
        if (interrupted) Thread.currentThread().interrupt();
    }

    private void run() {
        try {
            while (awaitWork()) {
                group(false);
            }
            group(true);
            if (!turnTakenNow()) flushWithMark();
        } catch (Throwable cause) { // Catch everything, or waiters would never be notified.
            fail(cause);
        } finally {
            end();
        }
    }

    /** Waits for work. Returns false when the log is closing and only the final flush remains. */
    private boolean awaitWork() {
        lock.lock();
        try {
            long idleNanos = settings.markAfter().toNanos();
            while (true) {
                if (!tasks.isEmpty() || !syncs.isEmpty() || forceWanted || spaceWanted || muchIsPending()) return true;
                if (closing) return false;
                if (image.durable() <= marked) {
                    work.awaitUninterruptibly();
                } else if (idleNanos > 0) {
                    idleNanos = work.awaitNanos(idleNanos);
                } else if (turnTaken) {
                    idleNanos = settings.markAfter().toNanos() + 1; // A marker cannot be written inside an entry, so check again later.
                } else {
                    image.putMark();
                    forceWanted = true;
                    return true;
                }
            }
        } catch (InterruptedException stray) {
            return true; // This thread is never interrupted deliberately, and an empty group is harmless.
        } finally {
            lock.unlock();
        }
    }

    private interface Step {
        void run() throws IOException;
    }

    /** Runs and times one disk operation. Each is timed separately, so that a slow but working disk does not appear stuck. */
    private void atDisk(Step step) throws IOException {
        atDiskSince = System.nanoTime();
        try {
            step.run();
        } finally {
            atDiskSince = IDLE;
        }
    }

    /** Runs one group commit: runs the trims, writes the pending frames, fsyncs if requested, and then runs one queued file task. */
    private void group(boolean always) throws IOException {
        atDisk(tasks::carryOutTrims);
        List<PendingFrames.Run> runs;
        FileTasks.Task task;
        long target;
        long noted;
        boolean force;
        lock.lock();
        try {
            force = always || forceWanted || !syncs.isEmpty();
            forceWanted = false;
            spaceWanted = false;
            runs = image.pending.take();
            task = tasks.poll(); // Poll together with the frames, so that all frames the task depends on are written first.
            target = image.lastLsn();
            noted = image.noted();
        } finally {
            lock.unlock();
        }
        atDisk(() -> writer.write(runs));
        lock.lock();
        try {
            image.pending.written();
            space.signalAll();
        } finally {
            lock.unlock();
        }
        if (force) force(target, noted);
        if (task != null) atDisk(() -> tasks.carryOut(task));
    }

    private void force(long target, long noted) throws IOException {
        atDisk(writer::force);
        List<Waiter> reached;
        long durable;
        lock.lock();
        try {
            image.durableUpTo(target);
            durable = image.durable();
            marked = Math.max(marked, noted);
            reached = syncs.takeUpTo(durable);
        } finally {
            lock.unlock();
        }
        var lsn = new Lsn(durable);
        for (Waiter waiter : reached) waiter.future().complete(lsn);
        for (DurabilityListener listener : listeners) listener.durable(lsn);
    }

    /** Makes all entries durable and records that in a marker. Call on the log thread while no entry is in progress. */
    void flushWithMark() throws IOException {
        group(true);
        lock.lock();
        try {
            if (image.durable() <= marked) return;
            image.putMark();
        } finally {
            lock.unlock();
        }
        group(true);
    }

    private boolean muchIsPending() {
        return image.pending.bytes() > settings.pendingBytesMax() / 2;
    }

    private boolean turnTakenNow() {
        lock.lock();
        try {
            return turnTaken;
        } finally {
            lock.unlock();
        }
    }

    private void fail(Throwable cause) {
        LOG.atError().setCause(cause).log("write-ahead log failed and rejects further entries");
        List<Waiter> waiting;
        var told = new LogFailedException(cause);
        lock.lock();
        try {
            failure = told;
            waiting = syncs.takeUpTo(Long.MAX_VALUE);
            space.signalAll();
            turn.signalAll();
            tasks.signalAll();
        } finally {
            lock.unlock();
        }
        for (Waiter waiter : waiting) waiter.future().completeExceptionally(told);
        for (DurabilityListener listener : listeners) listener.failed(told);
    }

    private void end() {
        List<Segment> open;
        lock.lock();
        try {
            open = image.segments();
        } finally {
            lock.unlock();
        }
        writer.close(open);
    }
}
