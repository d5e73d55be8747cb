/**
 * Merges the results of several shard groups: the top k search hits, and rows in insertion order.
 */
@NullMarked
package io.lynse.coordinator.merge;

import org.jspecify.annotations.NullMarked;
