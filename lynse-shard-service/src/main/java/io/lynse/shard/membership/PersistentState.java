package io.lynse.shard.membership;

import io.lynse.metadata.ReplicaState;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.NodeId;

import org.jspecify.annotations.Nullable;

/**
 * The membership state that a node persists.
 *
 * @param assignment the node's assignment, or null if it has never joined a cluster
 * @param seenEpoch the highest primary epoch that this node has seen; lower epochs are rejected
 * @param ledEpoch the highest epoch in which this node has written; it is never reused after a
 *     restart
 */
public record PersistentState(@Nullable Assignment assignment, Epoch seenEpoch, Epoch ledEpoch) {

    public static final PersistentState NEW = new PersistentState(null, Epoch.NONE, Epoch.NONE);

    public PersistentState {
        if (ledEpoch.compareTo(seenEpoch) > 0) {
            throw new IllegalArgumentException(
                    "led epoch " + ledEpoch + " is above the highest seen epoch " + seenEpoch);
        }
        if (assignment != null && assignment.view().primaryEpoch().compareTo(seenEpoch) > 0) {
            throw new IllegalArgumentException(
                    "the view's epoch "
                            + assignment.view().primaryEpoch()
                            + " is above the highest seen epoch "
                            + seenEpoch);
        }
    }

    /** Returns whether this node belongs to the given cluster or to none. */
    public boolean mayBelongTo(String clusterId) {
        return assignment == null || assignment.view().clusterId().equals(clusterId);
    }

    /**
     * The node's assignment to a shard group of a cluster.
     *
     * @param uri the address by which the cluster knows this node
     */
    public record Assignment(GroupView view, String uri) {

        boolean isPrimary(NodeId self) {
            return view.primary().matches(uri, self);
        }

        /**
         * Returns whether the view lists this node in the in-sync set, as the primary or as an
         * active replica.
         */
        public boolean isActive(NodeId self) {
            return isPrimary(self)
                    || view.replicas().stream()
                            .anyMatch(replica ->
                                    replica.member().matches(uri, self)
                                            && replica.state() == ReplicaState.ACTIVE);
        }
    }
}
