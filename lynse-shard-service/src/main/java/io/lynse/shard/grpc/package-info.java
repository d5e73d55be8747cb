/**
 * The gRPC services of a shard node (data, replication, checkpoint transfers and metadata), and the
 * clients that it uses to call other nodes. If an API key is set, every method requires it,
 * including reflection. The health service stays open, like the health routes of the HTTP API.
 */
@NullMarked
package io.lynse.shard.grpc;

import org.jspecify.annotations.NullMarked;
