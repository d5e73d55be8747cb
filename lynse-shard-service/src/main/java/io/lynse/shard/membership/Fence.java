package io.lynse.shard.membership;

import io.lynse.model.Epoch;
import io.lynse.model.ShardGroupId;

/** The shard group and primary epoch that a request expects. */
public record Fence(ShardGroupId group, Epoch epoch) {}
