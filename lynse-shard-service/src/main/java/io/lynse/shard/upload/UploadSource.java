package io.lynse.shard.upload;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ReplicaState;
import io.lynse.model.cluster.DataIntegrity;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.request.Deadline;
import io.lynse.model.version.FormatLevel;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.membership.NodeMembership;
import io.lynse.shard.membership.PersistentState.Assignment;
import io.lynse.shard.replica.MemberDriver;
import io.lynse.shard.replication.MemberReport;
import io.lynse.shard.upload.RestorePointPolicy.LocalHistory;
import io.lynse.storage.LocalReplica;
import io.lynse.storage.apply.ReplicatedLog;
import io.lynse.storage.log.LogFrame;
import io.lynse.storage.log.LogReader;
import io.lynse.storage.log.LogTrimmedException;
import io.lynse.storage.transfer.CheckpointLease;
import io.lynse.wire.v1.EntryType;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;

/** The member whose data is uploaded: its role, its log and its checkpoints. Thread-safe. */
final class UploadSource implements AutoCloseable {
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private final LocalReplica storage;
    private final NodeMembership membership;
    private final MemberDriver member;
    private final Lsn appliedAtStart;
    private final ReentrantLock storageLock = new ReentrantLock();
    private volatile boolean closed;

    UploadSource(LocalReplica storage, NodeMembership membership, MemberDriver member) {
        this.storage = storage;
        this.membership = membership;
        this.member = member;
        appliedAtStart = storage.appliedLsn();
    }

    /**
     * Returns where this member must upload, or null if it must not. Never blocks.
     *
     * @param evenIfEmpty an empty standalone node normally uploads nothing, because it may be a
     *     shard node that has not joined its cluster yet
     */
    @Nullable UploadTarget target(boolean evenIfEmpty) {
        if (closed || membership.isRestoring()) return null;
        Assignment assignment = assignment();
        if (assignment == null) {
            boolean empty =
                    storage.appliedLsn().equals(Lsn.NONE) && storage.quarantineReason() == null;
            return empty && !evenIfEmpty ? null : UploadTarget.standalone(storage.nodeId().value());
        }
        Fence fence = member.servingFence();
        return fence == null
                ? null
                : new UploadTarget(assignment.view().clusterId(), fence.group(), fence.epoch());
    }

    /** Throws Unavailable unless this member still writes to the target. Never blocks. */
    void requireTarget(UploadTarget expected) {
        if (!expected.equals(target(true))) {
            throw unavailable("this node is stopping, or is no longer the primary");
        }
    }

    /** Returns whether the upgrade that has added a format level is finalized. */
    boolean allows(FormatLevel level) {
        return formatLevel() >= level.number();
    }

    int formatLevel() {
        return assignment() == null ? membership.finalizedLevel() : membership.clusterLevel();
    }

    /** Returns whether another member can take over with intact data. */
    boolean hasInSyncReplica() {
        Assignment assignment = assignment();
        return assignment != null
                && assignment.view().replicas().stream()
                        .anyMatch(each -> each.state() == ReplicaState.ACTIVE);
    }

    /**
     * Starts a scrub, so that the member reports its corruption without waiting for the next pass.
     */
    void requestScrub() {
        CompletableFuture<Void> _ = storage.requestScrub();
    }

    /** Throws Unavailable if the member's data may be wrong. */
    void requireIntact() {
        MemberReport report = member.probe(null, "", Deadline.after(STATUS_TIMEOUT)).report();
        // No failover can repair the only member. Its lease still refuses a corrupt collection.
        boolean irreparable = report.integrity() == DataIntegrity.CORRUPT && !hasInSyncReplica();
        if (report.integrity() != DataIntegrity.INTACT && !irreparable) {
            throw unavailable("this member's data is not intact: " + report.problem());
        }
        if (report.divergence() != null) {
            throw unavailable(
                    "the members of the group have different rows; uploads resume after the"
                            + " incorrect member is rebuilt");
        }
    }

    /** Returns the entry up to which later checkpoints have no erased data. Blocks. */
    Lsn erasedLsn() {
        storageLock.lock();
        try {
            if (closed) throw unavailable("this node is stopping");
            return storage.requireStore().measureErasedLsn();
        } finally {
            storageLock.unlock();
        }
    }

    Lsn lastChange() {
        return storage.lastChangeLsn();
    }

    /** Returns the log to compare with a restore point that another primary has uploaded. */
    LocalHistory history() {
        ReplicatedLog log = storage.log();
        Assignment assignment = assignment();
        // A standalone node's upload epochs are unrelated to the epochs of its log.
        if (assignment == null) return new LocalHistory(log.firstLsn(), appliedAtStart, List.of());
        // With asynchronous replication, a normal failover can assign an LSN again.
        return new LocalHistory(
                log.firstLsn(), log.appliedLsn(), isAsynchronous() ? List.of() : log.epochs());
    }

    /** Returns whether a restore point is known to be a state of this member's history. */
    boolean isInHistory(Epoch uploadedIn, Lsn restorePoint) {
        if (assignment() == null) return true;
        ReplicatedLog log = storage.log();
        return RestorePointPolicy.isInHistory(
                uploadedIn,
                restorePoint,
                new LocalHistory(log.firstLsn(), log.appliedLsn(), log.epochs()));
    }

    boolean isAsynchronous() {
        Assignment assignment = assignment();
        return assignment != null && !assignment.view().durability().synchronous();
    }

    /** Returns whether the log shows that only checksum entries are between the two LSNs. */
    boolean hasOnlyChecksums(Lsn after, Lsn upTo) {
        if (upTo.compareTo(after) <= 0) return true;
        try (LogReader reader = storage.log().read(after.next())) {
            while (reader.nextLsn().compareTo(upTo) <= 0) {
                LogFrame frame = reader.nextFrame();
                if (frame == null || frame.type() != EntryType.SUM_ROWS_VALUE) return false;
            }
            return true;
        } catch (LogTrimmedException trimmed) {
            return false;
        }
    }

    /** Takes a checkpoint. The storage ends the lease when it closes. */
    CheckpointLease lease() {
        storageLock.lock();
        try {
            if (closed) throw unavailable("this node is stopping");
            return storage.leaseCheckpointFor("the object store");
        } finally {
            storageLock.unlock();
        }
    }

    /** Waits for a running checkpoint, which must not overlap with closing the storage. */
    @Override
    public void close() {
        storageLock.lock();
        try {
            closed = true;
        } finally {
            storageLock.unlock();
        }
    }

    private @Nullable Assignment assignment() {
        return membership.state().persistent().assignment();
    }

    static LynseException unavailable(String reason) {
        return new LynseException(new LynseError.Unavailable(reason, RETRY_AFTER));
    }
}
