package io.lynse.http.row;

import io.lynse.backend.CatalogOperations;
import io.lynse.backend.MaintenanceOperations;
import io.lynse.backend.ReadOperations;
import io.lynse.backend.WriteOperations;
import io.lynse.http.auth.Caller;
import io.lynse.http.codec.JsonObject;
import io.lynse.http.route.Destructive;
import io.lynse.http.route.Envelope;
import io.lynse.http.route.RequestValues;
import io.lynse.http.route.ResponseLimit;
import io.lynse.http.route.RouteContext;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.IdempotencyHeader;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.http.routetable.Trait;
import io.lynse.memory.RequestMemory;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.filter.Condition;
import io.lynse.model.filter.RowSelection;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.IdempotencyKey;
import io.lynse.model.request.ReadCall;
import io.lynse.model.row.Ids;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.PostMapping;

/** The routes for soft deletion: delete, restore, list deleted ids, and compact. */
@Controller
final class TombstoneController {

    private final RouteContext context;
    private final CatalogOperations catalog;
    private final WriteOperations writes;
    private final ReadOperations reads;
    private final MaintenanceOperations maintenance;
    private final FilteredDelete filteredDelete;

    TombstoneController(
            RouteContext context,
            CatalogOperations catalog,
            WriteOperations writes,
            ReadOperations reads,
            MaintenanceOperations maintenance,
            FilteredDelete filteredDelete) {
        this.context = context;
        this.catalog = catalog;
        this.writes = writes;
        this.reads = reads;
        this.maintenance = maintenance;
        this.filteredDelete = filteredDelete;
    }

    @PostMapping("/delete")
    @RoutePolicy(
            access = Access.WRITE,
            traits = {Trait.SCOPED, Trait.COUNTS_AS_WRITE})
    @Destructive(
            members = {"database_name", "collection_name", "ids", "where"},
            conditions = {"ids", "where"})
    Envelope delete(
            JsonObject body,
            @Nullable IdempotencyKey key,
            RequestMemory memory,
            Deadline deadline,
            HttpServletRequest request,
            HttpServletResponse response) {
        Condition where = RequestValues.condition(body.textOrNull("where"));
        if (where == null) return setTombstones(body, true, key, deadline);
        // The split into writes depends on the stored rows, so a retry cannot repeat it.
        IdempotencyHeader.markIgnored(request, response);
        // The number of matching rows reveals field values.
        Caller.require(Access.READ, "Deleting by filter");
        CollectionName name = body.collection();
        Caller.deletesByFilter(name);
        Ids ids = body.idsOrNull("ids");
        long deleted = 0;
        if (ids == null) {
            deleted = filteredDelete.all(name, where, memory, deadline);
        } else if (context.limits().batch("ids", ids.size()) > 0) {
            deleted = filteredDelete.among(name, ids, where, deadline);
        } else {
            catalog.describeCollection(name);
        }
        return Envelope.of(name).with("status", "ok").with("deleted", deleted);
    }

    @PostMapping("/restore")
    @RoutePolicy(
            access = Access.WRITE,
            traits = {Trait.SCOPED, Trait.COUNTS_AS_WRITE})
    Envelope restore(JsonObject body, @Nullable IdempotencyKey key, Deadline deadline) {
        return setTombstones(body, false, key, deadline);
    }

    private Envelope setTombstones(
            JsonObject body, boolean deleted, @Nullable IdempotencyKey key, Deadline deadline) {
        CollectionName name = body.collection();
        Ids ids = body.ids("ids");
        context.limits().batch("ids", ids.size());
        // An empty request still fails if the collection does not exist.
        if (ids.size() == 0) {
            catalog.describeCollection(name);
        } else {
            writes.setDeleted(name, ids, deleted, key, deadline);
        }
        return Envelope.of(name).with("status", "ok");
    }

    @PostMapping("/list_deleted_ids")
    @RoutePolicy(access = Access.READ, traits = Trait.SCOPED)
    Envelope deleted(JsonObject body, ReadCall call) {
        CollectionName name = body.collection();
        return Envelope.of(name)
                .with(
                        "ids",
                        ResponseLimit.check(() ->
                                        reads.read(
                                                name,
                                                new RowSelection.Deleted(),
                                                false,
                                                false,
                                                call))
                                .ids());
    }

    @PostMapping("/compact")
    @RoutePolicy(access = Access.ADMIN, traits = Trait.SCOPED)
    @Destructive(members = {"database_name", "collection_name"})
    Envelope compact(JsonObject body, Deadline deadline) {
        CollectionName name = body.collection();
        long removed = maintenance.compact(name, deadline);
        context.audit("compact", name);
        return Envelope.of(name).with("vectors_removed", removed);
    }
}
