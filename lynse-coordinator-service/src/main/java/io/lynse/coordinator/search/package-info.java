/** Sends searches and reads to all shard groups and merges their results. */
@NullMarked
package io.lynse.coordinator.search;

import org.jspecify.annotations.NullMarked;
