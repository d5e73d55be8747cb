package io.lynse.coordinator.health;

import io.lynse.coordinator.failover.MemberReport;
import io.lynse.model.NodeId;

/** The result of one probe, reduced to what failover needs. */
public sealed interface Sighting {

    /**
     * A node responded with a report.
     *
     * @param node the id of the responding node, which may not be the expected member
     * @param mayJoin false if the node's data directory belongs to another shard group
     */
    record Met(NodeId node, MemberReport report, boolean mayJoin) implements Sighting {}

    /** A node responds but cannot be used, for example because of a wrong API key, an incompatible version or a closed gRPC port. This never triggers a failover. */
    record Odd(String reason) implements Sighting {}

    /** The host is reachable, but no process listens on either of the node's ports. */
    record Refused(String reason) implements Sighting {}

    record Silent(String reason) implements Sighting {}

    /** Returns whether the probe succeeded for the circuit breaker. Any response counts. */
    default boolean alive() {
        return this instanceof Met || this instanceof Odd;
    }
}
