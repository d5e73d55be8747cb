package io.lynse.shard.transfer;

import io.lynse.shard.membership.Fence;

/** Provides access to the members that serve checkpoints. */
public interface RemoteCheckpointSources {

    /**
     * Returns the checkpoint source for a member.
     *
     * @param uri the member's address, as stored in the metadata
     * @param fence the epoch in which that member is the primary
     */
    RemoteCheckpointSource of(String uri, Fence fence);
}
