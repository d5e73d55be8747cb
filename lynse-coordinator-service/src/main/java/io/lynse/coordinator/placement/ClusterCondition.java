package io.lynse.coordinator.placement;

import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.ShardGroupId;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;

/** The overall status of a cluster of equal nodes, from best to worst. */
public enum ClusterCondition {
    /**
     * Every shard group has all its members, and they respond and are in sync. Planned fills do not
     * count.
     */
    HEALTHY,
    /** Every shard group accepts writes, but a member is missing, down or not in sync. */
    DEGRADED,
    /** The metadata has no quorum, or a shard group does not accept writes. */
    DOWN;

    /** Returns the condition of the worst shard group, or {@link #DOWN} without a quorum. */
    public static ClusterCondition of(
            PlacementView view, boolean hasQuorum, Predicate<ShardGroupId> hasWorkingPrimary) {
        if (!hasQuorum) return DOWN;
        return view.image().openGroups().stream()
                .map(group -> hasWorkingPrimary.test(group.id()) ? ofGroup(view, group) : DOWN)
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    private static ClusterCondition ofGroup(PlacementView view, ShardGroupImage group) {
        List<PlacedMember> members = view.members(group);
        // One missed probe makes a member unresponsive, which is too little to report an outage.
        long alive =
                members.stream()
                        .filter(PlacedMember::inSync)
                        .filter(member -> !view.livenessOf(member.host()).isDown())
                        .count();
        if (alive < view.image().durability().minActiveMembers()) return DOWN;
        boolean complete =
                members.size() >= view.expectedMembers(group)
                        && members.stream()
                                .filter(member -> !view.isPlannedFill(member))
                                .allMatch(member -> member.inSync() && member.responsive());
        return complete ? HEALTHY : DEGRADED;
    }

    /** Returns the lower-case name that appears in JSON. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
