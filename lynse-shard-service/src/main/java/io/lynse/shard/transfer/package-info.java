/**
 * Rebuilds this node from another member's snapshot, and serves snapshots of this node to other
 * members.
 */
@NullMarked
package io.lynse.shard.transfer;

import org.jspecify.annotations.NullMarked;

