package io.lynse.coordinator.metadata;

import io.lynse.metadata.ClusterImage;

import java.util.UUID;

/** Provides the first image of a new cluster. */
public interface FirstImageSource {
    /**
     * Checks that a new cluster may be formed.
     *
     * @throws ConfigException if it may not
     * @throws LynseException if that is not known yet
     */
    default void verify() {}

    /**
     * Returns the image. It fails like {@link #verify}.
     *
     * @param raftGroup the id of the owners' Raft group, which is the same on every coordinator
     */
    ClusterImage create(UUID raftGroup);
}
