/**
 * Log streams on a cluster: ingest and queries over the shard groups, and the version check that
 * precedes them.
 */
@NullMarked
package io.lynse.coordinator.stream;

import org.jspecify.annotations.NullMarked;
