package io.lynse.storage.checkpoint;

import com.google.errorprone.annotations.concurrent.GuardedBy;

import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.storage.apply.AppliedState;
import io.lynse.storage.apply.Applier;
import io.lynse.storage.apply.ApplyThread;
import io.lynse.storage.dataset.DatasetFiles;
import io.lynse.storage.dataset.StoredCollection;
import io.lynse.storage.dedup.DeduplicationTable;
import io.lynse.storage.entry.Operation;
import io.lynse.storage.log.LogFailedException;
import io.lynse.storage.log.RetentionLimits;
import io.lynse.storage.log.WriteAheadLog;
import io.lynse.storage.resource.TaskGroup;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Writes the applied state to files, so that the log before it can be trimmed. A crash can happen
 * between any two steps, so their order matters:
 *
 * <ol>
 *   <li>Every changed collection flushes and prepares a Lucene commit, which fsyncs its files.
 *   <li>The catalog is captured at an LSN no lower than that of any prepared commit, and is
 *       written.
 *   <li>The directories of dropped collections are deleted, because no file refers to them any
 *       more.
 *   <li>The prepared commits are finished. No collection is therefore ever ahead of the catalog.
 *   <li>The log is trimmed up to what the catalog and all collections contain, subject to {@link
 *       io.lynse.storage.log.Retention}.
 * </ol>
 *
 * <p>A checkpoint runs after enough bytes have been applied, after a time interval if it is worth
 * its cost ({@link CheckpointBacklog}), after a burst ({@link BurstPolicy}), and on request. Soon
 * after a drop, only the catalog is written, to free the space. Between steps 4 and 5, a checkpoint
 * is also pinned if an operator requested it ({@link PinnedCheckpoint}) or another node will copy
 * it ({@link Lease}).
 */
