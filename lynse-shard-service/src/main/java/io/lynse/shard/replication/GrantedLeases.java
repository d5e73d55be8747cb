package io.lynse.shard.replication;

import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Lsn;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.replication.ReplicationMessage.LeaseHolders;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;

/**
 * The {@linkplain ReadLease read leases} that a primary must honor: its own grants, and those of
 * its predecessor. No entry is committed that a holder lacks, whether or not that holder is still
 * in the in-sync set or in the group (rules 15 and 16 of docs/internals/replication.md).
 *
 * <p>Owned by one {@link Primary}.
 */
final class GrantedLeases {

    private static final long HONORED_NANOS = ReadLease.HONORED_FOR.toNanos();

    /** Precedes every stream of this epoch. */
    private static final long EARLIER_EPOCH = 0;

    private record Grant(long stream, long untilNanos) {}

    private final MemberImage self;
    private final Fence fence;
    private final FollowerTracker followers;
    private final Map<MemberImage, Grant> grants = new LinkedHashMap<>();

    private boolean enabled;
    private boolean granting;
    // The replicas that are active at the known version of the group.
    private List<MemberImage> eligible = List.of();
    private long version;
    // Until then, members that this primary does not know may hold a lease.
    private @Nullable Long unknownHoldersUntilNanos;

    GrantedLeases(
            MemberImage self, Fence fence, FollowerTracker followers, ShardGroupImage promotion) {
        this.self = self;
        this.fence = fence;
        this.followers = followers;
        setGroup(promotion);
    }

    /**
     * Honors the leases of earlier epochs. Call this before the first commit.
     *
     * @param announced the last announcement that this member has received, or null
     * @param lastGrantNanos the latest time at which the predecessor can have granted a lease
     */
    void inherit(@Nullable LeaseHolders announced, long lastGrantNanos, long now, Effects out) {
        long untilNanos = lastGrantNanos + HONORED_NANOS;
        if (now - untilNanos >= 0) return;
        // If the promotion is the only change since the announcement, the predecessor never learns
        // of another eligible member.
        if (announced == null
                || !announced.epoch().next().equals(fence.epoch())
                || announced.version() + 1 != version) {
            unknownHoldersUntilNanos = untilNanos;
            out.add(
                    new Effect.LogMessage(
                            "delaying commits by "
                                    + Duration.ofNanos(untilNanos - now).toMillis()
                                    + " ms, because replicas may hold read leases of an earlier"
                                    + " epoch",
                            null));
            return;
        }
        for (MemberImage member : announced.members()) {
            if (!member.equals(self)) grants.put(member, new Grant(EARLIER_EPOCH, untilNanos));
        }
    }

    /**
     * Starts the announcements, which every member now understands.
     *
     * @param grant whether this primary also grants leases
     */
    void enable(boolean grant, Effects out) {
        enabled = true;
        granting = grant;
        announce(out);
    }

    void onGroupChanged(ShardGroupImage group, Effects out) {
        setGroup(group);
        announce(out);
    }

    private void setGroup(ShardGroupImage group) {
        version = group.version();
        eligible = group.activeMembers().stream().filter(member -> !member.equals(self)).toList();
    }

    /** Grants a lease if the member is eligible, and returns whether it is. */
    boolean tryGrant(FollowerProgress stream, long now) {
        if (!granting || !eligible.contains(stream.member())) return false;
        grants.put(stream.member(), new Grant(stream.streamNumber(), now + HONORED_NANOS));
        return true;
    }

    /**
     * Records that a member holds no lease from this stream or an earlier one, and returns whether
     * a lease has ended.
     */
    boolean release(MemberImage member, long upToStream, Effects out) {
        Grant grant = grants.get(member);
        if (grant == null || grant.stream > upToStream) return false;
        grants.remove(member);
        if (!eligible.contains(member)) announce(out);
        return true;
    }

    /** Removes the expired leases, and returns whether there were any. */
    boolean expire(long now, Effects out) {
        if (grants.isEmpty() && unknownHoldersUntilNanos == null) return false;
        List<MemberImage> before = possibleHolders();
        boolean expired = grants.values().removeIf(grant -> now - grant.untilNanos >= 0);
        if (unknownHoldersUntilNanos != null && now - unknownHoldersUntilNanos >= 0) {
            unknownHoldersUntilNanos = null;
            announce(out);
            return true;
        }
        if (!before.equals(possibleHolders())) announce(out);
        return expired;
    }

    /** Limits a commit LSN to the entries that every holder has on disk. */
    Lsn limitCommit(Lsn commitLsn) {
        return unknownHoldersUntilNanos != null
                ? Lsn.NONE
                : followers.minDurable(grants.keySet(), commitLsn);
    }

    /** Tells every follower which members it must wait for if it becomes the primary. */
    void announce(Effects out) {
        for (FollowerProgress stream : followers.all()) announceTo(stream, out);
    }

    void announceTo(FollowerProgress stream, Effects out) {
        if (!enabled || unknownHoldersUntilNanos != null || !stream.isRunning()) return;
        out.send(
                stream.member(),
                new LeaseHolders(fence, stream.streamNumber(), version, possibleHolders()));
    }

    private List<MemberImage> possibleHolders() {
        var members = new LinkedHashSet<MemberImage>(granting ? eligible : List.of());
        members.addAll(grants.keySet());
        return List.copyOf(members);
    }
}
