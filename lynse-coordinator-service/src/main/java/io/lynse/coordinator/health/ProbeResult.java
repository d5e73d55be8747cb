package io.lynse.coordinator.health;

import io.lynse.coordinator.shardclient.NodeReport;
import io.lynse.coordinator.status.NodeState;

/** What one probe of one node brought, in both forms. Only silence counts against its health: every other state is one of its own. */
public sealed interface ProbeResult {

    /** @param detour why calls go to it by HTTP; empty: they go by gRPC */
    record Answered(NodeReport report, String detour) implements ProbeResult {}

    /** The node's gRPC port does not answer; its HTTP port does, and says no more than that it lives. */
    record HttpOnly(String reason) implements ProbeResult {}

    /** The node answers, and will not talk to us: a wrong key, another version, a certificate that is not believed. */
    record Refused(NodeState state, String reason) implements ProbeResult {}

    /** The machine refused a connection to both of the node's ports. */
    record NobodyListens(String reason) implements ProbeResult {}

    record Silent(String reason) implements ProbeResult {}

    default boolean alive() {
        return !(this instanceof Silent || this instanceof NobodyListens);
    }
}
