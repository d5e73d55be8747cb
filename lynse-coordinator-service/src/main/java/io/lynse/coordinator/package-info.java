/**
 * The coordinator, which presents a cluster as one HTTP API: it routes requests, merges results and
 * runs failover.
 */
@NullMarked
package io.lynse.coordinator;

import org.jspecify.annotations.NullMarked;
