/**
 * Probes the shard nodes, and records their health, identity and replication lag. The failover loop
 * that acts on the results is in {@link io.lynse.coordinator.failover}.
 */
@NullMarked
package io.lynse.coordinator.health;

import org.jspecify.annotations.NullMarked;
