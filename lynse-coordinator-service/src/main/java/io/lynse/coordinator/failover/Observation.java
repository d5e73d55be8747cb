package io.lynse.coordinator.failover;

import io.lynse.model.cluster.NodeId;

/** The result of one probe, reduced to what failover needs. */
public sealed interface Observation {

    /**
     * A node responded with a report.
     *
     * @param node the id of the responding node, which may not be the expected member
     * @param mayJoin false if the node's data directory belongs to another shard group
     */
    record Reported(NodeId node, CandidateReport report, boolean mayJoin) implements Observation {}

    /**
     * A node responds but cannot be used, for example because of a wrong API key, an incompatible
     * version or a closed gRPC port. This never triggers a failover.
     */
    record Unusable(String reason) implements Observation {}

    /** The host is reachable, but no process listens on either of the node's ports. */
    record ConnectionRefused(String reason) implements Observation {}

    record Unresponsive(String reason) implements Observation {}

    /** Returns whether the probe succeeded for the circuit breaker. Any response counts. */
    default boolean isAlive() {
        return this instanceof Reported || this instanceof Unusable;
    }
}
