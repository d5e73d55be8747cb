package io.lynse.storage.apply;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.CollectionId;
import io.lynse.model.Epoch;
import io.lynse.model.Lsn;
import io.lynse.storage.dataset.DatasetFiles;
import io.lynse.storage.dedup.Remembered;
import io.lynse.storage.disk.DiskGuard;
import io.lynse.storage.entry.Applied;
import io.lynse.storage.entry.Decoded;
import io.lynse.storage.entry.Operation;
import io.lynse.storage.entry.ParsedEntry;
import io.lynse.storage.entry.WriteId;
import io.lynse.storage.log.LogFailedException;
import io.lynse.storage.log.WriteAheadLog;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The write path. The submitting thread parses an entry and appends it to the log. The log fsyncs concurrent entries together, and {@link ApplyThread} applies each entry once it is committed. The log fsyncs the next batch while the previous one is applied.
 *
 * <p>A retry with the same write id is not appended again. It waits for the first attempt or receives the cached result.
 *
 * <p>The queue is bounded in bytes. After a disk failure the pipeline rejects new entries, and entries that may or may not be on disk fail with an unknown outcome.
 */
public final class Pipeline implements AutoCloseable {

    private static final String MEMBER = "this node is a member of a shard group: writes must go through the group's primary";
    static final Duration RETRY_AFTER = Duration.ofSeconds(1);
    private static final int ENTRY_BYTES = 1024; // approximate object overhead per entry

    private final WriteAheadLog wal;
    private final Applier applier;
    private final ApplyThread applying;
    private final DatasetFiles files;
    private final QueueBudget budget;
    private final Duration queueWait;
    private final DiskGuard disk;
    private final ReentrantLock order = new ReentrantLock(); // keeps the apply queue in log order, and blocks appends during truncation
    private boolean stopped;

    public Pipeline(WriteAheadLog wal, Applier applier, ApplyThread applying, DatasetFiles files, QueueBudget budget, Duration queueWait,
            DiskGuard disk) {
        this.wal = wal;
        this.applier = applier;
        this.applying = applying;
        this.files = files;
        this.budget = budget;
        this.queueWait = queueWait;
        this.disk = disk;
    }

    public CompletableFuture<Applied> submit(Epoch epoch, ParsedEntry entry) {
        Admitted admitted;
        try {
            admitted = admit(entry);
        } catch (LynseException notAppended) {
            return CompletableFuture.failedFuture(notAppended);
        }
        var appended = new CompletableFuture<Applied>();
        CompletableFuture<Applied> result = append(epoch, entry, admitted.bytes(), appended);
        if (result != appended) admitted.close();
        return result;
    }

    /** Waits a limited time for space in the queue. @throws LynseException if the entry is rejected; nothing was appended */
    Admitted admit(ParsedEntry entry) {
        LynseError invalid = entry.decoded().entry().invalidReason();
        if (invalid != null) throw new LynseException(invalid);
        if (wal.isStalled()) throw new LynseException(stalled()); // checked again later; failing here avoids queuing behind a blocked append
        long bytes = entry.payload().remaining() + (long) ENTRY_BYTES;
        try {
            if (!budget.acquire(bytes, queueWait)) throw new LynseException(new LynseError.Overloaded("too many writes are waiting", RETRY_AFTER));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new LynseException(unavailable("the write was interrupted before it was appended"), interrupted);
        }
        return new Admitted(entry, bytes, budget);
    }

    /**
     * Appends an entry at the given LSN, even if it is a duplicate. Duplicates are detected when they are applied.
     *
     * @return a future that completes when the entry is applied, or fails with OutcomeUnknown
     * @throws IllegalStateException if {@code lsn} is not the next LSN of the log
     * @throws LogFailedException if the log no longer accepts entries
     */
    CompletableFuture<Applied> append(Lsn lsn, Epoch epoch, Admitted admitted) {
        ParsedEntry entry = admitted.entry();
        var result = new CompletableFuture<Applied>();
        order.lock();
        try {
            if (stopped) throw new IllegalStateException("the node is stopping");
            if (!wal.lastLsn().next().equals(lsn)) throw new IllegalStateException("entry " + lsn + " does not follow the log, which ends at " + wal.lastLsn());
            append(epoch, entry);
            admitted.passOn();
            applying.add(new Submitted(lsn, entry.decoded(), admitted.bytes(), result));
            return result;
        } finally {
            order.unlock();
        }
    }

