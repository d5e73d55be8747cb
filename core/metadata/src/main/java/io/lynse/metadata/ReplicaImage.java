package io.lynse.metadata;

/** A replica and its replication state. */
public record ReplicaImage(MemberImage member, ReplicaState state) {

    /**
     * Binds this replica to a node. The first node at the address keeps the configured state. A
     * node that replaces a known one is stale.
     */
    ReplicaImage boundTo(MemberImage observed) {
        return new ReplicaImage(
                observed, member.bound() && !member.equals(observed) ? ReplicaState.STALE : state);
    }
}
