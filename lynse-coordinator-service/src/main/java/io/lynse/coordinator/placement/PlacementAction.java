package io.lynse.coordinator.placement;

import io.lynse.model.cluster.ShardGroupId;

/** One step toward the desired placement. */
public sealed interface PlacementAction {

    /** Adds an empty replica on a host, if the group still has the given version. */
    record Place(ShardGroupId group, String host, long version) implements PlacementAction {}

    /** Removes the replica at {@code uri}, if the group still has the given version. */
    record Retire(ShardGroupId group, String uri, long version) implements PlacementAction {}

    /** Makes the in-sync replica at {@code uri} the primary. */
    record MovePrimary(ShardGroupId group, String uri) implements PlacementAction {}

    /** Raises {@code min_active_members}. */
    record RaiseMinActiveMembers(int minimum) implements PlacementAction {}
}
