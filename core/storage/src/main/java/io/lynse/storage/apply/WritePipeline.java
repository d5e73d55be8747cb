package io.lynse.storage.apply;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.request.Deadline;
import io.lynse.storage.dataset.DatasetFiles;
import io.lynse.storage.dedup.CachedResult;
import io.lynse.storage.disk.DiskGuard;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.storage.entry.DecodedEntry;
import io.lynse.storage.entry.Operation;
import io.lynse.storage.entry.ParsedEntry;
import io.lynse.storage.entry.WriteId;
import io.lynse.storage.log.LogFailedException;
import io.lynse.storage.log.WriteAheadLog;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The write path. The submitting thread parses an entry and appends it to the log. The log fsyncs
 * concurrent entries together, and {@link ApplyThread} applies each entry once it is committed. The
 * log fsyncs the next batch while the previous one is applied.
 *
 * <p>A retry with the same write id is not appended again. It waits for the first attempt or
 * receives the cached result.
 *
 * <p>The queue is bounded in bytes. After a disk failure the pipeline rejects new entries, and
 * entries that may or may not be on disk fail with an unknown outcome.
 */
public final class WritePipeline implements AutoCloseable {

    private static final String MEMBER_WRITE_MESSAGE =
            "this node is a member of a shard group: writes must go through the group's primary";
    static final Duration RETRY_AFTER = Duration.ofSeconds(1);
    private static final Duration STALL_POLL_INTERVAL = Duration.ofMillis(20);
    private static final int ENTRY_OVERHEAD_BYTES = 1024; // approximate object overhead per entry

    private final WriteAheadLog wal;
    private final Applier applier;
    private final ApplyThread applyThread;
    private final DatasetFiles files;
    private final QueueBudget budget;
    private final Duration queueWait;
    private final DiskGuard disk;
    // Keeps the apply queue in log order, and blocks appends during truncation.
    private final ReentrantLock appendLock = new ReentrantLock();
    private boolean stopped;
    private volatile Lsn lastDropLsn = Lsn.NONE;

    public WritePipeline(
            WriteAheadLog wal,
            Applier applier,
            ApplyThread applyThread,
            DatasetFiles files,
            QueueBudget budget,
            Duration queueWait,
            DiskGuard disk) {
        this.wal = wal;
        this.applier = applier;
        this.applyThread = applyThread;
        this.files = files;
        this.budget = budget;
        this.queueWait = queueWait;
        this.disk = disk;
    }

    public CompletableFuture<ApplyResult> submit(Epoch epoch, ParsedEntry entry) {
        AdmittedEntry admitted;
        try {
            admitted = admit(entry);
        } catch (LynseException notAppended) {
            return CompletableFuture.failedFuture(notAppended);
        }
        var appended = new CompletableFuture<ApplyResult>();
        CompletableFuture<ApplyResult> result = append(epoch, entry, admitted.bytes(), appended);
        if (result != appended) admitted.close();
        return result;
    }

