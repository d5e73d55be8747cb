/**
 * Moves a collection to a new generation with another number of shard groups, while it is in use.
 * {@link io.lynse.coordinator.reshard.ReshardingRun} decides each step.
 */
@NullMarked
package io.lynse.coordinator.reshard;

import org.jspecify.annotations.NullMarked;
