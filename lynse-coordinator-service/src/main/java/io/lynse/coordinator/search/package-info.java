/**
 * Sends searches and reads to all shard groups and combines their results. The merge rules are in
 * {@link io.lynse.coordinator.merge}.
 */
@NullMarked
package io.lynse.coordinator.search;

import org.jspecify.annotations.NullMarked;
