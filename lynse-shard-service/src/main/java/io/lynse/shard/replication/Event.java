package io.lynse.shard.replication;

import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.DataIntegrity;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.membership.GroupView;

import org.jspecify.annotations.Nullable;

/** An input to {@link MemberCore}. */
public sealed interface Event {

    /**
     * A coordinator sent a view of the group.
     *
     * @param uri the address at which the coordinator knows this node
     */
    record ViewReceived(GroupView view, String uri) implements Event {}

    /**
     * The metadata returned the current state of the group, after a linearizable read or an
     * accepted or rejected proposal.
     */
    record GroupRead(ShardGroupImage group) implements Event {}

    /**
     * The metadata did not respond in time. The proposal may have been accepted, or may be accepted
     * later or never.
     */
    record GroupUnknown() implements Event {}

    /**
     * A client's write.
     *
     * @param request the id that the {@link Effect.Reply} carries
     * @param writeId the deduplication id, or null if the request is never retried
     * @param frames the number of frames in the entry
     */
    record Write(
            long request,
            Fence fence,
            @Nullable RequestKey writeId,
            Payload payload,
            int frames,
            long deadlineNanos)
            implements Event {}

    /**
     * A client's read.
     *
     * @param wallMillis the wall-clock time, which only a {@link Consistency#LEASED} read needs
     */
    record Read(
            long request, Fence fence, Consistency consistency, long deadlineNanos, long wallMillis)
            implements Event {
        public Read(long request, Fence fence, Consistency consistency, long deadlineNanos) {
            this(request, fence, consistency, deadlineNanos, 0);
        }
    }

    enum Consistency {
        /** Like {@link #DEFAULT}, but a replica with a {@link ReadLease} needs no confirmation. */
        LEASED,
        /**
         * Served by the primary, or by an in-sync replica after a confirmation from the primary.
         */
        DEFAULT,
        /** Served by the primary after the whole in-sync set has confirmed its epoch. */
        STRONG,
        /**
         * Served from the entries that the member knows to be committed, which may be outdated.
         * This is the fallback when no promotion is possible. Only a member that was in sync in its
         * latest view serves it.
         */
        UNCONFIRMED
    }

    /**
     * The log is durable up to this LSN. This event is never delivered for an fsync that was
     * requested before an {@link Effect.Truncate} or {@link Effect.InstallCheckpoint}.
     */
    record Fsynced(Lsn upTo) implements Event {}

    record Applied(Lsn lsn, @Nullable RequestKey writeId, Outcome outcome) implements Event {}

    /**
     * A checksum entry was applied, and this is the checksum of the state at that entry. This event
     * is never delivered for a state from before an {@link Effect.InstallCheckpoint}.
     */
    record ChecksumComputed(Lsn lsn, Checksum checksum) implements Event {}

    /**
     * All local files and rows were verified after the checksum at this LSN was computed, and are
     * intact.
     */
    record Verified(Lsn lsn) implements Event {}

    /**
     * The local data is corrupt, or an operator has marked it for rebuild. This is also the first
     * event on a node that starts with such data.
     *
     * @param state any state except intact; if the data is lost, the core discards the log state
     *     that it was created with
     */
    record CorruptionDetected(DataIntegrity state, String reason) implements Event {}

    /** An fsync or a disk write failed. The operation is never retried. */
    record DiskFailed(String reason) implements Event {}

    record Received(MemberImage from, ReplicationMessage message) implements Event {}

    /** A new connection to the member was refused, so no process listens at its address. */
    record ConnectionRefused(MemberImage to) implements Event {}

    /** The log deleted the entries before this LSN. */
    record Trimmed(Lsn first) implements Event {}

    /**
     * The requested checkpoint is complete and staged.
     *
     * @param found the log state that this node will have after installing the checkpoint
     */
    record CheckpointFetched(Epoch epoch, long stream, MemberLog.Recovered found)
            implements Event {}

    /**
     * Starts or cancels a planned switchover. During a switchover the primary rejects new writes,
     * so that all entries become committed.
     *
     * @param begin true to start the switchover, false to cancel it
     */
    record HandOver(boolean begin) implements Event {}

    /**
     * The cluster's format level permits read leases. This event must precede the first view of
     * that level, because a new primary must honor the leases of its predecessor.
     */
    record LeasesEnabled() implements Event {}

    /** The member is about to stop. It returns its read lease, and requests no other. */
    record Stopping() implements Event {}

    /** Time has passed. See {@link MemberCore#nextTickNanos}. */
    record Tick() implements Event {}
}
