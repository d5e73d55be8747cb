package io.lynse.shard.replication;

import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Lsn;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.replication.ReplicationMessage.Commit;
import io.lynse.shard.replication.ReplicationMessage.Hello;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The primary's replication streams, one for each other member that is bound to a node id. Owned by
 * one {@link Primary}.
 */
final class FollowerTracker {

    private final ReplicationSettings settings;
    private final MemberImage self;
    private final Fence fence;
    private final Map<MemberImage, FollowerProgress> byMember = new LinkedHashMap<>();
    private long lastStreamNumber;

    FollowerTracker(ReplicationSettings settings, MemberImage self, Fence fence) {
        this.settings = settings;
        this.self = self;
        this.fence = fence;
    }

    Collection<FollowerProgress> all() {
        return byMember.values();
    }

    /**
     * Returns the member's stream, or null. A different node id at the same address is a different
     * member (rule 6).
     */
    @Nullable FollowerProgress streamOf(MemberImage member) {
        return byMember.get(member);
    }

    /** Starts streams to new members, and stops the streams of members that have left the group. */
    void updateMembers(ShardGroupImage group, long now, Effects out) {
        var others = new LinkedHashSet<>(group.members());
        others.remove(self);
        others.removeIf(member -> !member.bound());
        for (MemberImage previous : List.copyOf(byMember.keySet())) {
            if (others.contains(previous)) continue;
            byMember.remove(previous);
            out.add(new Effect.StopShipping(previous));
        }
        for (MemberImage member : others) {
            if (byMember.containsKey(member)) continue;
            var stream = new FollowerProgress(member, 0, now);
            byMember.put(member, stream);
            startStream(stream, now, out);
        }
    }

    /**
     * Returns the highest LSN that is durable on all the given members.
     *
     * @param primaryDurable the primary's own durable LSN
     */
    Lsn minDurable(Set<MemberImage> inSync, Lsn primaryDurable) {
        Lsn minDurable = primaryDurable;
        for (MemberImage member : inSync) {
            if (member.equals(self)) continue;
            FollowerProgress stream = byMember.get(member);
            minDurable = EpochHistory.min(minDurable, stream == null ? Lsn.NONE : stream.durable());
        }
        return minDurable;
    }

    /** Returns whether every member has the log up to its end, and no stream times out by then. */
    boolean isIdleUntil(long nanos, Lsn end) {
        for (FollowerProgress stream : all()) {
            if (!stream.isRunning()
                    || !stream.durable().equals(end)
                    || isUnresponsive(stream, nanos)) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether every member has accepted the idle interval and is still responding. */
    boolean allAcceptIdleInterval(long now) {
        for (FollowerProgress stream : all()) {
            if (!stream.isIdle() || settings.isHeartbeatOverdue(stream.silenceNanos(now))) {
                return false;
            }
        }
        return true;
    }

    void announceCommit(Lsn committed, Effects out) {
        for (FollowerProgress stream : all()) {
            if (stream.isRunning()) {
                out.send(stream.member(), new Commit(fence, stream.streamNumber(), committed));
            }
        }
    }

    /**
     * Sends heartbeats, and resends entries on stalled streams. Restarts a stream if its member is
     * unresponsive or needs an entry that was trimmed. In the second case, the member's report
     * shows that it needs a checkpoint.
     *
     * @param heartbeatDue whether a heartbeat is due
     * @param idle whether a heartbeat offers the idle interval
     * @param first the first LSN that the log retains
     */
    void tick(
            boolean heartbeatDue,
            boolean idle,
            Lsn committed,
            Lsn first,
            Lsn end,
            long now,
            Effects out) {
        for (FollowerProgress stream : all()) {
            boolean needsTrimmedEntry = stream.isRunning() && stream.next().compareTo(first) < 0;
            if (needsTrimmedEntry || isUnresponsive(stream, now)) {
                startStream(stream, now, out);
            } else if (heartbeatDue && stream.phase() != FollowerProgress.Phase.CORRUPT) {
                out.send(
                        stream.member(), new Commit(fence, stream.streamNumber(), committed, idle));
            }
            boolean stalled =
                    stream.isRunning()
                            && stream.next().compareTo(end) <= 0
                            && now - stream.lastProgressAtNanos() >= settings.retry().toNanos();
            if (stalled) ship(stream, stream.next(), now, out);
        }
    }

    /** Sends the log from the given LSN, at most once per retry interval for the same LSN. */
    void ship(FollowerProgress stream, Lsn from, long now, Effects out) {
        if (stream.tryShip(from, now, settings.retry().toNanos())) {
            out.add(new Effect.Ship(stream.member(), fence, stream.streamNumber(), from));
        }
    }

    void stop(Effects out) {
        for (FollowerProgress stream : all()) out.add(new Effect.StopShipping(stream.member()));
    }

    /**
     * Returns whether the stream has timed out. A running stream has a longer timeout, because a
     * restart discards a partly received entry.
     */
    private boolean isUnresponsive(FollowerProgress stream, long now) {
        long idleNanos = now - stream.streamActiveAtNanos();
        return switch (stream.phase()) {
            case AWAITING_REPORT, CORRUPT -> idleNanos >= settings.retry().toNanos();
            case RUNNING -> stream.silenceNanos(now) >= 2 * settings.replicationTimeout().toNanos();
            case FETCHING_CHECKPOINT -> idleNanos >= settings.transferTimeout().toNanos();
        };
    }

    private void startStream(FollowerProgress stream, long now, Effects out) {
        if (stream.isRunning()) out.add(new Effect.StopShipping(stream.member()));
        stream.restart(++lastStreamNumber, now);
        out.send(stream.member(), new Hello(fence, stream.streamNumber(), stream.member()));
    }
}
