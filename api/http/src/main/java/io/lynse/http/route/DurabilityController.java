package io.lynse.http.route;

import io.lynse.backend.MaintenanceOperations;
import io.lynse.backend.MaintenanceOperations.Durability;
import io.lynse.http.auth.Caller;
import io.lynse.http.codec.JsonObject;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.http.routetable.Trait;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.request.Deadline;

import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.PostMapping;

import java.util.Map;
import java.util.TreeMap;

/**
 * The commit, flush, checkpoint and close routes. Every acknowledged write is already durable, so
 * only the checkpoint route does any work.
 */
@Controller
final class DurabilityController {

    private final MaintenanceOperations maintenance;

    DurabilityController(MaintenanceOperations maintenance) {
        this.maintenance = maintenance;
    }

    @PostMapping("/commit")
    @RoutePolicy(access = Access.ANY, traits = Trait.SCOPED)
    Envelope commit(JsonObject body, Deadline deadline) {
        CollectionName name = body.collection();
        maintenance.persist(name, Durability.COMMIT, deadline);
        // Combines both LynseDB formats: a node returns status and result, and a coordinator echoes
        // the names.
        return Envelope.of(name)
                .with("status", "Success")
                .with(
                        "result",
                        new TreeMap<>(
                                Map.of(
                                        "collection_name",
                                        name.collection(),
                                        "database_name",
                                        name.database())));
    }

    @PostMapping("/flush")
    @RoutePolicy(access = Access.WRITE, traits = Trait.SCOPED)
    Envelope flush(JsonObject body, Deadline deadline) {
        return persist(body, Durability.FLUSH, deadline);
    }

    @PostMapping("/checkpoint")
    @RoutePolicy(access = Access.ADMIN, traits = Trait.SCOPED)
    Envelope checkpoint(JsonObject body, Deadline deadline) {
        // A checkpoint covers all data, and replaces the pin that an operator's backup relies on.
        // The writes of a limited key are durable without it.
        return persist(
                body,
                Caller.scope().isLimited() ? Durability.FLUSH : Durability.CHECKPOINT,
                deadline);
    }

    @PostMapping("/close_collection")
    @RoutePolicy(access = Access.ANY, traits = Trait.SCOPED)
    Envelope close(JsonObject body, Deadline deadline) {
        return persist(body, Durability.CLOSE, deadline);
    }

    private Envelope persist(JsonObject body, Durability durability, Deadline deadline) {
        CollectionName name = body.collection();
        maintenance.persist(name, durability, deadline);
        return Envelope.of(name);
    }
}
