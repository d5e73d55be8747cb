package io.lynse.shard.upload;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.objectstore.layout.BucketLayout;

/** Identifies the prefix in the object store that one primary writes to. */
public record UploadTarget(String cluster, ShardGroupId group, Epoch epoch) {

    /** Returns the target of a standalone node whose upload epoch has not been chosen yet. */
    static UploadTarget standalone(String cluster) {
        return new UploadTarget(cluster, BucketLayout.STANDALONE_GROUP, Epoch.NONE);
    }

    boolean needsEpoch() {
        return epoch.equals(Epoch.NONE);
    }
}
