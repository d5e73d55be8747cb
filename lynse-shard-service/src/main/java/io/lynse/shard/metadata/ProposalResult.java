package io.lynse.shard.metadata;

import io.lynse.wire.v1.Owner;
import io.lynse.wire.v1.ProposeReply;

/** The result of a proposal at this owner. */
public sealed interface ProposalResult {

    /** The proposal is committed, and this is its result. */
    record Committed(ProposeReply reply) implements ProposalResult {}

    /** This owner is not the leader and did nothing. The proposal must go to the given leader. */
    record NotLeader(Owner leader) implements ProposalResult {}
}
