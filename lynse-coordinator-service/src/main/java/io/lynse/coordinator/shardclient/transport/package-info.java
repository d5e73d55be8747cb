/** Carries calls to a node over gRPC, over HTTP or within the process. */
@NullMarked
package io.lynse.coordinator.shardclient.transport;

import org.jspecify.annotations.NullMarked;
