package io.lynse.coordinator.placement;

import io.lynse.error.LynseError;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Durability;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.ReplicationFactorRules;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.ShardGroupId;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The predicted effect of another replication factor. {@link PlacementPolicy} chooses the hosts
 * later, so the sizes and the disk check are estimates.
 *
 * @param eligibleHosts the ingest hosts that are neither draining nor out
 * @param added the members to create, including the replacements that are due anyway
 * @param removed the members to delete, without those that are leaving anyway
 * @param groupsWithoutSpace the groups with a new member that fits on no host
 */
public record FactorChange(
        int previous,
        int factor,
        int eligibleHosts,
        Members added,
        Members removed,
        List<ShardGroupId> groupsWithoutSpace,
        Minimum minimum) {

    /** A number of members, and their total size. */
    public record Members(int count, long bytes) {
        private static final Members NONE = new Members(0, 0);

        private Members plus(int more, long bytesEach) {
            return more <= 0 ? this : new Members(count + more, bytes + more * bytesEach);
        }
    }

    /**
     * The values of {@code min_active_members}.
     *
     * @param next the value directly after the change
     * @param target the value once the new members are in sync
     */
    public record Minimum(int previous, int next, int target) {}

    public FactorChange {
        groupsWithoutSpace = List.copyOf(groupsWithoutSpace);
    }

    /** Predicts the effect of a factor, which must be in range. */
    public static FactorChange of(PlacementView view, int factor) {
        var disks = new DiskUse(view);
        List<HostImage> eligible = view.hosts().stream().filter(view::isEligible).toList();
        List<ShardGroupImage> largestFirst =
                view.image().groups().values().stream()
                        .sorted(Comparator.comparingLong(group -> -disks.bytesOf(group.id())))
                        .toList();
        Members added = Members.NONE;
        Members removed = Members.NONE;
        var withoutSpace = new ArrayList<ShardGroupId>();
        for (ShardGroupImage group : largestFirst) {
            List<HostImage> free = new ArrayList<>(eligible);
            for (PlacedMember member : view.members(group)) {
                if (!view.hasFailed(member)) free.remove(member.host());
            }
            int staying = eligible.size() - free.size();
            int missing = Math.min(factor - staying, free.size());
            added = added.plus(missing, disks.bytesOf(group.id()));
            removed = removed.plus(staying - factor, disks.bytesOf(group.id()));
            if (!reserve(disks, group.id(), free, missing)) withoutSpace.add(group.id());
        }
        return new FactorChange(
                view.topology().replicationFactor(),
                factor,
                eligible.size(),
                added,
                removed,
                withoutSpace,
                minimum(view, factor));
    }

    /** Reserves space for members on the hosts that have the most. Returns whether all fit. */
    private static boolean reserve(
            DiskUse disks, ShardGroupId group, List<HostImage> free, int members) {
        List<HostImage> chosen =
                free.stream()
                        .filter(host -> disks.fits(host, disks.bytesOf(group)))
                        .sorted(
                                Comparator.comparing(
                                        host -> disks.spareBytes(host).orElse(Long.MAX_VALUE),
                                        Comparator.reverseOrder()))
                        .limit(Math.max(0, members))
                        .toList();
        chosen.forEach(host -> disks.reserve(group, host));
        return chosen.size() >= members;
    }

    private static Minimum minimum(PlacementView view, int factor) {
        Durability before = view.image().durability();
        ClusterImage after =
                factor == view.topology().replicationFactor()
                        ? view.image()
                        : view.image()
                                .apply(
                                        ReplicationFactorRules.change(
                                                view.topology(), before, factor));
        int next = after.durability().minActiveMembers();
        boolean rises =
                PlacementPolicy.raisesMinimum(
                        new PlacementView(after, view.liveness(), view.responsive()));
        return new Minimum(
                before.minActiveMembers(), next, rises ? Durability.REPLICATED_MINIMUM : next);
    }

    /** Returns why a factor cannot be set even with a confirmation, or empty if it can. */
    public static Optional<LynseError> obstacle(PlacementView view, int factor) {
        long eligible = view.hosts().stream().filter(view::isEligible).count();
        if (factor <= view.topology().replicationFactor() || factor <= eligible)
            return Optional.empty();
        // A member leaves a draining host only when the other members meet the factor.
        return view.hosts().stream()
                .filter(host -> host.draining() && !view.membersOn(host).isEmpty())
                .findFirst()
                .map(host ->
                        new LynseError.Conflict(
                                "cannot raise the replication factor to %d: the drain of node %s could not finish, because the number of remaining ingest nodes is %d. Add a node, wait for the drain, or cancel it."
                                        .formatted(factor, host.name(), eligible)));
    }

    /** Returns whether the hosts and their disks can hold all members. */
    public boolean fits() {
        return factor <= eligibleHosts && groupsWithoutSpace.isEmpty();
    }

    /** Returns whether the change removes redundancy, or cannot be completed. */
    public boolean needsConfirmation() {
        return factor != previous
                && (factor < previous || minimum.next() < minimum.previous() || !fits());
    }

    /** Returns how many members of a complete group can be down while it accepts writes. */
    public int failuresToleratedByWrites() {
        return Math.max(0, groupSize() - minimum.target());
    }

    /** Returns how many disks a complete group can lose and keep its data. */
    public int diskLossesTolerated() {
        return Math.max(0, groupSize() - 1);
    }

    private int groupSize() {
        return Math.min(factor, eligibleHosts);
    }
}
