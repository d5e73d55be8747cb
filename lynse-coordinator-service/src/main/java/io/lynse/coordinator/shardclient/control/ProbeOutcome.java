package io.lynse.coordinator.shardclient.control;

import io.lynse.coordinator.status.NodeState;

/** The outcome of one probe over one transport. */
public sealed interface ProbeOutcome {

    record Responded(NodeReport report) implements ProbeOutcome {}

    /**
     * The node responded, but rejected the probe because of its API key, protocol version or TLS
     * settings.
     */
    record Rejected(NodeState state, String reason) implements ProbeOutcome {}

    record NoResponse(String reason, Contact contact) implements ProbeOutcome {}

    /** How far the connection of a failed call got. */
    enum Contact {
        /** The host refused the connection. */
        REFUSED,
        /** No connection was established. */
        NONE,
        /** A connection was established, but it may no longer work. */
        ESTABLISHED
    }
}
