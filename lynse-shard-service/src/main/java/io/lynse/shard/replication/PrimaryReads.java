package io.lynse.shard.replication;

import io.lynse.error.LynseError;
import io.lynse.metadata.MemberImage;
import io.lynse.model.cluster.Lsn;
import io.lynse.shard.membership.Fence;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The pending reads of a primary. No read is served before the inherited log is applied, because
 * that log may contain writes that an earlier primary acknowledged.
 *
 * <p>A strong read also waits until every in-sync member has confirmed, after the read arrived,
 * that it knows no higher epoch. Any new primary would be one of those members. Owned by one {@link
 * Primary}.
 */
final class PrimaryReads {

    /**
     * A pending read.
     *
     * @param round the round that must be confirmed, or 0 if the read needs no confirmation
     * @param since when that round was first requested
     */
    private record PendingRead(long request, long deadlineNanos, long round, long since) {}

    private final Fence fence;
    private final Lsn inherited;
    private final List<PendingRead> pending = new ArrayList<>();
    // The last round that each member has confirmed.
    private final Map<MemberImage, Long> confirmedRounds = new HashMap<>();
    private long round;

    PrimaryReads(Fence fence, Lsn inherited) {
        this.fence = fence;
        this.inherited = inherited;
    }

    boolean isEmpty() {
        return pending.isEmpty();
    }

    void add(Event.Read read) {
        pending.add(new PendingRead(read.request(), read.deadlineNanos(), 0, 0));
    }

    void addStrong(
            Event.Read read,
            InSyncSet inSyncSet,
            Collection<FollowerProgress> streams,
            MemberImage self,
            long now,
            Effects out) {
        pending.add(new PendingRead(read.request(), read.deadlineNanos(), ++round, now));
        requestConfirmations(streams, inSyncSet, self, out);
    }

    void confirmedRounds(MemberImage member, long upTo) {
        confirmedRounds.merge(member, upTo, Math::max);
    }

    /** Returns whether a read has waited at least the given time for this member's confirmation. */
    boolean hasWaitedFor(MemberImage member, Duration timeout, long now) {
        long confirmedRound = confirmedRounds.getOrDefault(member, 0L);
        return pending.stream()
                .anyMatch(read ->
                        read.round > confirmedRound && now - read.since >= timeout.toNanos());
    }

    void serveReady(InSyncSet inSyncSet, MemberImage self, Lsn applied, Effects out) {
        if (applied.compareTo(inherited) < 0) return;
        long minRound = round;
        for (MemberImage member : inSyncSet.members()) {
            if (!member.equals(self)) {
                minRound = Math.min(minRound, confirmedRounds.getOrDefault(member, 0L));
            }
        }
        long confirmedByAll = minRound;
        pending.removeIf(read -> {
            if (read.round > confirmedByAll) return false;
            out.reply(read.request, new RequestResult.Readable(applied));
            return true;
        });
    }

    void retryConfirmations(
            boolean due,
            Collection<FollowerProgress> streams,
            InSyncSet inSyncSet,
            MemberImage self,
            Effects out) {
        if (due && pending.stream().anyMatch(read -> read.round > 0)) {
            requestConfirmations(streams, inSyncSet, self, out);
        }
    }

    void expire(long now, Effects out) {
        pending.removeIf(read -> {
            if (read.deadlineNanos - now > 0) return false;
            out.reply(
                    read.request,
                    new RequestResult.Unknown("the primary could not confirm the read in time"));
            return true;
        });
    }

    void rejectAll(String reason, Effects out) {
        for (PendingRead read : pending) {
            out.reply(
                    read.request,
                    new RequestResult.Rejected(new LynseError.NotPrimary(fence.group(), reason)));
        }
        pending.clear();
    }

    private void requestConfirmations(
            Collection<FollowerProgress> streams,
            InSyncSet inSyncSet,
            MemberImage self,
            Effects out) {
        for (FollowerProgress stream : streams) {
            if (inSyncSet.contains(stream.member()) && !stream.member().equals(self)) {
                out.send(
                        stream.member(),
                        new ReplicationMessage.ConfirmEpoch(fence, stream.streamNumber(), round));
            }
        }
    }
}
