package io.lynse.shard.transfer;

import io.lynse.shard.membership.Fence;

/** Provides access to the members that serve snapshots. */
public interface RemoteSnapshotSources {

    /**
     * Returns the snapshot source for a member.
     *
     * @param uri the member's address, as stored in the metadata
     * @param fence the epoch in which that member is the primary
     */
    RemoteSnapshotSource of(String uri, Fence fence);
}
