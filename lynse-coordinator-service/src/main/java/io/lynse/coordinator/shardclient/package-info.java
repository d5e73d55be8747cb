/** Clients for shard nodes: channels, deadlines and error mapping. */
@NullMarked
package io.lynse.coordinator.shardclient;

import org.jspecify.annotations.NullMarked;
