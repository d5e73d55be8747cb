package io.lynse.coordinator.placement;

import io.lynse.metadata.HostImage;
import io.lynse.model.cluster.ShardGroupId;

/**
 * A member of a shard group and its host.
 *
 * @param serial the number in the member's name; a member that was added later has a higher one
 * @param inSync whether the metadata lists the member in the in-sync set
 * @param responsive whether the member responds and has intact data
 */
public record PlacedMember(
        ShardGroupId group,
        String uri,
        long serial,
        HostImage host,
        boolean primary,
        boolean inSync,
        boolean responsive) {}
