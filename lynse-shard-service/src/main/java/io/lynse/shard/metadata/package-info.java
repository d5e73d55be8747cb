/**
 * This node as a metadata owner: a voter in the Raft group that stores the cluster metadata. On a
 * node that is not an owner, the Raft server is idle and only reports its status.
 */
@NullMarked
package io.lynse.shard.metadata;

import org.jspecify.annotations.NullMarked;
