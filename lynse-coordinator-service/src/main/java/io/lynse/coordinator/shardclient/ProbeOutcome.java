package io.lynse.coordinator.shardclient;

import io.lynse.coordinator.status.NodeState;

/** What one probe brought, by one way. */
public sealed interface ProbeOutcome {

    record Answered(NodeReport report) implements ProbeOutcome {}

    /** The node responded, but rejected the probe because of its API key, protocol version or TLS settings. */
    record Refused(NodeState state, String reason) implements ProbeOutcome {}

    record NoAnswer(String reason, Contact contact) implements ProbeOutcome {}

    /** How far a call came that was not answered. */
    enum Contact {
        /** The machine was reached, and nobody listens there. */
        REFUSED,
        /** No connection was made. */
        NONE,
        /** There was a connection; whether it still carries anything is not known. */
        MADE
    }
}