    /** Returns the reason to reject an entry now, or null if it can be appended. */
    @Nullable LynseError refusal(ParsedEntry entry) {
        String broken = applying.failure();
        if (broken == null) broken = trouble(entry.decoded().entry());
        return broken != null ? unavailable(broken) : noRoom(entry.decoded().entry(), entry.payload().remaining());
    }

    /** Returns whether an entry with this write id is in flight or in the deduplication table. */
    public boolean knows(WriteId id) {
        return applying.inFlight(id) != null || applier.memory().find(id, wal.lastLsn().next()) != null;
    }

    /** Runs a task while {@link #submit} is blocked from appending. */
    void exclusively(Runnable task) {
        order.lock();
        try {
            if (stopped) throw new LynseException(unavailable("the node is stopping"));
            task.run();
        } finally {
            order.unlock();
        }
    }

    /** Stops accepting entries and applies those that are already committed. */
    @Override
    public void close() {
        order.lock();
        try {
            if (stopped) return;
            stopped = true;
        } finally {
            order.unlock();
        }
        applying.stop(wal.lastLsn());
    }

    /**
     * Appends an entry unless it is rejected or is a duplicate.
     *
     * @param appended the future to return if this call appends the entry
     */
    private CompletableFuture<Applied> append(Epoch epoch, ParsedEntry entry, long bytes, CompletableFuture<Applied> appended) {
        Decoded decoded = entry.decoded();
        order.lock();
        try {
            if (stopped) return refused(unavailable("the node is stopping"));
            if (applying.rule() instanceof CommitRule.WhenTold) return refused(new LynseError.Conflict(MEMBER));
            Epoch last = wal.lastEpoch();
            if (epoch.compareTo(last) < 0) return refused(new LynseError.StaleEpoch(epoch, last));
            CompletableFuture<Applied> known = known(decoded);
            if (known != null) return known;
            LynseError refusal = refusal(entry);
            if (refusal != null) return refused(refusal);
            Lsn lsn = append(epoch, entry);
            // The entry may now be on disk, so any later failure is reported through the future as an unknown outcome.
            applying.add(new Submitted(lsn, decoded, bytes, appended));
            wal.requestSync();
            return appended;
        } catch (LogFailedException failed) {
            applying.failed(failed);
            return refused(unavailable(String.valueOf(applying.failure())));
        } finally {
            order.unlock();
        }
    }

    private Lsn append(Epoch epoch, ParsedEntry entry) {
        applying.appendingBehind(wal.lastLsn());
        try {
            return wal.append(epoch, entry.type(), entry.version(), entry.payload());
        } catch (RuntimeException failed) {
            applying.notAppended();
            throw failed;
        }
    }

    /** Returns the result for a retried request, or null if this is the first attempt. */
    @Nullable CompletableFuture<Applied> known(Decoded decoded) {
        // The order matters: an entry enters the deduplication table before it leaves the in-flight map.
        Submitted first = applying.inFlight(decoded.writeId());
        if (first != null) return first.decoded().digest() == decoded.digest() ? first.result() : refused(new LynseError.KeyReused());
        Remembered done = applier.memory().find(decoded.writeId(), wal.lastLsn().next());
        if (done == null) return null;
        if (done.isUnresolved()) {
            return refused(new LynseError.OutcomeUnknown("the write is in the log but has not been applied: " + trouble(decoded.entry())));
        }
        return CompletableFuture.completedFuture(done.answer(decoded, applier.state().catalog()::describe));
    }

    private static LynseError stalled() {
        return unavailable("the disk of this node is full and the log cannot grow; writes resume automatically when space is freed");
    }

    private @Nullable LynseError noRoom(Operation entry, int bytes) {
        if (wal.isStalled()) return stalled();
        return entry.needsDiskSpace() ? disk.refusal(bytes) : null;
    }

    private @Nullable String trouble(Operation entry) {
        CollectionId id = entry.targetCollection();
        return id == null ? null : files.unavailableReason(id);
    }

    private static LynseError unavailable(String reason) {
        return new LynseError.Unavailable(reason, RETRY_AFTER);
    }

    private static CompletableFuture<Applied> refused(LynseError error) {
        return CompletableFuture.failedFuture(new LynseException(error));
    }
}
