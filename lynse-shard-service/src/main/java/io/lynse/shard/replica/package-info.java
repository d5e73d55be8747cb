/**
 * Runs the replication protocol on a real node. One thread drives the core and executes its effects
 * on the log, the network and the metadata. See docs/internals/replication.md.
 */
@NullMarked
package io.lynse.shard.replica;

import org.jspecify.annotations.NullMarked;
