package io.lynse.storage.apply;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;
import io.lynse.storage.dedup.CachedResult;
import io.lynse.storage.dedup.DeduplicationTable;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.storage.entry.ParsedEntry;
import io.lynse.storage.integrity.ChecksumListener;
import io.lynse.storage.integrity.ChecksumWorker;
import io.lynse.storage.log.DurabilityListener;
import io.lynse.storage.log.EntryAppender;
import io.lynse.storage.log.EpochEnd;
import io.lynse.storage.log.LogReader;
import io.lynse.storage.log.WriteAheadLog;
import io.lynse.wire.v1.EntryType;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A replica's log as the replication protocol uses it. Entries are appended locally or received
 * from another member. They become durable, are committed when the protocol decides so, and are
 * then applied. Only uncommitted entries can be removed. This class is thread-safe. Methods that
 * block on disk I/O say so.
 *
 * <p>This is the log on disk. {@code MemberLog}, in the shard service, is the pure protocol's
 * in-memory summary of it. The shell around the protocol executes the protocol's effects here.
 *
 * <p>The protocol decides whether an entry may be accepted or committed (fencing, reconciliation,
 * acknowledgements). This class enforces that LSNs have no gaps, epochs never decrease, committed
 * entries are never removed, and only committed entries are applied.
 */
public final class ReplicatedLog {

    private static final int CHECKSUM_ENTRY_VERSION = 1;

    private final WriteAheadLog wal;
    private final WritePipeline pipeline;
    private final ApplyThread applyThread;
    private final CommitTracker commitTracker;
    private final Applier applier;
    private final ChecksumWorker checksumWorker;

    public ReplicatedLog(
            WriteAheadLog wal,
            WritePipeline pipeline,
            ApplyThread applyThread,
            CommitTracker commitTracker,
            Applier applier,
            ChecksumWorker checksumWorker) {
        this.wal = wal;
        this.pipeline = pipeline;
        this.applyThread = applyThread;
        this.commitTracker = commitTracker;
        this.applier = applier;
        this.checksumWorker = checksumWorker;
    }

    public CommitRule rule() {
        return applyThread.rule();
    }

    /**
     * Durably changes the commit rule, which also applies after a restart. All entries appended
     * before the call become durable and committed. Blocks on disk I/O.
     */
    public void setCommitRule(CommitRule rule) {
        pipeline.runExclusively(() -> {
            wal.sync(wal.lastLsn()).join();
            applyThread.runBetweenEntries(
                    () -> applyThread.updateAndSignal(() -> commitTracker.changeRule(rule)));
        });
    }

    /** Returns the LSN of the first readable entry, or the next LSN if there is none. */
    public Lsn firstLsn() {
        return wal.retention().firstUsable();
    }

    /**
     * Reports an unreadable entry.
     *
     * @return whether only followers are affected, see {@link
     *     io.lynse.storage.log.Retention#skipCorruptEntry}
     */
    public boolean skipCorruptEntry(Lsn corrupt) {
        return wal.retention().skipCorruptEntry(corrupt);
    }

    /** Returns the LSN of the last entry, which may not be durable yet. */
    public Lsn lastLsn() {
        return wal.lastLsn();
    }

    public Lsn durableLsn() {
        return wal.durableLsn();
    }

    /**
     * Returns the LSN of the last entry that may be applied: it is committed and locally durable.
     */
    public Lsn committedLsn() {
        return applyThread.readUnderLock(commitTracker::committed);
    }

    public Lsn appliedLsn() {
        return applier.appliedLsn();
    }

    /**
     * Returns the epochs of this log with their last LSNs, in ascending order. Two members compare
     * these before one truncates its log.
     */
    public List<EpochEnd> epochs() {
        return wal.epochs();
    }

    /** Opens a reader of entries or frames for a follower. Throws as {@link WriteAheadLog#read}. */
    public LogReader read(Lsn from) {
        return wal.read(from);
    }

