package io.lynse.shard.replication;

import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Lsn;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Detects that the primary was restored from an old copy of its disk. Every member that was in sync
 * when the epoch began had all entries committed until then, and so should the primary (rule 11).
 * If such a member has applied entries that the primary lacks, the primary has lost them.
 *
 * <p>A forced promotion may lose entries, but it marks all other members stale, so their reports
 * are not considered. Owned by one {@link ReplicaRepair}.
 */
final class StaleDiskDetector {

    /** What a member's report reveals about the primary's log. */
    enum Finding {
        /** The report shows no entry that the primary lacks. */
        COMPLETE,
        /** The member has every entry that the primary has committed, and has applied more. */
        PRIMARY_BEHIND,
        /**
         * The primary lacks entries, but has committed different ones in this epoch. Neither log is
         * complete.
         */
        FORKED
    }

    private final Set<MemberImage> inSyncAtPromotion;
    private final Lsn committedAtPromotion;
    private final Set<MemberImage> forked = new LinkedHashSet<>();
    private Lsn forkedAt = Lsn.NONE;
    private @Nullable MemberImage memberAhead;

    /**
     * Creates a detector for one epoch.
     *
     * @param committedAtPromotion the committed LSN according to the primary's own disk
     */
    StaleDiskDetector(ShardGroupImage promotion, Lsn committedAtPromotion) {
        inSyncAtPromotion = new HashSet<>(promotion.activeMembers());
        this.committedAtPromotion = committedAtPromotion;
    }

    /**
     * Checks a member's report against the primary's log.
     *
     * @param keep the last LSN that the member's log shares with the primary's
     * @param applied the member's applied LSN
     * @param committed the primary's committed LSN
     */
    Finding check(MemberImage member, Lsn keep, Lsn applied, Lsn committed, Effects out) {
        // If the member lacks an entry that the primary's disk records as committed, the member has
        // the old disk, from before a forced promotion.
        if (!inSyncAtPromotion.contains(member)
                || keep.compareTo(applied) >= 0
                || keep.compareTo(committedAtPromotion) < 0) {
            forget(member);
            return Finding.COMPLETE;
        }
        if (keep.compareTo(committed) >= 0) {
            if (memberAhead == null) memberAhead = member;
            return Finding.PRIMARY_BEHIND;
        }
        forkedAt = keep;
        if (forked.add(member)) {
            out.add(
                    Effect.LogMessage.urgent(
                            "replica has applied LSN "
                                    + keep.next()
                                    + " to "
                                    + applied
                                    + ", where this primary has committed different entries; an"
                                    + " operator must choose the replica to rebuild",
                            member));
        }
        return Finding.FORKED;
    }

    /** Returns the member that should be the primary instead, or null if there is none. */
    @Nullable MemberImage memberAhead() {
        return memberAhead;
    }

    /**
     * Returns the members that have applied entries that the primary lacks, and lack entries that
     * it has committed. Returns null if there are none.
     */
    @Nullable Divergence fork() {
        return forked.isEmpty()
                ? null
                : new Divergence(
                        forkedAt,
                        forked,
                        "all writes after this LSN, because the primary started from an old copy of"
                                + " its disk");
    }

    /** Forgets a member whose data is marked for rebuild, or that has left the group. */
    void forget(MemberImage member) {
        forked.remove(member);
        if (member.equals(memberAhead)) memberAhead = null;
    }
}
