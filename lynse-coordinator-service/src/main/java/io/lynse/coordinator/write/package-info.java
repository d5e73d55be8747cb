/**
 * The write path: generates ids, splits a batch by shard group, sends the parts and reports the
 * outcome of every row.
 */
@NullMarked
package io.lynse.coordinator.write;

import org.jspecify.annotations.NullMarked;
