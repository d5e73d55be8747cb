/** Handles probes, and the calls about hosts and the cluster metadata. */
@NullMarked
package io.lynse.shard.grpc.control;

import org.jspecify.annotations.NullMarked;
