package io.lynse.shard.replication;

import io.lynse.metadata.Command;
import io.lynse.metadata.MemberImage;
import io.lynse.model.cluster.DataIntegrity;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.membership.PersistentState;

import org.jspecify.annotations.Nullable;

/**
 * An action that {@link MemberCore} asks its driver to execute. The effects of one event are
 * executed in order. {@link Persist}, {@link Truncate}, {@link InstallCheckpoint} and {@link
 * MarkForRebuild} must be durable before the next effect begins. All other effects may complete
 * asynchronously.
 */
public sealed interface Effect {

    /** Persists the member's state, before any reply that depends on it is sent (rule 12). */
    record Persist(PersistentState state) implements Effect {}

    /** Appends a client's write to the primary's log. */
    record Append(Lsn lsn, Epoch epoch, @Nullable RequestKey writeId, Payload payload, int frames)
            implements Effect {}

    /**
     * Appends a checksum entry to the primary's log. The entry changes no rows. Each member that
     * applies it computes a checksum of its state and receives {@link Event.ChecksumComputed}.
     */
    record AppendChecksum(Lsn lsn, Epoch epoch) implements Effect {}

    /**
     * Verifies all files and rows. {@link Event.Verified} or {@link Event.CorruptionDetected}
     * follows. If the next checksum entry requests a verification while one is still running, the
     * running verification satisfies both requests.
     */
    record Verify(Lsn lsn) implements Effect {}

    /**
     * Marks the local data for rebuild. The marker survives restarts until {@link
     * InstallCheckpoint}. The data is kept, and the log is not trimmed.
     */
    record MarkForRebuild(DataIntegrity state, String reason) implements Effect {}

    /** Appends a frame on a follower. The last frame of an entry adds that entry to the log. */
    record AppendFrame(ReplicationMessage.Frame frame) implements Effect {}

    /** Fsyncs the log. {@link Event.Fsynced} follows. */
    record Fsync(Lsn upTo) implements Effect {}

    /** Removes this entry, even if it is incomplete, and all later entries. */
    record Truncate(Lsn from) implements Effect {}

    /**
     * Applies the committed entries up to this LSN, in order. {@link Event.Applied} follows for
     * each entry.
     */
    record Apply(Lsn upTo) implements Effect {}

    record Send(MemberImage to, ReplicationMessage message) implements Effect {}

    /**
     * Sends the log from this LSN as frames of the stream, including entries appended later, until
     * {@link StopShipping}.
     */
    record Ship(MemberImage to, Fence fence, long stream, Lsn from) implements Effect {}

    record StopShipping(MemberImage to) implements Effect {}

    /**
     * Proposes a command to the metadata. {@link Event.GroupRead} or {@link Event.GroupUnknown}
     * follows.
     */
    record Propose(Command command) implements Effect {}

    /**
     * Reads the group from the metadata linearizably. The same events follow as for {@link
     * Propose}.
     */
    record ReadGroup() implements Effect {}

    /**
     * Fetches a checkpoint from the primary, stages it, and verifies it as {@link Verify} does.
     * {@link Event.CheckpointFetched} follows if the checkpoint is intact. The local data is not
     * changed. Failures are retried for as long as {@link MemberCore#neededCheckpoint} returns this
     * stream. During that time, the follower keeps notifying the primary that the transfer is in
     * progress.
     */
    record FetchCheckpoint(MemberImage from, Epoch epoch, long stream) implements Effect {}

    /** Atomically replaces the local data with the checkpoint that was fetched for this stream. */
    record InstallCheckpoint(Epoch epoch, long stream) implements Effect {}

    record Reply(long request, RequestResult result) implements Effect {}

    /**
     * Logs an event for operators, such as a change of role, epoch or in-sync set, or a rejected
     * message from an old epoch.
     *
     * @param member the member that the message concerns, if any
     * @param urgent whether an operator should investigate
     */
    record LogMessage(String message, @Nullable MemberImage member, boolean urgent)
            implements Effect {

        LogMessage(String message, @Nullable MemberImage member) {
            this(message, member, false);
        }

        static LogMessage urgent(String message, MemberImage member) {
            return new LogMessage(message, member, true);
        }
    }
}