    /**
     * Reserves queue capacity for an entry, waiting for a limited time.
     *
     * @throws LynseException if the entry is rejected; nothing was appended
     */
    AdmittedEntry admit(ParsedEntry entry) {
        LynseError invalid = entry.decoded().entry().invalidReason();
        if (invalid != null) throw new LynseException(invalid);
        boolean isDrop = entry.decoded().entry().dropsCollections();
        if (isDrop) makeRoomForDrop();
        // Checked again later; failing here avoids queuing behind a blocked append.
        if (wal.isStalled()) throw new LynseException(logStalledError());
        if (entry.decoded().entry().targetCollection() instanceof CollectionId target)
            files.prepareWrite(target);
        // Writes that wait for disk space may fill the queue until the drop is applied.
        boolean skipsQueue = isDrop && disk.isExhausted();
        long bytes = skipsQueue ? 0 : entry.payload().remaining() + (long) ENTRY_OVERHEAD_BYTES;
        try {
            if (!skipsQueue && !budget.acquire(bytes, queueWait)) {
                throw new LynseException(
                        new LynseError.Overloaded("too many writes are waiting", RETRY_AFTER));
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new LynseException(
                    unavailable("the write was interrupted before it was appended"), interrupted);
        }
        return new AdmittedEntry(entry, bytes, budget);
    }

    /** Releases the disk reserve if necessary, and gives a stalled log time to retry. */
    private void makeRoomForDrop() {
        disk.makeRoomForDrop(wal.isStalled());
        Deadline deadline = Deadline.after(queueWait);
        while (wal.isStalled() && !deadline.passed() && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(STALL_POLL_INTERVAL.toNanos());
        }
    }

    /** Returns whether a drop that this node has accepted is not applied yet. */
    public boolean hasPendingDrop() {
        return lastDropLsn.compareTo(applier.appliedLsn()) > 0;
    }

    /**
     * Appends an entry at the given LSN, even if it is a duplicate. Duplicates are detected when
     * they are applied.
     *
     * @return a future that completes when the entry is applied, or fails with OutcomeUnknown
     * @throws IllegalStateException if {@code lsn} is not the next LSN of the log
     * @throws LogFailedException if the log no longer accepts entries
     */
    CompletableFuture<ApplyResult> append(Lsn lsn, Epoch epoch, AdmittedEntry admitted) {
        ParsedEntry entry = admitted.entry();
        var result = new CompletableFuture<ApplyResult>();
        appendLock.lock();
        try {
            if (stopped) throw new IllegalStateException("the node is stopping");
            if (!wal.lastLsn().next().equals(lsn)) {
                throw new IllegalStateException(
                        "entry "
                                + lsn
                                + " does not follow the log, which ends at "
                                + wal.lastLsn());
            }
            append(epoch, entry);
            admitted.markAppended();
            applyThread.add(new SubmittedEntry(lsn, entry.decoded(), admitted.bytes(), result));
            return result;
        } finally {
            appendLock.unlock();
        }
    }

    /** Returns the reason to reject an entry now, or null if it can be appended. */
    @Nullable LynseError rejectionReason(ParsedEntry entry) {
        String failure = applyThread.failure();
        if (failure == null) failure = collectionFailure(entry.decoded().entry());
        return failure != null
                ? unavailable(failure)
                : diskSpaceError(entry.decoded().entry(), entry.payload().remaining());
    }

    /** Returns whether an entry with this write id is in flight or in the deduplication table. */
    public boolean isKnownWriteId(WriteId id) {
        return applyThread.inFlight(id) != null
                || applier.deduplicationTable().findBeforeAppend(id, wal.lastLsn().next()) != null;
    }

    /** Runs a task while {@link #submit} is blocked from appending. */
    void runExclusively(Runnable task) {
        appendLock.lock();
        try {
            if (stopped) throw new LynseException(unavailable("the node is stopping"));
            task.run();
        } finally {
            appendLock.unlock();
        }
    }

    /** Stops accepting entries and applies those that are already committed. */
    @Override
    public void close() {
        appendLock.lock();
        try {
            if (stopped) return;
            stopped = true;
        } finally {
            appendLock.unlock();
        }
        applyThread.stop(wal.lastLsn());
    }

    /**
     * Appends an entry unless it is rejected or is a duplicate.
     *
     * @param appended the future to return if this call appends the entry
     */
    private CompletableFuture<ApplyResult> append(
            Epoch epoch, ParsedEntry entry, long bytes, CompletableFuture<ApplyResult> appended) {
        DecodedEntry decoded = entry.decoded();
        appendLock.lock();
        try {
            if (stopped) return rejected(unavailable("the node is stopping"));
            if (applyThread.rule() instanceof CommitRule.WhenReplicated) {
                return rejected(new LynseError.Conflict(MEMBER_WRITE_MESSAGE));
            }
            Epoch last = wal.lastEpoch();
            if (epoch.compareTo(last) < 0) return rejected(new LynseError.StaleEpoch(epoch, last));
            CompletableFuture<ApplyResult> duplicateResult = duplicateResult(decoded);
            if (duplicateResult != null) return duplicateResult;
            LynseError rejectionReason = rejectionReason(entry);
            if (rejectionReason != null) return rejected(rejectionReason);
            Lsn lsn = append(epoch, entry);
            // The entry may now be on disk, so any later failure is reported through the future as
            // an unknown outcome.
            applyThread.add(new SubmittedEntry(lsn, decoded, bytes, appended));
            wal.requestSync();
            return appended;
        } catch (LogFailedException failed) {
            applyThread.failed(failed);
            return rejected(unavailable(String.valueOf(applyThread.failure())));
        } finally {
            appendLock.unlock();
        }
    }

    private Lsn append(Epoch epoch, ParsedEntry entry) {
        applyThread.beforeAppend(wal.lastLsn());
        try {
            Lsn lsn = wal.append(epoch, entry.type(), entry.version(), entry.payload());
            if (entry.decoded().entry().dropsCollections()) lastDropLsn = lsn;
            return lsn;
        } catch (RuntimeException failed) {
            applyThread.cancelAppend();
            throw failed;
        }
    }

    /** Returns the result for a retried request, or null if this is the first attempt. */
    @Nullable CompletableFuture<ApplyResult> duplicateResult(DecodedEntry decoded) {
        // The order matters: an entry enters the deduplication table before it leaves the in-flight
        // map.
        SubmittedEntry first = applyThread.inFlight(decoded.writeId());
        if (first != null) {
            return first.decoded().digest() == decoded.digest()
                    ? first.result()
                    : rejected(new LynseError.KeyReused());
        }
        CachedResult cached =
                applier.deduplicationTable()
                        .findBeforeAppend(decoded.writeId(), wal.lastLsn().next());
        if (cached == null) return null;
        if (cached.isUnresolved()) {
            return rejected(
                    new LynseError.OutcomeUnknown(
                            "the write is in the log but has not been applied: "
                                    + collectionFailure(decoded.entry())));
        }
        return CompletableFuture.completedFuture(
                cached.resultFor(decoded, id -> applier.state().catalog().describe(id)));
    }

    private static LynseError logStalledError() {
        return unavailable(
                "the disk of this node is full and the log cannot grow; writes resume automatically"
                        + " when space is freed");
    }

    private @Nullable LynseError diskSpaceError(Operation entry, int bytes) {
        if (wal.isStalled()) return logStalledError();
        return entry.needsDiskSpace() ? disk.rejectionFor(bytes) : null;
    }

    private @Nullable String collectionFailure(Operation entry) {
        CollectionId id = entry.targetCollection();
        return id == null ? null : files.unavailableReason(id);
    }

    private static LynseError unavailable(String reason) {
        return new LynseError.Unavailable(reason, RETRY_AFTER);
    }

    private static CompletableFuture<ApplyResult> rejected(LynseError error) {
        return CompletableFuture.failedFuture(new LynseException(error));
    }
}
