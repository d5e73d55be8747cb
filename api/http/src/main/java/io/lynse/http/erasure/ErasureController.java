package io.lynse.http.erasure;

import io.lynse.http.codec.JsonObject;
import io.lynse.http.route.Destructive;
import io.lynse.http.route.Envelope;
import io.lynse.http.route.RouteContext;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.http.routetable.Trait;
import io.lynse.maintenance.erasure.ErasureService;
import io.lynse.maintenance.erasure.ErasureStatus;
import io.lynse.maintenance.erasure.ErasureTarget;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.request.Deadline;

import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.PostMapping;

import java.util.Map;
import java.util.TreeMap;

/**
 * The erasure routes. They refuse limited keys, because an erasure affects and names whole nodes.
 */
@Controller
final class ErasureController {
    private static final String ID = "erasure_id";

    private final RouteContext context;
    private final ErasureService erasures;

    ErasureController(RouteContext context, ErasureService erasures) {
        this.context = context;
        this.erasures = erasures;
    }

    @PostMapping("/erase")
    @RoutePolicy(access = Access.ADMIN)
    @Destructive(
            members = {"database_name", "collection_name", "dropped"},
            conditions = "dropped")
    Envelope erase(JsonObject body, Deadline deadline) {
        boolean dropped = body.flag("dropped", false);
        // An alias may have taken the name of a dropped collection.
        CollectionName name = dropped ? body.unresolvedCollection() : body.collection();
        ErasureService.Started started = erasures.start(name, dropped, deadline);
        context.audit("erase", name);
        return Envelope.of(name)
                .with(ID, Long.toString(started.id()))
                .with("vectors_removed", started.removedRows());
    }

    @PostMapping("/erasure_status")
    @RoutePolicy(access = Access.ADMIN, traits = Trait.UNAUDITED)
    Envelope status(JsonObject body, Deadline deadline) {
        body.allowOnly("database_name", "collection_name", ID);
        CollectionName name = body.collection();
        ErasureStatus status =
                erasures.status(name, body.unresolvedCollection(), body.textOrNull(ID), deadline);
        return Envelope.of(status.erasure().name())
                .with(ID, Long.toString(status.erasure().id()))
                .with("requested", status.erasure().requested().toString())
                .with("state", status.state().text())
                .with(
                        "pending_members",
                        status.pendingMembers().stream().map(ErasureController::json).toList())
                .with("pending_objects", status.store().objects())
                .with("backups", status.store().backups())
                .with("snapshots", status.snapshots());
    }

    private static Map<String, String> json(ErasureTarget.MemberProgress member) {
        return new TreeMap<>(
                Map.of(
                        "group",
                        member.group().value(),
                        "node",
                        member.node(),
                        "error",
                        member.error()));
    }
}