    /**
     * Begins to append an entry received from another member, frame by frame. The returned appender
     * reports the progress. The entry is fsynced after {@link #requestSync}. Blocks until buffer
     * space is available.
     *
     * @param lsn the LSN that follows {@link #lastLsn}
     * @throws IllegalArgumentException if the LSN is not the next one, or the epoch is older than
     *     the log's last epoch
     */
    public EntryAppender begin(Lsn lsn, Epoch epoch, int type, int version, long payloadBytes) {
        EntryAppender entry = wal.begin(epoch, type, version, payloadBytes);
        if (entry.lsn().equals(lsn)) return entry;
        entry.close();
        throw new IllegalArgumentException(
                "entry " + lsn + " does not follow the log, whose next LSN is " + entry.lsn());
    }

    /**
     * Appends a complete entry received from another member and requests an fsync.
     *
     * @throws IllegalArgumentException as {@link #begin}
     */
    public void append(Lsn lsn, Epoch epoch, int type, int version, ByteBuffer payload) {
        try (EntryAppender entry = begin(lsn, epoch, type, version, payload.remaining())) {
            entry.add(payload);
        }
        wal.requestSync();
    }

    /**
     * Appends a complete entry received from another member, unless that would block. The entry is
     * fsynced after {@link #requestSync}.
     *
     * @return false if nothing was appended
     */
    public boolean tryAppend(Lsn lsn, Epoch epoch, int type, int version, ByteBuffer payload) {
        return wal.tryAppend(lsn, epoch, type, version, payload);
    }

    /**
     * Reserves queue capacity for a local entry, waiting for a limited time. The caller must close
     * the result unless it passes it to {@link #append}.
     *
     * @throws LynseException Overloaded if the queue is full, Unavailable if the disk or the
     *     collection cannot take the entry, InvalidArgument if the payload is malformed
     */
    public AdmittedEntry admit(ParsedEntry entry) {
        AdmittedEntry admitted = pipeline.admit(entry);
        LynseError rejection = pipeline.rejectionReason(entry);
        if (rejection == null) return admitted;
        admitted.close();
        throw new LynseException(rejection);
    }

    /**
     * Appends a local entry, which is fsynced after {@link #requestSync}. An entry with a duplicate
     * write id is appended too. Applying it changes nothing and returns the result of the original
     * entry.
     *
     * @param lsn the LSN that follows {@link #lastLsn}
     * @return a future that completes on the apply thread when the entry is applied, or fails with
     *     OutcomeUnknown if the entry is truncated or the disk fails
     * @throws IllegalStateException if the LSN is not the next one
     * @throws io.lynse.storage.log.LogFailedException if the log no longer accepts entries
     */
    public CompletableFuture<ApplyResult> append(Lsn lsn, Epoch epoch, AdmittedEntry entry) {
        return pipeline.append(lsn, epoch, entry);
    }

    /**
     * Appends an entry at which every member computes a checksum of its rows, and requests an
     * fsync. Does not wait for the entry.
     *
     * @param lsn the LSN that follows {@link #lastLsn}
     */
    public void appendChecksumEntry(Lsn lsn, Epoch epoch) {
        append(
                lsn,
                epoch,
                EntryType.SUM_ROWS_VALUE,
                CHECKSUM_ENTRY_VERSION,
                ByteBuffer.allocate(0));
    }

    /**
     * Returns the result for a retried request, which completes when the first attempt is applied.
     * Returns null if the write id is unknown.
     */
    public @Nullable CompletableFuture<ApplyResult> duplicateResult(ParsedEntry entry) {
        return pipeline.duplicateResult(entry.decoded());
    }

    /**
     * Returns whether an entry repeats a write that has a cached result, but is too old to be
     * recognized when the entry is applied. Such an entry must not be appended.
     */
    public boolean isLateRetry(ParsedEntry entry) {
        Lsn last = wal.lastLsn();
        CachedResult first =
                applier.deduplicationTable()
                        .findBeforeAppend(entry.decoded().writeId(), last.next());
        return first != null && !DeduplicationTable.covers(first.lsn(), last);
    }

