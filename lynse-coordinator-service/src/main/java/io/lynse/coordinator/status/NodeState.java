package io.lynse.coordinator.status;

import java.util.Locale;

/** The state of a shard node, as determined by the coordinator's latest probe. */
public enum NodeState {
    /** The node has not been probed yet, or is a hosted member that may still be starting. */
    UNKNOWN,
    /** The expected member responded. */
    HEALTHY,
    /** The node missed a probe, but has not reached the failure threshold. */
    SUSPECT,
    /** The node has reached the failure threshold. */
    UNHEALTHY,
    /** The node rejects the coordinator's API key. */
    WRONG_KEY,
    /** The node uses an incompatible protocol version. */
    WRONG_VERSION,
    /** TLS verification failed, or only one side uses TLS. */
    WRONG_CERTIFICATE,
    /** Only the HTTP health check responds. */
    GRPC_UNREACHABLE,
    /** The data directory belongs to another cluster. */
    OTHER_CLUSTER,
    /** The data directory belongs to another shard group. */
    OTHER_GROUP,
    /** A node with a different id responds at the member's address. */
    OTHER_NODE,
    /** The node has not joined the cluster. */
    NOT_JOINED,
    /** The node has another member's id because its data directory is a copy. */
    COPIED_NODE;

    /** Returns the lower-case name that appears in JSON, metrics and logs. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
