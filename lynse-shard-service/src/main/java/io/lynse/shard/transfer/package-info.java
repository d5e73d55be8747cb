/**
 * Rebuilds this node from another member's checkpoint, and serves checkpoints of this node to other
 * members.
 */
@NullMarked
package io.lynse.shard.transfer;

import org.jspecify.annotations.NullMarked;
