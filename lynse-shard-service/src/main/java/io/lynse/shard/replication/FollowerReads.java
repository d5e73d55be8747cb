package io.lynse.shard.replication;

import io.lynse.error.LynseError;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * The pending reads of a follower. The follower asks the primary to confirm that it is in the
 * in-sync set, and to return the committed LSN. One confirmation covers all reads that arrived
 * before it was requested. Each read is served once the follower has applied that LSN.
 *
 * <p>Under a lease, a read waits for the entries that the follower has acknowledged. A confirmation
 * can shorten that wait if their commit is late.
 *
 * <p>Owned by one {@link MemberCore}.
 */
final class FollowerReads {

    /**
     * A pending read.
     *
     * @param upTo the LSN that must be applied before the read is served, or null if that is not
     *     known yet
     * @param confirmed whether a confirmation is no longer useful
     */
    private record PendingRead(
            long request, long deadlineNanos, long round, @Nullable Lsn upTo, boolean confirmed) {

        PendingRead confirmedAt(Lsn committed) {
            Lsn needed = upTo == null ? committed : EpochHistory.min(upTo, committed);
            return new PendingRead(request, deadlineNanos, round, needed, true);
        }
    }

    private List<PendingRead> pending = new ArrayList<>();
    private long round;

    /** Adds a read and returns the confirmation round to request from the primary. */
    long add(Event.Read read) {
        pending.add(new PendingRead(read.request(), read.deadlineNanos(), ++round, null, false));
        return round;
    }

    /**
     * Adds a read under a lease.
     *
     * @param committed whether {@code upTo} is known to be committed
     */
    void addLeased(Event.Read read, Lsn upTo, boolean committed) {
        pending.add(
                new PendingRead(read.request(), read.deadlineNanos(), ++round, upTo, committed));
    }

    /** Returns a round that has not been requested before. */
    long nextRound() {
        return ++round;
    }

    /** Returns whether a read under a lease is waiting for a commit. */
    boolean awaitsCommit() {
        for (PendingRead read : pending) {
            if (read.upTo != null && !read.confirmed) return true;
        }
        return false;
    }

    boolean isEmpty() {
        return pending.isEmpty();
    }

    boolean hasUnconfirmed() {
        return pending.stream().anyMatch(read -> !read.confirmed);
    }

    long round() {
        return round;
    }

    /**
     * Handles a confirmation from the primary.
     *
     * @param upToRound the last round that is confirmed; reads of later rounds arrived after the
     *     confirmation was requested
     */
    void onConfirmed(long upToRound, Lsn committed, Lsn applied, Effects out) {
        pending.replaceAll(read ->
                !read.confirmed && read.round <= upToRound ? read.confirmedAt(committed) : read);
        applied(applied, out);
    }

    void applied(Lsn applied, Effects out) {
        pending.removeIf(read -> {
            if (read.upTo == null || applied.compareTo(read.upTo) < 0) return false;
            out.reply(read.request, new RequestResult.Readable(applied));
            return true;
        });
    }

    void expire(long now, Effects out) {
        pending.removeIf(read -> {
            if (read.deadlineNanos - now > 0) return false;
            out.reply(
                    read.request,
                    new RequestResult.Unknown("the primary did not confirm the read in time"));
            return true;
        });
    }

    /** Rejects all pending reads. A confirmation from another epoch is no longer valid. */
    void rejectAll(ShardGroupId group, String reason, Effects out) {
        for (PendingRead read : pending) {
            out.reply(
                    read.request,
                    new RequestResult.Rejected(new LynseError.NotPrimary(group, reason)));
        }
        pending.clear();
    }
}
