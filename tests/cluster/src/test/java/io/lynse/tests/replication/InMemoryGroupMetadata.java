package io.lynse.tests.replication;

import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Decision;
import io.lynse.metadata.Durability;
import io.lynse.metadata.MetadataRecord;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.shard.replica.GroupMetadata;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** In-memory cluster metadata that applies the production rules. A test can make it unavailable. */
final class InMemoryGroupMetadata implements GroupMetadata {

    private ClusterImage image;
    private boolean unavailable;

    InMemoryGroupMetadata(ShardGroupImage group, Durability durability) {
        image = ClusterImage.initial("cluster-1", 8, durability, List.of(group));
    }

    synchronized ClusterImage image() {
        return image;
    }

    synchronized void unavailable(boolean value) {
        unavailable = value;
    }

    /**
     * Applies a command.
     *
     * @throws LynseException if the command is rejected
     */
    synchronized void apply(Command command) {
        switch (Decision.decide(image, command)) {
            case Decision.Accepted(List<MetadataRecord> records) ->
                    records.forEach(record -> image = image.apply(record));
            case Decision.Rejected(var error) -> throw new LynseException(error);
        }
    }

    @Override
    public synchronized CompletableFuture<ShardGroupImage> submitAndRead(
            String clusterId, List<String> owners, ShardGroupId group, @Nullable Command command) {
        if (unavailable) {
            return CompletableFuture.failedFuture(
                    new IllegalStateException("the metadata is unavailable"));
        }
        try {
            if (command != null) apply(command);
        } catch (LynseException rejected) {
            // The caller sees the outcome in the returned image.
        }
        return CompletableFuture.completedFuture(image.group(group));
    }
}
