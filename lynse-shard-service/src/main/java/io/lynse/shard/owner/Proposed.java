package io.lynse.shard.owner;

import io.lynse.wire.v1.Owner;
import io.lynse.wire.v1.ProposeReply;

/** The result of a proposal at this owner. */
public sealed interface Proposed {

    /** The proposal is committed, and this is its result. */
    record Decided(ProposeReply reply) implements Proposed {}

    /** This owner is not the leader and did nothing. The proposal must go to the given leader. */
    record Elsewhere(Owner leader) implements Proposed {}
}
