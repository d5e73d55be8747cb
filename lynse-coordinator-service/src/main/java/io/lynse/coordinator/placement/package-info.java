/**
 * Places the members of shard groups on the hosts of an equal-nodes cluster, and tracks which hosts
 * are alive.
 */
@NullMarked
package io.lynse.coordinator.placement;

import org.jspecify.annotations.NullMarked;
