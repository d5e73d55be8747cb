package io.lynse.coordinator.placement;

import io.lynse.metadata.HostImage;
import io.lynse.model.cluster.ShardGroupId;

import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A shard group that needs a new member, which no available host has the space for.
 *
 * @param host the candidate with the most space
 * @param missingBytes the space that this host lacks
 */
public record SpaceShortage(ShardGroupId group, long groupBytes, String host, long missingBytes) {

    /** Returns why a draining host's members cannot all move, and what to do about it. */
    public static Optional<String> drainObstacle(PlacementView view, HostImage draining) {
        Set<ShardGroupId> groups =
                view.membersOn(draining).stream()
                        .map(PlacedMember::group)
                        .collect(Collectors.toSet());
        return PlacementPolicy.shortages(view).stream()
                .filter(shortage -> groups.contains(shortage.group()))
                .findFirst()
                .map(shortage ->
                        "no other node has the disk space for shard group %s; %s lacks %d MiB. Keep the node running, and add a node or free disk space."
                                .formatted(
                                        shortage.group(),
                                        shortage.host(),
                                        Math.ceilDiv(shortage.missingBytes(), 1 << 20)));
    }
}
