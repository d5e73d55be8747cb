package io.lynse.shard.membership;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;

/** The shard group and primary epoch that a request expects. */
public record Fence(ShardGroupId group, Epoch epoch) {}
