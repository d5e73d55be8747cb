package io.lynse.coordinator.failover;

import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Tracks which members have seen a committed forced promotion.
 *
 * <p>The new primary need not be in the old in-sync set. The members of the old epoch can therefore
 * keep acknowledging writes until they see the new epoch, and those writes are lost too. The
 * response to the operator lists the members that have not confirmed.
 *
 * @param unconfirmed members that may still acknowledge writes in an earlier epoch
 */
public record ForcedPromotion(
        ShardGroupId group, MemberImage primary, Epoch epoch, Set<MemberImage> unconfirmed) {

    public ForcedPromotion {
        unconfirmed = Collections.unmodifiableSet(new LinkedHashSet<>(unconfirmed));
    }

    /**
     * Starts tracking, with every bound member unconfirmed.
     *
     * @param after the group after the promotion
     */
    public static ForcedPromotion of(ShardGroupImage after) {
        List<MemberImage> boundMembers =
                after.members().stream().filter(MemberImage::bound).toList();
        return new ForcedPromotion(
                after.id(), after.primary(), after.epoch(), new LinkedHashSet<>(boundMembers));
    }

    /**
     * Records a member's report. The member is confirmed if it has seen the new epoch.
     *
     * @param seen the highest epoch that the member has persisted
     */
    public ForcedPromotion withReport(MemberImage member, Epoch seen) {
        if (seen.compareTo(epoch) < 0) return this;
        var remaining = new LinkedHashSet<>(unconfirmed);
        remaining.remove(member);
        return new ForcedPromotion(group, primary, epoch, remaining);
    }

    public boolean isConfirmedByAll() {
        return unconfirmed.isEmpty();
    }

    /** Returns a one-line summary for the audit log. */
    public String auditSummary() {
        String summary =
                "shard group "
                        + group
                        + ": "
                        + primary
                        + " was force-promoted to epoch "
                        + epoch
                        + "; writes that it lacks are lost";
        if (isConfirmedByAll()) return summary;
        var names =
                unconfirmed.stream()
                        .map(MemberImage::toString)
                        .collect(Collectors.toCollection(TreeSet::new));
        return summary
                + ", as are writes that these members acknowledge before they see the new epoch: "
                + String.join(", ", names);
    }
}
