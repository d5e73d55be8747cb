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

    /**
     * Adds a group with its primary on a host, or forms it again.
     *
     * @param version the version of the group, or 0 if it does not exist
     */
    record PlaceGroup(ShardGroupId group, String host, long version) implements PlacementAction {}

    /** Raises the number of open groups. */
    record OpenGroups(int count) implements PlacementAction {}

    /** Lets the open groups take log events. */
    record ConfirmGroups(int count) implements PlacementAction {}

    /** Raises {@code min_active_members}. */
    record RaiseMinActiveMembers(int minimum) implements PlacementAction {}
}
