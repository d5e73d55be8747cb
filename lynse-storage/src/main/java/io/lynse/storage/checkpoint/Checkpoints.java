package io.lynse.storage.checkpoint;

import io.lynse.model.CollectionId;
import io.lynse.model.Lsn;
import io.lynse.storage.apply.AppliedState;
import io.lynse.storage.apply.Applier;
import io.lynse.storage.apply.ApplyThread;
import io.lynse.storage.dataset.DatasetFiles;
import io.lynse.storage.dataset.StoredCollection;
import io.lynse.storage.dedup.WriteMemory;
import io.lynse.storage.entry.Operation;
import io.lynse.storage.log.LogFailedException;
import io.lynse.storage.log.RetentionLimits;
import io.lynse.storage.log.WriteAheadLog;
import io.lynse.storage.resource.TaskGroup;
import io.lynse.storage.snapshot.GivenCheckpoint;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts the applied state into files, so that the log before it may go. Order matters, because a crash may come between any two:
 * <ol>
 *   <li>every changed collection folds and forces its files, which do not count yet;
 *   <li>the catalog is taken at one LSN, at least that of every such collection, and written;
 *   <li>folders of dropped collections are deleted: no file speaks of them any more;
 *   <li>the collections' commits are finished, so none ever is ahead of the catalog;
 *   <li>the log lets go of what every collection and the catalog have, and nobody else needs ({@link io.lynse.storage.log.Retention}).
 * </ol>
 * Runs when enough was applied, when time has passed, when asked, and (without commits) soon after a drop, for the space. One that
 * was asked for by a person is also pinned, between the commits and the log ({@link PinnedCheckpoint}); so is one that another node copies
 * ({@link GivenCheckpoint}).
 */
