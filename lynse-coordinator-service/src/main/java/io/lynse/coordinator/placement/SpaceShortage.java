package io.lynse.coordinator.placement;

import io.lynse.model.cluster.ShardGroupId;

/**
 * A shard group that needs a new member, which no available host has the space for.
 *
 * @param host the candidate with the most space
 * @param missingBytes the space that this host lacks
 */
public record SpaceShortage(ShardGroupId group, long groupBytes, String host, long missingBytes) {}
