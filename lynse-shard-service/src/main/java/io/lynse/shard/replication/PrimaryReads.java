package io.lynse.shard.replication;

import io.lynse.error.LynseError;
import io.lynse.metadata.MemberImage;
import io.lynse.model.Lsn;
import io.lynse.shard.membership.Fence;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The pending reads of a primary. No read is served before the inherited log is applied, because that log may contain writes that an earlier primary acknowledged.
 * <p>A strong read also waits until every in-sync member has confirmed, after the read arrived, that it knows no higher epoch. Any new primary would be one of those members. Owned by one {@link Primary}.
 */
final class PrimaryReads {

    /**
     * A pending read.
     *
     * @param round the round that must be confirmed, or 0 if the read needs no confirmation
     * @param since when that round was first requested
     */
    private record Waiting(long request, long deadlineNanos, long round, long since) {}

    private final Fence fence;
    private final Lsn inherited;
    private final List<Waiting> waiting = new ArrayList<>();
    private final Map<MemberImage, Long> confirmed = new HashMap<>(); // the last round that each member has confirmed
    private long round;

    PrimaryReads(Fence fence, Lsn inherited) {
        this.fence = fence;
        this.inherited = inherited;
    }

    void add(Event.Read read) {
        waiting.add(new Waiting(read.request(), read.deadlineNanos(), 0, 0));
    }

    void addStrong(Event.Read read, ActiveSet set, Collection<OutStream> streams, MemberImage self, long now, Effects out) {
        waiting.add(new Waiting(read.request(), read.deadlineNanos(), ++round, now));
        ask(streams, set, self, out);
    }

    void confirmed(MemberImage member, long upTo) {
        confirmed.merge(member, upTo, Math::max);
    }

    /** Returns whether a read has waited at least the given time for this member's confirmation. */
    boolean hasWaitedFor(MemberImage member, Duration time, long now) {
        long heard = confirmed.getOrDefault(member, 0L);
        return waiting.stream().anyMatch(read -> read.round > heard && now - read.since >= time.toNanos());
    }

    void settle(ActiveSet set, MemberImage self, Lsn applied, Effects out) {
        if (applied.compareTo(inherited) < 0) return;
        long everywhere = round;
        for (MemberImage member : set.counted()) {
            if (!member.equals(self)) everywhere = Math.min(everywhere, confirmed.getOrDefault(member, 0L));
        }
        long settled = everywhere;
        waiting.removeIf(read -> {
            if (read.round > settled) return false;
            out.reply(read.request, new Answer.Readable(applied));
            return true;
        });
    }

    void askAgain(boolean due, Collection<OutStream> streams, ActiveSet set, MemberImage self, Effects out) {
        if (due && waiting.stream().anyMatch(read -> read.round > 0)) ask(streams, set, self, out);
    }

    void expire(long now, Effects out) {
        waiting.removeIf(read -> {
            if (read.deadlineNanos - now > 0) return false;
            out.reply(read.request, new Answer.Unknown("the primary could not confirm the read in time"));
            return true;
        });
    }

    void giveUp(String reason, Effects out) {
        for (Waiting read : waiting) out.reply(read.request, new Answer.Refused(new LynseError.NotPrimary(fence.group(), reason)));
        waiting.clear();
    }

    private void ask(Collection<OutStream> streams, ActiveSet set, MemberImage self, Effects out) {
        for (OutStream stream : streams) {
            if (set.counts(stream.member()) && !stream.member().equals(self)) {
                out.send(stream.member(), new ReplicationMessage.StillPrimary(fence, stream.number(), round));
            }
        }
    }
}
