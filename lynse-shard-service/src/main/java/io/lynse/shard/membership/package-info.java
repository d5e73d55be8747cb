/**
 * The role of this node (standalone, primary or replica) and the epoch in which it may write.
 * {@link io.lynse.shard.membership.MembershipPolicy} makes the decisions, and {@link
 * io.lynse.shard.membership.NodeMembership} persists each one before a response depends on it.
 */
@NullMarked
package io.lynse.shard.membership;

import org.jspecify.annotations.NullMarked;
