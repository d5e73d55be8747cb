package io.lynse.coordinator.status;

import java.util.Locale;

/**
 * The kinds of {@link Problem}. The lower-case names are part of the public API and are listed in
 * docs/operations/troubleshooting.md.
 */
public enum ProblemCode {
    /** The coordinator has no probe result for the primary yet. */
    NOT_PROBED,
    /** The primary is down, and no other in-sync member responds. */
    PRIMARY_UNAVAILABLE,
    /** The coordinator cannot reach the primary, but no member confirms the failure. */
    PRIMARY_FAILURE_UNCONFIRMED,
    /** The primary responds, but does not accept writes. */
    PRIMARY_NOT_LEADING,
    /** No in-sync member has data that is safe to promote. */
    NO_INTACT_MEMBER,
    /** A restarted member lacks committed entries, or entries that another in-sync member has. */
    RESTARTED_MEMBER_BEHIND,
    /** A restarted member is not promoted until another in-sync member has reported its log. */
    WAITING_FOR_WITNESS,
    /** A member was chosen, and its promotion has not completed. */
    PROMOTION_PENDING,
    /** A node is not in the state {@code healthy}. Its {@link NodeState} gives the cause. */
    NODE_NOT_HEALTHY,
    /** Calls to a node use HTTP because its gRPC port is unreachable. */
    HTTP_FALLBACK,
    /** Two members of a shard group cannot reach each other. */
    PEER_UNREACHABLE,
    /** A replica is not in the in-sync set. */
    REPLICA_OUT_OF_SYNC,
    /** The checksums of the members differ, and there is no majority. */
    REPLICAS_DIVERGED,
    /**
     * A shard group rejects writes because it has fewer members available than {@code
     * min_active_members}.
     */
    TOO_FEW_ACTIVE_MEMBERS,
    /** The primary is the only in-sync member of a replicated shard group. */
    NO_ACTIVE_REPLICA,

    /** A primary or the leading coordinator cannot upload to the object store. */
    UPLOAD_FAILING,
    /** A node has no object store, or a different one than the other nodes. */
    OBJECT_STORE_NOT_CONFIGURED,
    /** No quorum of metadata owners is available. */
    METADATA_NO_QUORUM,
    /** The metadata is older than what this coordinator or a shard group has seen. */
    METADATA_ROLLED_BACK,
    /** The cluster has a single metadata owner. */
    METADATA_NOT_REPLICATED,
    /** The number of metadata owners is even because a replacement has not finished. */
    OWNER_MISSING,
    /** A metadata owner does not respond. */
    OWNER_UNRESPONSIVE,
    /** Raft has stopped on a metadata owner whose process is still running. */
    OWNER_STOPPED,
    /** A metadata owner has lost its Raft data, or its disk was replaced. */
    OWNER_DATA_LOST,
    /** A metadata owner responds at a different address. */
    OWNER_MOVED,
    /** The node at a metadata owner's address is not that owner and cannot replace it. */
    OWNER_MISMATCH;

    /** Returns the lower-case name that appears in JSON, metrics and logs. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
