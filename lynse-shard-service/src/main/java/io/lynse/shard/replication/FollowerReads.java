package io.lynse.shard.replication;

import io.lynse.error.LynseError;
import io.lynse.model.Lsn;
import io.lynse.model.ShardGroupId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The pending reads of a follower. The follower asks the primary to confirm that it is in the in-sync set, and to return the committed LSN. One confirmation covers all reads that arrived before it was requested. Each read is served once the follower has applied that LSN.
 * <p>Owned by one {@link MemberCore}.
 */
final class FollowerReads {

    /**
     * A pending read.
     *
     * @param upTo the LSN that must be applied before the read is served, or null until the primary has confirmed the read
     */
    private record Waiting(long request, long deadlineNanos, long round, @Nullable Lsn upTo) {}

    private List<Waiting> waiting = new ArrayList<>();
    private long round;

    /** Adds a read and returns the confirmation round to request from the primary. */
    long add(Event.Read read) {
        waiting.add(new Waiting(read.request(), read.deadlineNanos(), ++round, null));
        return round;
    }

    boolean isWaiting() {
        return waiting.stream().anyMatch(read -> read.upTo == null);
    }

    long round() {
        return round;
    }

    /**
     * Handles a confirmation from the primary.
     *
     * @param upToRound the last round that is confirmed; reads of later rounds arrived after the confirmation was requested
     */
    void granted(long upToRound, Lsn committed, Lsn applied, Effects out) {
        waiting.replaceAll(read -> read.upTo == null && read.round <= upToRound ? new Waiting(read.request, read.deadlineNanos, read.round, committed) : read);
        applied(applied, out);
    }

    void applied(Lsn applied, Effects out) {
        waiting.removeIf(read -> {
            if (read.upTo == null || applied.compareTo(read.upTo) < 0) return false;
            out.reply(read.request, new Answer.Readable(applied));
            return true;
        });
    }

    void expire(long now, Effects out) {
        waiting.removeIf(read -> {
            if (read.deadlineNanos - now > 0) return false;
            out.reply(read.request, new Answer.Unknown("the primary did not confirm the read in time"));
            return true;
        });
    }

    /** Rejects all pending reads. A confirmation from another epoch is no longer valid. */
    void giveUp(ShardGroupId group, String reason, Effects out) {
        for (Waiting read : waiting) out.reply(read.request, new Answer.Refused(new LynseError.NotPrimary(group, reason)));
        waiting.clear();
    }
}
