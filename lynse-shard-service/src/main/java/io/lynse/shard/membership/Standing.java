package io.lynse.shard.membership;

import io.lynse.metadata.ReplicaState;
import io.lynse.model.Epoch;
import io.lynse.model.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * The membership state that a node persists.
 *
 * @param place the node's assignment, or null if it has never joined a cluster
 * @param seen the highest primary epoch that this node has seen; lower epochs are rejected
 * @param led the highest epoch in which this node has written; it is never reused after a restart
 */
public record Standing(@Nullable Place place, Epoch seen, Epoch led) {

    public static final Standing NEW = new Standing(null, Epoch.NONE, Epoch.NONE);

    public Standing {
        if (led.compareTo(seen) > 0) throw new IllegalArgumentException("led epoch " + led + " is above the highest seen epoch " + seen);
        if (place != null && place.view().primaryEpoch().compareTo(seen) > 0) {
            throw new IllegalArgumentException("the view's epoch " + place.view().primaryEpoch() + " is above the highest seen epoch " + seen);
        }
    }

    /** Returns whether this node belongs to the given cluster or to none. */
    public boolean mayBelongTo(String clusterId) {
        return place == null || place.view().clusterId().equals(clusterId);
    }

    /**
     * The node's assignment to a shard group of a cluster.
     *
     * @param uri the address by which the cluster knows this node
     */
    public record Place(GroupView view, String uri) {

        boolean isPrimary(NodeId self) {
            return view.primary().is(uri, self);
        }

        /** Returns whether the view lists this node in the in-sync set, as the primary or as an active replica. */
        public boolean isActive(NodeId self) {
            return isPrimary(self) || view.replicas().stream().anyMatch(replica -> replica.member().is(uri, self) && replica.state() == ReplicaState.ACTIVE);
        }
    }
}
