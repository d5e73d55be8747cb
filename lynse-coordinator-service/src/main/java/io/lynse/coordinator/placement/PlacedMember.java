package io.lynse.coordinator.placement;

import io.lynse.metadata.HostImage;
import io.lynse.model.cluster.ShardGroupId;

/**
 * A member of a shard group and its host.
 *
 * @param serial the number in the member's name; a member that was added later has a higher one
 * @param inSync whether the metadata lists the member in the in-sync set
 * @param responsive whether the member responds and has intact data
 * @param forming whether the group is forming, so that it has no data
 */
public record PlacedMember(
        ShardGroupId group,
        String uri,
        long serial,
        HostImage host,
        boolean primary,
        boolean inSync,
        boolean responsive,
        boolean forming) {

    /**
     * Returns whether a forming group depends on this member, and cannot use it. The member may
     * have lost its disk, or may wait for a lost witness after a restart. An open group then needs
     * an operator, whereas a forming group can be formed again.
     */
    public boolean blocksForming() {
        return forming && inSync && !responsive;
    }
}
