/** The calls that read and write the data of a shard group. */
@NullMarked
package io.lynse.coordinator.shardclient.data;

import org.jspecify.annotations.NullMarked;