    public DeduplicationTable.KeyWindow keyWindow() {
        return applier.deduplicationTable().keyWindow();
    }

    /** Sets the listener that is notified of every applied entry. There is at most one. */
    public void setAppliedListener(AppliedListener listener) {
        applyThread.setAppliedListener(listener);
    }

    /**
     * Sets the listener for the checksum at each checksum entry. Without a listener, no checksums
     * are computed.
     */
    public void setChecksumListener(ChecksumListener listener) {
        checksumWorker.setListener(listener);
    }

    /** Returns whether appended entries are blocked because the disk is full. */
    public boolean isStalled() {
        return wal.isStalled();
    }

    /**
     * Requests an fsync of all appended entries. Durability listeners are notified when it
     * completes.
     */
    public void requestSync() {
        wal.requestSync();
    }

    /** Completes when everything up to {@code lsn} is durable, see {@link WriteAheadLog#sync}. */
    public CompletableFuture<Lsn> sync(Lsn lsn) {
        return wal.sync(lsn);
    }

    public void addDurabilityListener(DurabilityListener listener) {
        wal.addListener(listener);
    }

    /**
     * Marks all entries up to {@code lsn} as committed. Each is applied once it is locally durable.
     * An LSN below the current commit LSN is ignored.
     *
     * @throws IllegalArgumentException if the entry is not in this log, because a different entry
     *     could later get that LSN
     * @throws IllegalStateException under {@link CommitRule.WhenDurable}
     */
    public void commitUpTo(Lsn lsn) {
        pipeline.runExclusively(() -> {
            requireExternalCommitRule();
            if (lsn.compareTo(wal.lastLsn()) > 0) {
                throw new IllegalArgumentException(
                        "entry " + lsn + " is not in the log, which ends at " + wal.lastLsn());
            }
            applyThread.updateAndSignal(() -> commitTracker.reportedCommit(lsn));
        });
    }

    /**
     * Durably removes the entries from {@code lsn} on. Requests that wait for one of them fail with
     * an unknown outcome.
     *
     * @throws IllegalArgumentException if one of the entries is committed, or {@code lsn} is
     *     neither in the log nor the next LSN
     * @throws IllegalStateException under {@link CommitRule.WhenDurable}
     */
    public void truncateFrom(Lsn lsn) {
        pipeline.runExclusively(() -> {
            requireExternalCommitRule();
            Lsn committed = applyThread.readUnderLock(commitTracker::knownCommitted);
            if (lsn.compareTo(committed) <= 0) {
                throw new IllegalArgumentException(
                        "cannot truncate from "
                                + lsn
                                + ": entries up to "
                                + committed
                                + " are committed");
            }
            wal.truncateFrom(lsn);
            applyThread.truncated(lsn);
        });
    }

    /**
     * Retains the log for a follower, within the {@link io.lynse.storage.log.RetentionLimits}.
     * Registrations do not survive a restart, so register followers right after startup, before the
     * first checkpoint trims the log. This method is idempotent.
     */
    public void registerFollower(NodeId member) {
        wal.retention().register(member);
    }

    /**
     * Records that a registered follower, whose log was reconciled with this one, has fsynced all
     * entries up to an LSN.
     *
     * @param upTo may be lower than before if the follower truncated its log
     */
    public void updateFollowerLsn(NodeId member, Lsn upTo) {
        wal.retention().acknowledge(member, upTo);
    }

    /** Stops retaining the log for a follower. */
    public void unregisterFollower(NodeId member) {
        wal.retention().unregister(member);
    }

    /**
     * Records whether any member of the shard group is outside the in-sync set. If so, the log is
     * not trimmed early after a burst.
     */
    public void setLaggingMember(boolean lagging) {
        wal.retention().setLaggingMember(lagging);
    }

    private void requireExternalCommitRule() {
        if (rule() instanceof CommitRule.WhenDurable) {
            throw new IllegalStateException(
                    "not allowed on a standalone node, where entries are committed as soon as they"
                            + " are durable");
        }
    }
}
