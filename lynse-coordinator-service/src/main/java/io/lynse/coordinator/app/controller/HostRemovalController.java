package io.lynse.coordinator.app.controller;

import io.lynse.coordinator.placement.HostRemovalService;
import io.lynse.http.codec.JsonObject;
import io.lynse.http.route.Envelope;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.model.request.Deadline;

import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.PostMapping;

import java.util.Map;

/** Operator commands that take a node out of a cluster of equal nodes. */
@Controller
public final class HostRemovalController {

    private final HostRemovalService hosts;

    public HostRemovalController(HostRemovalService hosts) {
        this.hosts = hosts;
    }

    /**
     * Starts moving all members off {@code node}, or stops doing so if {@code cancel} is true.
     * Responds before the members have moved, with the number that the node still has.
     */
    @PostMapping("/cluster/drain")
    @RoutePolicy(access = Access.ADMIN)
    Envelope drain(JsonObject body, Deadline deadline) {
        body.allowOnly("node", "cancel");
        String node = body.text("node");
        boolean cancel = body.flag("cancel", false);
        int members =
                AuditedOperation.audited(
                        "drain",
                        Map.of("node", node, "cancel", cancel),
                        () -> hosts.drain(node, !cancel, deadline));
        return Envelope.of().with("node", node).with("draining", !cancel).with("members", members);
    }

    /** Removes {@code node}, which must be down, and its members from the cluster. */
    @PostMapping("/cluster/forget")
    @RoutePolicy(access = Access.ADMIN)
    Envelope forget(JsonObject body, Deadline deadline) {
        body.allowOnly("node");
        String node = body.text("node");
        int removed =
                AuditedOperation.audited(
                        "forget", Map.of("node", node), () -> hosts.forget(node, deadline));
        return Envelope.of().with("node", node).with("removed_members", removed);
    }
}
