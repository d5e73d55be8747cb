/**
 * Status operations on all shard groups, which a standalone node and a coordinator share, such as
 * the distribution of the events.
 */
@NullMarked
package io.lynse.http.shards;

import org.jspecify.annotations.NullMarked;
