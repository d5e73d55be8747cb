/** Carries Raft messages over the node's own gRPC port, with the same API key and limits. */
@NullMarked
package io.lynse.shard.metadata.raft;

import org.jspecify.annotations.NullMarked;
