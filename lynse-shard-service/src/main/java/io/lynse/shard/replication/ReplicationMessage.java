package io.lynse.shard.replication;

import io.lynse.metadata.MemberImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.shard.membership.Fence;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The messages between the members of a shard group. Any message may be delayed, duplicated or
 * lost. Each one identifies its group, epoch and stream. A receiver in another epoch or stream
 * ignores the message or responds with {@link Fenced}.
 *
 * <p>A stream connects the primary to one member. It starts with {@code Hello}, {@code Report} and
 * {@code Accept}, which is its only truncation (rule 5). The primary then sends {@code Frame} and
 * {@code Commit}, and the follower sends {@code Ack}.
 */
public sealed interface ReplicationMessage {

    /** Returns the group and the sender's epoch. */
    Fence fence();

    default Epoch epoch() {
        return fence().epoch();
    }

    /**
     * The primary starts a stream, which invalidates all earlier streams.
     *
     * @param to the member that the primary expects at this address
     */
    record Hello(Fence fence, long stream, MemberImage to) implements ReplicationMessage {}

    /**
     * The follower describes its log. It has persisted the stream's epoch before sending this
     * message.
     *
     * @param applied the highest LSN that is applied or submitted for applying; entries up to it
     *     cannot be truncated
     */
    record Report(Fence fence, long stream, EpochHistory history, Lsn applied)
            implements ReplicationMessage {}

    /**
     * The follower must truncate its log after {@code keep}. Replication continues from there.
     *
     * @param inherited the end of the primary's log when its epoch began
     */
    record Accept(Fence fence, long stream, Lsn keep, Lsn inherited)
            implements ReplicationMessage {}

    /**
     * The follower must fetch a checkpoint, because the primary's log lacks entries that the
     * follower needs, or the follower's data is unusable.
     */
    record CheckpointRequired(Fence fence, long stream) implements ReplicationMessage {}

    /**
     * A part of a log entry.
     *
     * @param entryEpoch the epoch in which the entry was first appended
     * @param index the position of the frame in its entry, from 0
     * @param last whether this frame completes the entry
     * @param committed the primary's committed LSN, as in {@link Commit}
     */
    record Frame(
            Fence fence,
            long stream,
            Lsn lsn,
            Epoch entryEpoch,
            int index,
            boolean last,
            @Nullable RequestKey writeId,
            Payload payload,
            Lsn committed)
            implements ReplicationMessage {}

    /**
     * The follower received a frame out of order. The primary must resend from entry {@code next}.
     */
    record Gap(Fence fence, long stream, Lsn next) implements ReplicationMessage {}

    /**
     * The primary's heartbeat, with its committed LSN.
     *
     * @param idle whether the next heartbeat may follow only after the idle interval
     */
    record Commit(Fence fence, long stream, Lsn committed, boolean idle)
            implements ReplicationMessage {
        public Commit(Fence fence, long stream, Lsn committed) {
            this(fence, stream, committed, false);
        }
    }

    /**
     * The follower acknowledges entries.
     *
     * @param durable the highest LSN that is on the follower's disk and reconciled in this epoch
     * @param next the entry that the follower is receiving
     * @param frames the frames of that entry received so far, which shows progress within a large
     *     entry
     * @param idle whether the follower accepts the idle interval that a heartbeat offered
     */
    record Ack(Fence fence, long stream, Lsn durable, Lsn next, int frames, boolean idle)
            implements ReplicationMessage {
        public Ack(Fence fence, long stream, Lsn durable, Lsn next, int frames) {
            this(fence, stream, durable, next, frames, false);
        }
    }

    /**
     * The follower's data is corrupt or marked for rebuild. Sent instead of a report, or at any
     * time after it. The follower's earlier acknowledgements are no longer valid.
     */
    record Corrupt(Fence fence, long stream) implements ReplicationMessage {}

    /**
     * The primary's checksum at an LSN. The primary repeats this request until the follower has
     * sent its final response.
     */
    record Compare(Fence fence, long stream, Lsn lsn, Checksum checksum)
            implements ReplicationMessage {}

    /**
     * The follower's checksum at an LSN.
     *
     * @param verified whether the follower has verified its files since, and found them intact
     */
    record Compared(Fence fence, long stream, Lsn lsn, Checksum checksum, boolean verified)
            implements ReplicationMessage {}

    /**
     * A majority of the voters has a different checksum at this LSN. The follower must mark its
     * data for rebuild.
     */
    record Outvoted(Fence fence, long stream, Lsn lsn) implements ReplicationMessage {}

    /**
     * The response to a message from an old epoch. It carries the highest epoch that the responder
     * has seen.
     */
    record Fenced(Fence fence) implements ReplicationMessage {}

    /**
     * The follower requests one confirmation for all its pending reads.
     *
     * @param lease whether the follower also requests a {@link ReadLease}
     */
    record ReadRequest(Fence fence, long stream, long round, boolean lease)
            implements ReplicationMessage {
        public ReadRequest(Fence fence, long stream, long round) {
            this(fence, stream, round, false);
        }
    }

    /**
     * The primary confirms that the follower is in the in-sync set, and may serve reads once it has
     * applied {@code committed}.
     *
     * @param lease whether the primary also grants a {@link ReadLease}
     */
    record ReadGrant(Fence fence, long stream, long round, Lsn committed, boolean lease)
            implements ReplicationMessage {
        public ReadGrant(Fence fence, long stream, long round, Lsn committed) {
            this(fence, stream, round, committed, false);
        }
    }

    /** The follower's process has dropped its read lease, and will request no other. */
    record LeaseReturned(Fence fence, long stream) implements ReplicationMessage {}

    /**
     * The primary announces that no other members can hold a read lease, now or later, while the
     * group has this version.
     */
    record LeaseHolders(Fence fence, long stream, long version, List<MemberImage> members)
            implements ReplicationMessage {
        public LeaseHolders {
            members = List.copyOf(members);
        }
    }

    /** The primary asks whether its epoch is still the highest, in order to serve strong reads. */
    record ConfirmEpoch(Fence fence, long stream, long round) implements ReplicationMessage {}

    record Confirmed(Fence fence, long stream, long round) implements ReplicationMessage {}
}
