/**
 * The gRPC edge of the data path: it decodes a request, checks the membership, calls the engine and
 * encodes the response. If an API key is set, every method requires it, including reflection. The
 * health service stays open, like the health routes of the HTTP API.
 */
@NullMarked
package io.lynse.shard.grpc;

import org.jspecify.annotations.NullMarked;
