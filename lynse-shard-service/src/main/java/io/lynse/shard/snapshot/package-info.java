/**
 * Rebuilds this node from another member's snapshot, and serves snapshots of this node to other
 * members.
 */
@NullMarked
package io.lynse.shard.snapshot;

import org.jspecify.annotations.NullMarked;
