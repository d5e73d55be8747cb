package io.lynse.shard.replica;

import io.lynse.metadata.Command;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.ShardGroupId;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A shard group's access to the cluster metadata. */
public interface GroupMetadata {

    /**
     * Submits a command, if there is one, and then reads the group.
     *
     * @param clusterId the member's cluster; an owner's address may serve another one
     * @param owners the URIs of the metadata owners
     * @param command the command, or null to only read
     * @return the group after the command, whether it was accepted or rejected. The future fails
     *     promptly if no owner responds; the command may then still be accepted, now or later.
     */
    CompletableFuture<ShardGroupImage> submitAndRead(
            String clusterId, List<String> owners, ShardGroupId group, @Nullable Command command);
}