public final class Checkpoints implements ApplyThread.Listener, AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(Checkpoints.class);

    private enum Wanted { NOTHING, TRIM, CATALOG, ALL }

    private final CatalogFile file;
    private final PinnedCheckpoint pinned;
    private final DatasetFiles files;
    private final WriteAheadLog wal;
    private final WriteMemory memory;
    private final Supplier<Lsn> appliedLsn;
    private final Duration interval;
    private final long logBytesMax;
    private final RetentionLimits retention;
    private final ReentrantLock running = new ReentrantLock();

    private final ReentrantLock lock = new ReentrantLock();
    private Wanted wanted = Wanted.NOTHING;
    private long appliedBytes;
    private boolean stopped;
    private volatile BooleanSupplier noRoom = () -> false;
    private volatile BooleanSupplier lowRoom = () -> false;
    private volatile boolean unpinWanted;
    private volatile boolean logKept;
    private final Set<Lease> leases = ConcurrentHashMap.newKeySet();
    private Lsn covered = Lsn.NONE; // by the last checkpoint; guarded by running

    private final TaskGroup tasks;
    private boolean started;
    private boolean taskActive; // the background task is queued or running
    private long intervalStartNanos;
    private final Source source;

    /**
     * When checkpoints are taken, and how much log they leave.
     *
     * @param interval    longest time between applying an entry and the checkpoint that covers it
     * @param logBytesMax applied payload bytes that trigger a checkpoint
     */
    public record Limits(Duration interval, long logBytesMax, RetentionLimits retention) {}

    /** A checkpoint that another node is copying. Folders of collections that were dropped after it are kept. */
    public interface Lease {
        Lsn checkpointLsn();

        /** Ends the lease, because the store is closing or its collections are being reopened. */
        void revoke();
    }

    /** Gives what is applied between two entries. */
    public interface Source {
        Applier.Image capture();
    }

    /** @param appliedLsn every entry up to here is applied */
    public Checkpoints(
            CatalogFile file, PinnedCheckpoint pinned, DatasetFiles files, WriteAheadLog wal, WriteMemory memory, Supplier<Lsn> appliedLsn,
            Source source, Limits limits, TaskGroup tasks) {
        this.file = file;
        this.pinned = pinned;
        this.files = files;
        this.wal = wal;
        this.memory = memory;
        this.appliedLsn = appliedLsn;
        this.interval = limits.interval();
        this.logBytesMax = limits.logBytesMax();
        this.retention = limits.retention();
        this.source = source;
        this.tasks = tasks;
    }

    /** @param found what the checkpoint that was found on disk covers */
    public void start(Lsn found) {
        covered = found;
        lock.lock();
        try {
            started = true;
            intervalStartNanos = System.nanoTime();
            if (wanted != Wanted.NOTHING) want(wanted);
            tasks.schedule(this::checkInterval, interval);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void applied(Operation entry, long payloadBytes) {
        lock.lock();
        try {
            boolean dropped = entry.dropsCollections();
            appliedBytes += payloadBytes;
            if (appliedBytes >= logBytesMax) want(Wanted.ALL);
            else if (dropped) want(Wanted.CATALOG);
        } finally {
            lock.unlock();
        }
    }

    /** None is taken in the background while this says so; pins lapse and the log is trimmed all the same. */
    public void holdBackWhile(BooleanSupplier full) {
        noRoom = full;
    }

    /** Followers keep nothing of the log while this says so. */
    public void leaveFollowersBehindWhile(BooleanSupplier low) {
        lowRoom = low;
    }

    /**
     * From now on the log is not trimmed, not even while the disk is low: a copy that was given up gives nobody its files, so a replica that is behind has
     * the log alone to become level, and to save what was acknowledged here.
     */
    public void keepLog() {
        logKept = true;
    }

    /** Asks for a checkpoint, whatever was applied. Does not wait. */
    public void soon() {
        lock.lock();
        try {
            want(Wanted.ALL);
        } finally {
            lock.unlock();
        }
    }

    /** Space is wanted: lets go of what is kept for copies, and asks for a checkpoint if there is room for one. Does not wait. */
    public void makeRoom() {
        unpinWanted = true;
        soon();
    }

    /**
     * Takes a checkpoint and pins it, see {@link PinnedCheckpoint}.
     * @return the last LSN that every healthy collection's files and the catalog hold
     */
    public Lsn pinned() {
        return checkpoint(source, pinned::take);
    }

    /**
     * Takes a checkpoint and calls {@code pin} after the commits, before the log is trimmed.
     *
     * @param pin returns false if a collection was dropped meanwhile; it is then called again after another checkpoint
     */
    public void takeAndPin(Predicate<Applier.Image> pin) {
        checkpoint(source, pin);
    }

    /** Returns whether the disk is too full for a checkpoint. */
    public boolean isDiskExhausted() {
        return noRoom.getAsBoolean();
    }

    public void addLease(Lease lease) {
        leases.add(lease);
    }

    public void removeLease(Lease lease) {
        leases.remove(lease);
    }

    /** Takes a checkpoint, pins nothing and lets go of what was pinned: the last one. */
    public Lsn last(Source applied) {
        unpin();
        return checkpoint(applied, _ -> true);
    }

    /** Lets go of what is kept for copies, and of what other nodes copy. */
    public void unpin() {
        running.lock();
        try {
            pinned.release();
            leases.forEach(Lease::revoke);
        } finally {
            running.unlock();
        }
    }

    /**
     * Opens collections again, which lets go of all their commits but the last. No checkpoint is taken meanwhile: it would put into files what is applied
     * in part, and call it all.
     */
    public void unpinned(Runnable reopening) {
        running.lock();
        try {
            unpin();
            reopening.run();
        } finally {
            running.unlock();
        }
    }

    /** @param hold what was committed, if that is wanted; false: one of its collections was dropped */
    private Lsn checkpoint(Source applied, Predicate<Applier.Image> hold) {
        running.lock();
        try {
            forgetBytes();
            Written written = commit(applied);
            while (!hold.test(written.image)) written = commit(applied); // one was dropped: soon none will be
            files.deleteDroppedFolders(written.image.state().lsn(), held());
            covered = coveredOnDisk(written.image.state(), written.folded);
            trim();
            memory.forgetRepeats(covered);
            return covered;
        } finally {
            running.unlock();
        }
    }

    /**
     * The entries up to here are needed no more to open these collections again, nor the catalog. A collection is found at the LSN
     * of its commit or at that which the catalog knows, whichever is later.
     *
     * @param state  of the catalog on disk
     * @param folded per collection, in the catalog on disk
     */
    private Lsn coveredOnDisk(AppliedState state, Map<CollectionId, Lsn> folded) {
        return state.catalog().coveredByAll(
                state.lsn(), id -> Collections.max(List.of(folded.getOrDefault(id, Lsn.NONE), files.committedLsn(id))));
    }

    /** Lets go of the log that nobody needs: neither a restart from this checkpoint, nor a follower, nor a pin. */
    private void trim() {
        if (logKept) return;
        wal.retention().trimTo(covered.next(), lowRoom.getAsBoolean() ? retention.withoutFollowers() : retention);
    }

    private Written commit(Source applied) {
        Lsn upTo = appliedLsn.get();
        files.prepareCommits(upTo);
        Written written = writeCatalog(applied);
        files.finishCommits();
        return written;
    }

    /** Ends the background work; a last checkpoint is the caller's. */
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

    /** @param folded per collection, as the catalog on disk says: what is known only here must not move the log */
    private record Written(Applier.Image image, Map<CollectionId, Lsn> folded) {}

    private Written writeCatalog(Source applied) {
        Applier.Image image = applied.capture();
        AppliedState state = image.state();
        var folded = new HashMap<CollectionId, Lsn>();
        for (StoredCollection each : state.catalog().storedCollections()) folded.put(each.id(), files.flushedLsn(each.id(), state.lsn()));
        file.write(image, id -> folded.getOrDefault(id, Lsn.NONE));
        files.deleteDroppedFolders(state.lsn(), held());
        return new Written(image, folded);
    }

    /**
     * Returns the LSNs of the checkpoints that other nodes are copying, which still need the files of collections
     * dropped since. The pinned checkpoint keeps no such files, see {@link PinnedCheckpoint}.
     */
    private List<Lsn> held() {
        return leases.stream().map(Lease::checkpointLsn).toList();
    }

    private void run() {
        while (true) {
            Wanted now = takeRequest();
            if (now == Wanted.NOTHING) return;
            running.lock();
            try {
                if (unpinWanted) {
                    unpinWanted = false;
                    wal.retention().lapsePins();
                }
                // Neither this nor a trim takes room. What does can wait: the log has everything, and the next interval tries again.
                switch (noRoom.getAsBoolean() ? Wanted.TRIM : now) {
                    case ALL -> checkpoint(source, _ -> true);
                    case CATALOG -> writeCatalog(source);
                    case TRIM -> {
                        trim();
                        // Without the catalog, which is small, a drop would free nothing where space is wanted most.
                        if (files.hasDroppedFolders()) writeCatalog(source);
                    }
                    case NOTHING -> throw new IllegalStateException("answered above");
                }
            } catch (LogFailedException told) {
                // Whoever writes is told, and the log has said it once.
            } catch (RuntimeException | Error failed) { // without this thread the log would grow until the disk is full
                // The log still has everything; the next one tries again.
                log.atWarn().setCause(failed).log("checkpoint failed");
            } finally {
                running.unlock();
            }
        }
    }

    /** Takes the pending request. If there is none, ends the background task and restarts the interval. */
    private Wanted takeRequest() {
        lock.lock();
        try {
            Wanted now = stopped ? Wanted.NOTHING : wanted;
            wanted = Wanted.NOTHING;
            if (now == Wanted.NOTHING) {
                taskActive = false;
                intervalStartNanos = System.nanoTime();
            }
            return now;
        } finally {
            lock.unlock();
        }
    }

    /** Requests periodic work if the background task has been idle for a whole interval, and schedules the next check. */
    private void checkInterval() {
        lock.lock();
        try {
            Duration left = taskActive ? interval : interval.minusNanos(System.nanoTime() - intervalStartNanos);
            if (!left.isPositive()) {
                want(appliedBytes > 0 ? Wanted.ALL : Wanted.TRIM); // followers went on, pins lapsed
                left = interval;
            }
            tasks.schedule(this::checkInterval, left);
        } finally {
            lock.unlock();
        }
    }

    private void want(Wanted more) {
        if (more.compareTo(wanted) > 0) wanted = more;
        if (started && !taskActive) taskActive = tasks.execute(this::run);
    }

    private void forgetBytes() {
        lock.lock();
        try {
            appliedBytes = 0;
        } finally {
            lock.unlock();
        }
    }
}