public final class Checkpoints implements ApplyThread.Listener, AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(Checkpoints.class);

    /** A log is quiet if a checkpoint interval adds fewer payload bytes. */
    private static final long QUIET_BYTES_MAX = 256 << 10;

    private enum Action {
        NOTHING,
        TRIM,
        CATALOG,
        ALL
    }

    private final CatalogFile file;
    private final PinnedCheckpoint pinned;
    private final DatasetFiles files;
    private final WriteAheadLog wal;
    private final LogEraser eraser;
    private final DeduplicationTable deduplicationTable;
    private final Supplier<Lsn> appliedLsn;
    private final Duration interval;
    private final long logBytesMax;
    private final BurstPolicy bursts;
    private final RetentionLimits retention;
    private final ReentrantLock checkpointLock = new ReentrantLock();

    private final ReentrantLock lock = new ReentrantLock();
    private Action pendingAction = Action.NOTHING;
    private CheckpointBacklog backlog = CheckpointBacklog.EMPTY;
    private long periodBytes; // applied since the last check for the end of a burst
    private long previousBacklogBytes; // of the last checkpoint, if its burst may have continued
    private long intervalBytes; // applied since the last interval or burst ended
    private boolean quiet; // The last interval was quiet, or a burst has ended.
    private boolean burstCheckScheduled;
    private boolean stopped;

    @GuardedBy("checkpointLock")
    private boolean unfinished; // The last checkpoint failed.

    private volatile BooleanSupplier diskFull = () -> false;
    private volatile BooleanSupplier diskLow = () -> false;
    private volatile boolean unpinRequested;
    private volatile boolean trimDisabled;
    private final Set<Lease> leases = ConcurrentHashMap.newKeySet();

    // The LSN that the last checkpoint covers.
    @GuardedBy("checkpointLock")
    private Lsn covered = Lsn.NONE;

    private final TaskGroup tasks;
    private boolean started;
    private boolean taskActive; // the background task is queued or running
    private long intervalStartNanos;
    private final Source source;

    /**
     * When checkpoints are taken, and how much log they leave.
     *
     * @param interval the time between two decisions about a periodic checkpoint
     * @param logBytesMax applied payload bytes that trigger a checkpoint
     */
    public record Limits(Duration interval, long logBytesMax, RetentionLimits retention) {}

    /**
     * A checkpoint that another node is copying. Directories of collections that were dropped after
     * it are kept.
     */
    public interface Lease {
        Lsn checkpointLsn();

        /** Ends the lease, because the store is closing or its collections are being reopened. */
        void revoke();
    }

    /** Captures the applied state between two entries. */
    public interface Source {
        Applier.Image capture();
    }

    /**
     * @param appliedLsn supplies the LSN up to which all entries are applied
     */
    public Checkpoints(
            CatalogFile file,
            PinnedCheckpoint pinned,
            DatasetFiles files,
            WriteAheadLog wal,
            DeduplicationTable deduplicationTable,
            Supplier<Lsn> appliedLsn,
            Source source,
            Limits limits,
            TaskGroup tasks) {
        this.file = file;
        this.pinned = pinned;
        this.files = files;
        this.wal = wal;
        this.eraser = new LogEraser(files, wal);
        this.deduplicationTable = deduplicationTable;
        this.appliedLsn = appliedLsn;
        this.interval = limits.interval();
        this.logBytesMax = limits.logBytesMax();
        this.bursts = BurstPolicy.of(limits);
        this.retention = limits.retention();
        this.source = source;
        this.tasks = tasks;
    }

    /**
     * Starts the background checkpoints.
     *
     * @param initialCovered the LSN that the checkpoint on disk covers
     */
    public void start(Lsn initialCovered) {
        checkpointLock.lock();
        try {
            covered = initialCovered;
        } finally {
            checkpointLock.unlock();
        }
        lock.lock();
        try {
            started = true;
            intervalStartNanos = System.nanoTime();
            if (pendingAction != Action.NOTHING) request(pendingAction);
            tasks.schedule(this::checkInterval, interval);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void applied(Operation entry, long payloadBytes, long applyNanos) {
        lock.lock();
        try {
            boolean dropped = entry.dropsCollections();
            backlog = backlog.plusEntry(payloadBytes, applyNanos);
            periodBytes += payloadBytes;
            intervalBytes += payloadBytes;
            if (!burstCheckScheduled) scheduleBurstCheck();
            if (backlog.bytes() >= logBytesMax) {
                request(Action.ALL);
            } else if (dropped) request(Action.CATALOG);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Skips background checkpoints while the condition is true. Pins still expire, and the log is
     * still trimmed.
     */
    public void pauseWhile(BooleanSupplier full) {
        diskFull = full;
    }

    /** Stops retaining the log for followers while the condition is true. */
    public void ignoreFollowersWhile(BooleanSupplier low) {
        diskLow = low;
    }

    /**
     * Permanently stops trimming the log, even when disk space is low. A node that is marked for
     * rebuild serves no checkpoints. Its log is then the only way for a lagging replica to catch up
     * and preserve the writes that this node acknowledged.
     */
    public void disableTrimming() {
        trimDisabled = true;
    }

    /** Requests a checkpoint without waiting for it, even if nothing was applied. */
    public void requestCheckpoint() {
        lock.lock();
        try {
            request(Action.ALL);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Frees disk space in the background: expires all pins, and takes a checkpoint if there is
     * enough space for one.
     */
    public void freeDiskSpace() {
        unpinRequested = true;
        requestCheckpoint();
    }

    /**
     * Takes a checkpoint and pins it. See {@link PinnedCheckpoint}.
     *
     * @return the LSN that the catalog and the files of every healthy collection cover
     */
    public Lsn pinCheckpoint() {
        return checkpoint(source, pinned::pin);
    }

    /**
     * Takes a checkpoint and calls {@code pin} after the commits, before the log is trimmed.
     *
     * @param pin returns false if a collection was dropped meanwhile; it is then called again after
     *     another checkpoint
     */
    public void takeAndPin(Predicate<Applier.Image> pin) {
        checkpoint(source, pin);
    }

    /** Returns whether the disk is too full for a checkpoint. */
    public boolean isDiskExhausted() {
        return diskFull.getAsBoolean();
    }

    public void addLease(Lease lease) {
        leases.add(lease);
    }

    public void removeLease(Lease lease) {
        leases.remove(lease);
    }

    /** Takes the final checkpoint, after releasing all pins. It is not pinned. */
    public Lsn finalCheckpoint(Source applied) {
        unpin();
        return checkpoint(applied, _ -> true);
    }

    /** Releases the pinned checkpoint and ends all checkpoint leases. */
    public void unpin() {
        checkpointLock.lock();
        try {
            pinned.release();
            leases.forEach(Lease::revoke);
        } finally {
            checkpointLock.unlock();
        }
    }

    /**
     * Runs a task that reopens collections, which deletes all their commits except the last. Pins
     * are released first. No checkpoint runs during the task, because it would record partially
     * replayed state as complete.
     */
    public void runUnpinned(Runnable reopening) {
        checkpointLock.lock();
        try {
            unpin();
            reopening.run();
        } finally {
            checkpointLock.unlock();
        }
    }

    /**
     * @param pin optionally pins the committed state. It returns false if one of the collections
     *     has been dropped in the meantime.
     */
    private Lsn checkpoint(Source applied, Predicate<Applier.Image> pin) {
        checkpointLock.lock();
        try {
            resetBacklog();
            unfinished = true;
            WrittenCatalog written = commit(applied);
            // A collection was dropped concurrently, so try again.
            while (!pin.test(written.image)) written = commit(applied);
            files.deleteDroppedDirectories(written.image.state().lsn(), leasedLsns());
            covered = coveredOnDisk(written.image.state(), written.flushedLsns);
            assert covered.compareTo(written.image.state().lsn()) <= 0
                    : "the log would be trimmed beyond the catalog";
            trim();
            deduplicationTable.discardSkippedUpTo(covered);
            unfinished = false;
            return covered;
        } finally {
            checkpointLock.unlock();
        }
    }

    /**
     * Returns the LSN up to which recovery of the catalog and all collections no longer needs the
     * log. A collection recovers from its commit's LSN or its LSN in the catalog, whichever is
     * higher.
     *
     * @param state the state in the catalog on disk
     * @param flushedLsns each collection's flushed LSN in the catalog on disk
     */
    private Lsn coveredOnDisk(AppliedState state, Map<CollectionId, Lsn> flushedLsns) {
        return state.catalog()
                .coveredByAll(
                        state.lsn(),
                        id ->
                                Collections.max(
                                        List.of(
                                                flushedLsns.getOrDefault(id, Lsn.NONE),
                                                files.committedLsn(id))));
    }

    /** Trims the log entries that no recovery, follower or pin needs. */
    @GuardedBy("checkpointLock")
    private void trim() {
        if (trimDisabled) return;
        assert covered.compareTo(appliedLsn.get()) <= 0 : "unapplied entries would be trimmed";
        RetentionLimits limits = diskLow.getAsBoolean() ? retention.withoutFollowers() : retention;
        // An erasure starts a log segment, which would wait for disk space.
        if (diskFull.getAsBoolean() || wal.isStalled())
            wal.retention().trimTo(covered.next(), limits);
        else eraser.trim(covered, limits);
        if (covered.equals(wal.lastLsn())) wal.retention().releaseSpare();
    }

    /**
     * Replaces the large segment of a quiet log by a small one. While a member lags, a replica
     * keeps the segment, from which that member could catch up after a failover.
     */
    @GuardedBy("checkpointLock")
    private void shrinkLog() {
        if (trimDisabled
                || wal.retention().hasLaggingMember()
                || isDiskExhausted()
                || wal.isStalled()) return;
        int endedBytes = wal.shrink();
        if (endedBytes > 0) {
            trim();
            // Under a trickle, the ended segment has entries that the last checkpoint lacks.
            if (covered.compareTo(wal.lastLsn()) < 0 && endedBytes >= fixedBytes())
                requestCheckpoint();
        }
        wal.retention().releaseSpare();
    }

    private long fixedBytes() {
        return file.writtenBytes() + files.fixedCommitBytes();
    }

    /** Returns true once after a quiet interval or the end of a burst, unless a load has begun. */
    private boolean takeQuiet() {
        lock.lock();
        try {
            boolean wasQuiet = quiet;
            quiet = false;
            return wasQuiet && intervalBytes < QUIET_BYTES_MAX;
        } finally {
            lock.unlock();
        }
    }

    /** Returns the last entry whose deleted data is in no file of this replica. */
    public Lsn erasedLsn() {
        return eraser.erasedLsn();
    }

    /**
     * Like {@link #erasedLsn}, but also finds an erasure that was complete before a restart.
     * Blocks.
     */
    public Lsn measureErasedLsn() {
        checkpointLock.lock();
        try {
            if (eraser.isUnfinished() && !wal.isStalled())
                eraser.tryComplete(files.erasure().upTo());
            return eraser.erasedLsn();
        } finally {
            checkpointLock.unlock();
        }
    }

    @GuardedBy("checkpointLock")
    private WrittenCatalog commit(Source applied) {
        Lsn upTo = appliedLsn.get();
        files.prepareCommits(upTo);
        WrittenCatalog written = writeCatalog(applied);
        assert written.image.state().lsn().compareTo(upTo) >= 0
                : "a commit is ahead of the catalog";
        files.finishCommits();
        return written;
    }

    /** Stops the background task. The caller must take any final checkpoint. */
    @Override
    public void close() {
        lock.lock();
        try {
            stopped = true;
        } finally {
            lock.unlock();
        }
        tasks.closeAndWait();
    }

    /**
     * @param flushedLsns each collection's flushed LSN as written to the catalog file. Only these
     *     durable values may be used to trim the log.
     */
    private record WrittenCatalog(Applier.Image image, Map<CollectionId, Lsn> flushedLsns) {}

    @GuardedBy("checkpointLock")
    private WrittenCatalog writeCatalog(Source applied) {
        Applier.Image image = applied.capture();
        AppliedState state = image.state();
        assert state.lsn().compareTo(wal.durableLsn()) <= 0 : "the catalog is ahead of the log";
        var flushedLsns = new HashMap<CollectionId, Lsn>();
        for (StoredCollection each : state.catalog().storedCollections()) {
            flushedLsns.put(each.id(), files.flushedLsn(each.id(), state.lsn()));
        }
        file.write(image, id -> flushedLsns.getOrDefault(id, Lsn.NONE));
        files.deleteDroppedDirectories(state.lsn(), leasedLsns());
        return new WrittenCatalog(image, flushedLsns);
    }

    /**
     * Returns the LSNs of the checkpoints that other nodes are copying, which still need the files
     * of collections dropped since. The pinned checkpoint keeps no such files, see {@link
     * PinnedCheckpoint}.
     */
    private List<Lsn> leasedLsns() {
        return leases.stream().map(Lease::checkpointLsn).toList();
    }

    /**
     * Writes only the catalog. On a low disk, also trims the log that only dropped collections
     * needed.
     */
    @GuardedBy("checkpointLock")
    private void freeDroppedData() {
        WrittenCatalog written = writeCatalog(source);
        if (!diskLow.getAsBoolean()) return;
        covered = coveredOnDisk(written.image.state(), written.flushedLsns);
        trim();
    }

    private void run() {
        while (true) {
            Action now = takeRequest();
            if (now == Action.NOTHING) return;
            checkpointLock.lock();
            try {
                if (unpinRequested) {
                    unpinRequested = false;
                    wal.retention().expirePins();
                }
                if (now == Action.TRIM && (unfinished || files.hasSlowReplay())) now = Action.ALL;
                // Only a new commit releases the files that an erasure or a merge has replaced.
                if (now == Action.TRIM && (eraser.isUnfinished() || files.hasReplacedFiles()))
                    now = Action.ALL;
                // Expiring pins and trimming need no disk space. Other work can wait for the next
                // interval, because the log has all data.
                switch (diskFull.getAsBoolean() ? Action.TRIM : now) {
                    case ALL -> checkpoint(source, _ -> true);
                    case CATALOG -> freeDroppedData();
                    case TRIM -> {
                        trim();
                        // The catalog is small, and a drop frees no space until it is written.
                        if (files.hasDroppedDirectories()) freeDroppedData();
                    }
                    case NOTHING ->
                            throw new IllegalStateException(
                                    "unreachable: NOTHING is handled above");
                }
                if (takeQuiet()) shrinkLog();
            } catch (LogFailedException alreadyReported) {
                // The log has already reported the failure, and writers receive it.
            } catch (RuntimeException | Error failed) {
                // The task must continue, or the log would grow until the disk is full.
                // The log still has all data, and the next checkpoint retries.
                log.atWarn().setCause(failed).log("checkpoint failed");
            } finally {
                checkpointLock.unlock();
            }
        }
    }

    /**
     * Takes the pending request. If there is none, ends the background task and restarts the
     * interval.
     */
    private Action takeRequest() {
        lock.lock();
        try {
            Action now = stopped ? Action.NOTHING : pendingAction;
            pendingAction = Action.NOTHING;
            if (now == Action.NOTHING) {
                taskActive = false;
                intervalStartNanos = System.nanoTime();
            }
            return now;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Requests periodic work if the background task has been idle for a whole interval, and
     * schedules the next check.
     */
    private void checkInterval() {
        lock.lock();
        try {
            Duration remaining =
                    taskActive
                            ? interval
                            : interval.minusNanos(System.nanoTime() - intervalStartNanos);
            if (!remaining.isPositive()) {
                backlog = backlog.plusInterval();
                quiet = intervalBytes < QUIET_BYTES_MAX;
                if (quiet) previousBacklogBytes = 0;
                intervalBytes = 0;
                // Trim even when idle, because followers may have advanced or pins expired.
                request(backlog.isDue(fixedBytes()) ? Action.ALL : Action.TRIM);
                remaining = interval;
            }
            tasks.schedule(this::checkInterval, remaining);
        } finally {
            lock.unlock();
        }
    }

    private void scheduleBurstCheck() {
        periodBytes = 0;
        burstCheckScheduled =
                burstBytes() >= bursts.bytesMin()
                        && tasks.schedule(this::checkBurst, bursts.period());
    }

    /** A checkpoint shortly before the end of a burst must not hide that end. */
    private long burstBytes() {
        return previousBacklogBytes + backlog.bytes();
    }

    private void checkBurst() {
        // If entries wait to be applied, the load is only stalled, for example by a flush.
        boolean stalled = wal.durableLsn().compareTo(appliedLsn.get()) > 0;
        // Only a primary retains the log for followers. After a failover, a lagging member needs
        // the log of a former replica.
        boolean allowed = !stalled && !wal.retention().hasLaggingMember() && !isDiskExhausted();
        lock.lock();
        try {
            if (allowed && !taskActive && bursts.hasEnded(burstBytes(), periodBytes)) {
                request(backlog.bytes() > 0 ? Action.ALL : Action.TRIM);
                previousBacklogBytes = 0;
                intervalBytes = 0;
                quiet = true;
            }
            scheduleBurstCheck();
        } finally {
            lock.unlock();
        }
    }

    private void request(Action action) {
        if (action.compareTo(pendingAction) > 0) pendingAction = action;
        if (started && !taskActive) taskActive = tasks.execute(this::run);
    }

    private void resetBacklog() {
        lock.lock();
        try {
            previousBacklogBytes = quiet ? 0 : backlog.bytes();
            backlog = CheckpointBacklog.EMPTY;
        } finally {
            lock.unlock();
        }
    }
}
