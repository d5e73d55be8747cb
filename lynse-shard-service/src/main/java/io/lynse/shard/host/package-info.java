/** An equal node's shard side: many shard group members and a Raft voter behind one gRPC port. */
@NullMarked
package io.lynse.shard.host;

import org.jspecify.annotations.NullMarked;
