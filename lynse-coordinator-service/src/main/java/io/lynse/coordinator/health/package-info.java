/**
 * Probes the shard nodes, and derives their health, their identity and the availability of each
 * primary.
 */
@NullMarked
package io.lynse.coordinator.health;

import org.jspecify.annotations.NullMarked;
