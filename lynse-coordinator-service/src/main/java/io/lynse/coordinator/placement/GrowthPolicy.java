package io.lynse.coordinator.placement;

import io.lynse.coordinator.placement.PlacementAction.ConfirmGroups;
import io.lynse.coordinator.placement.PlacementAction.OpenGroups;
import io.lynse.coordinator.placement.PlacementAction.PlaceGroup;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.GroupLayout;
import io.lynse.metadata.Growth;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.logs.GroupCounts;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The part of {@link PlacementPolicy} that gives a cluster one shard group per ingest host. It
 * takes each new group through the stages of {@link Growth}. The replicas of a new group are placed
 * like any missing replicas.
 *
 * <p>Only hosts that are up and are not draining count. Replacing a failed host therefore adds no
 * group, and replacing running hosts one by one adds one.
 */
final class GrowthPolicy {

    private final PlacementView view;
    private final ClusterImage image;
    private final DiskUse disks;
    private final Predicate<ShardGroupImage> awaitsReplica;

    /** Null if the number of groups is fixed, or while the cluster is being restored. */
    private final @Nullable Growth growth;

    /**
     * @param awaitsReplica tests whether a group lacks a member that a host can take
     */
    GrowthPolicy(PlacementView view, DiskUse disks, Predicate<ShardGroupImage> awaitsReplica) {
        this.view = view;
        this.image = view.image();
        this.disks = disks;
        this.awaitsReplica = awaitsReplica;
        boolean restoring =
                image.groups().values().stream().anyMatch(ShardGroupImage::awaitsRestore);
        this.growth = restoring ? null : image.growth();
    }

    /** Adds the missing groups, and forms a group again if it has lost its in-sync members. */
    List<PlacementAction> placements() {
        if (growth == null) return List.of();
        List<HostImage> available = view.hosts().stream().filter(view::isAvailable).toList();
        List<HostImage> hosts = available.stream().filter(host -> disks.fits(host, 0)).toList();
        if (hosts.isEmpty()) return List.of();
        var primaries = new HashMap<HostImage, Integer>();
        view.members().stream()
                .filter(PlacedMember::primary)
                .forEach(primary -> primaries.merge(primary.host(), 1, Integer::sum));
        var actions = new ArrayList<PlacementAction>();
        for (ShardGroupImage group : image.formingGroups()) {
            if (isLost(group)) actions.add(place(group.id(), group.version(), hosts, primaries));
        }
        int wanted =
                Math.min(GroupCounts.GROWN_MAX, Math.max(available.size(), growth.requested()));
        for (int number = image.groups().size(); number < wanted; number++)
            actions.add(place(GroupLayout.groupId(number), 0, hosts, primaries));
        return actions;
    }

    private boolean isLost(ShardGroupImage group) {
        return view.members(group).stream()
                .filter(PlacedMember::inSync)
                .allMatch(member ->
                        view.livenessOf(member.host()).isDown() || view.hasFailed(member));
    }

    private PlaceGroup place(
            ShardGroupId id,
            long version,
            List<HostImage> hosts,
            Map<HostImage, Integer> primaries) {
        HostImage host =
                hosts.stream()
                        .min(
                                Comparator.comparing(this::hasFailedMember)
                                        .thenComparingInt(each -> primaries.getOrDefault(each, 0))
                                        .thenComparingInt(each -> view.membersOn(each).size()))
                        .orElseThrow();
        primaries.merge(host, 1, Integer::sum);
        return new PlaceGroup(id, host.name(), version);
    }

    private boolean hasFailedMember(HostImage host) {
        return view.membersOn(host).stream().anyMatch(view::hasFailed);
    }

    /**
     * Returns whether the forming groups are on their way to being opened. Balancing then waits,
     * because its copies would delay the opening. It does not wait for a group that no host has
     * room for, because balancing may make that room.
     */
    boolean delaysBalancing() {
        return growth != null
                && !image.formingGroups().isEmpty()
                && image.openGroups().stream().allMatch(view::hasResponsivePrimary)
                && image.formingGroups().stream()
                        .allMatch(group -> isStarting(group) || hasEnoughMembers(group));
    }

    /**
     * Opens the forming groups once they are complete. That starts a new epoch in the other groups,
     * which would interrupt their copies, so only a client's request does not wait for those.
     */
    Optional<PlacementAction> opening() {
        boolean ready =
                growth != null
                        && delaysBalancing()
                        && image.formingGroups().stream().noneMatch(this::isStarting)
                        && (view.fills().isEmpty() || growth.requested() > growth.open());
        return ready ? Optional.of(new OpenGroups(image.groups().size())) : Optional.empty();
    }

    Optional<PlacementAction> confirmation() {
        boolean due =
                growth != null
                        && growth.confirmed() < growth.open()
                        && view.hasResponsivePrimary(image.openGroups().getFirst());
        return due ? Optional.of(new ConfirmGroups(image.openGroups().size())) : Optional.empty();
    }

    private boolean isStarting(ShardGroupImage group) {
        return !view.hasResponsivePrimary(group)
                || !group.primary().bound()
                || awaitsReplica.test(group)
                || view.fills().stream().anyMatch(fill -> fill.group().equals(group.id()));
    }

    private boolean hasEnoughMembers(ShardGroupImage group) {
        return view.members(group).stream().filter(view::isReliable).count()
                >= image.durability().minActiveMembers();
    }
}
