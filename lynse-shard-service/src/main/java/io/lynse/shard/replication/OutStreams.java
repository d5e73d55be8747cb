package io.lynse.shard.replication;

import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.Lsn;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.replication.ReplicationMessage.Commit;
import io.lynse.shard.replication.ReplicationMessage.Hello;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The primary's replication streams, one for each other member that is bound to a node id. Owned by one {@link Primary}. */
final class OutStreams {

    private final ReplicationSettings settings;
    private final MemberImage self;
    private final Fence fence;
    private final Map<MemberImage, OutStream> byMember = new LinkedHashMap<>();
    private long last;

    OutStreams(ReplicationSettings settings, MemberImage self, Fence fence) {
        this.settings = settings;
        this.self = self;
        this.fence = fence;
    }

    Collection<OutStream> all() {
        return byMember.values();
    }

    /** Returns the member's stream, or null. A different node id at the same address is a different member (rule 6). */
    @Nullable OutStream to(MemberImage member) {
        return byMember.get(member);
    }

    /** Starts streams to new members, and stops the streams of members that have left the group. */
    void follow(ShardGroupImage group, long now, Effects out) {
        var others = new LinkedHashSet<>(group.members());
        others.remove(self);
        others.removeIf(member -> !member.bound());
        for (MemberImage gone : List.copyOf(byMember.keySet())) {
            if (others.contains(gone)) continue;
            byMember.remove(gone);
            out.add(new Effect.StopShipping(gone));
        }
        for (MemberImage member : others) {
            if (byMember.containsKey(member)) continue;
            var stream = new OutStream(member, 0, now);
            byMember.put(member, stream);
            greet(stream, now, out);
        }
    }

    /**
     * Returns the highest LSN that is durable on all the given members.
     *
     * @param own the primary's own durable LSN
     */
    Lsn everywhere(Set<MemberImage> counted, Lsn own) {
        Lsn everywhere = own;
        for (MemberImage member : counted) {
            if (member.equals(self)) continue;
            OutStream stream = byMember.get(member);
            everywhere = EpochHistory.earlier(everywhere, stream == null ? Lsn.NONE : stream.durable());
        }
        return everywhere;
    }

    void tell(Lsn committed, Effects out) {
        for (OutStream stream : all()) {
            if (stream.running()) out.send(stream.member(), new Commit(fence, stream.number(), committed));
        }
    }

    /**
     * Sends heartbeats, and resends entries on stalled streams. Restarts a stream if its member is unresponsive or needs an entry that was trimmed. In the second case, the member's report shows that it needs a snapshot.
     *
     * @param beat whether a heartbeat is due
     * @param first the first LSN that the log retains
     */
    void keepUp(boolean beat, Lsn committed, Lsn first, Lsn end, long now, Effects out) {
        for (OutStream stream : all()) {
            boolean overtaken = stream.running() && stream.next().compareTo(first) < 0;
            if (overtaken || isSilent(stream, now)) greet(stream, now, out);
            else if (beat && stream.phase() != OutStream.Phase.GONE) out.send(stream.member(), new Commit(fence, stream.number(), committed));
            boolean stalls = stream.running() && stream.next().compareTo(end) <= 0 && now - stream.movedAt() >= settings.retry().toNanos();
            if (stalls) ship(stream, stream.next(), now, out);
        }
    }

    /** Sends the log from the given LSN, at most once per retry interval for the same LSN. */
    void ship(OutStream stream, Lsn from, long now, Effects out) {
        if (stream.ships(from, now, settings.retry().toNanos())) out.add(new Effect.Ship(stream.member(), fence, stream.number(), from));
    }

    void stop(Effects out) {
        for (OutStream stream : all()) out.add(new Effect.StopShipping(stream.member()));
    }

    /** Returns whether the stream has timed out. A running stream has a longer timeout, because a restart discards a partly received entry. */
    private boolean isSilent(OutStream stream, long now) {
        long silence = now - stream.heardAt();
        return switch (stream.phase()) {
            case GREETED, GONE -> silence >= settings.retry().toNanos();
            case RUNNING -> silence >= 2 * settings.replicationTimeout().toNanos();
            case TAKING_FILES -> silence >= settings.filesTimeout().toNanos();
        };
    }

    private void greet(OutStream stream, long now, Effects out) {
        if (stream.running()) out.add(new Effect.StopShipping(stream.member()));
        stream.greet(++last, now);
        out.send(stream.member(), new Hello(fence, stream.number(), stream.member()));
    }
}
