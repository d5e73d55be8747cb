/**
 * Monitors each shard group and replaces a failed primary. {@link
 * io.lynse.coordinator.failover.FailoverPolicy} decides which member may be promoted, and {@link
 * io.lynse.coordinator.failover.GroupMonitor} runs the failover loop.
 */
@NullMarked
package io.lynse.coordinator.failover;

import org.jspecify.annotations.NullMarked;
