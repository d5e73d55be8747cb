package io.lynse.coordinator.app.controller;

import io.lynse.coordinator.reshard.CapacityPolicy.Estimate;
import io.lynse.coordinator.reshard.IncompleteShardMonitor;
import io.lynse.coordinator.reshard.ReshardingOverview;
import io.lynse.coordinator.reshard.ReshardingService;
import io.lynse.coordinator.reshard.ReshardingService.Ending;
import io.lynse.coordinator.reshard.ReshardingService.Mode;
import io.lynse.coordinator.reshard.ReshardingService.Plan;
import io.lynse.coordinator.reshard.ShardRepairPlan;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.http.codec.JsonObject;
import io.lynse.http.route.Destructive;
import io.lynse.http.route.Envelope;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.metadata.CollectionImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.request.Deadline;

import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiFunction;

/** Operator commands that change the number of shards of a collection. */
@Controller
public final class ReshardController {
    private final ReshardingService service;
    private final ReshardingOverview overview;
    private final IncompleteShardMonitor incompleteShards;

    public ReshardController(
            ReshardingService service,
            ReshardingOverview overview,
            IncompleteShardMonitor incompleteShards) {
        this.incompleteShards = incompleteShards;
        this.service = service;
        this.overview = overview;
    }

    /** Starts to move a collection to {@code shards} groups, and responds before any row moves. */
    @PostMapping("/cluster/reshard")
    @RoutePolicy(access = Access.ADMIN)
    Envelope start(JsonObject body, Deadline deadline) {
        body.allowOnly("database_name", "collection_name", "shards", "dry_run", "force");
        CollectionName name = body.unresolvedCollection();
        int shards = shards(body);
        boolean force = body.flag("force", false);
        if (body.flag("dry_run", false))
            return toJson(service.start(name, shards, Mode.DRY_RUN, deadline));
        Mode mode = force ? Mode.FORCED : Mode.CHECKED;
        Plan plan =
                AuditedOperation.audited(
                        "reshard",
                        Map.of("collection", name, "shards", shards, "force", force),
                        () -> service.start(name, shards, mode, deadline));
        if (plan.started()) overview.expireRowCounts();
        return toJson(plan);
    }

    /** Lists the running reshardings with their progress. */
    @GetMapping("/cluster/reshard")
    @RoutePolicy(access = Access.READ)
    Envelope list(Deadline deadline) {
        return Envelope.of()
                .with("reshardings", overview.describe(service.confirmedImage(deadline)));
    }

    /** Cancels a resharding that has not switched, and responds before the copy is dropped. */
    @PostMapping("/cluster/reshard/cancel")
    @RoutePolicy(access = Access.ADMIN)
    Envelope cancel(JsonObject body, Deadline deadline) {
        return end("reshard_cancel", service::cancel, body, deadline);
    }

    /** Skips the grace period after the switch, and responds before the old shards are dropped. */
    @PostMapping("/cluster/reshard/finish")
    @RoutePolicy(access = Access.ADMIN)
    Envelope finish(JsonObject body, Deadline deadline) {
        return end("reshard_finish", service::finish, body, deadline);
    }

    /** Allows the repair of incomplete shards, and responds before they are open. */
    @PostMapping("/cluster/reshard/repair")
    @RoutePolicy(access = Access.ADMIN)
    @Destructive(
            members = {
                "database_name",
                "collection_name",
                "accept_data_loss",
                "discard_old_shards"
            })
    Envelope repair(JsonObject body, Deadline deadline) {
        CollectionName name = body.unresolvedCollection();
        boolean accepted = body.flag("accept_data_loss", false);
        boolean discard = body.flag("discard_old_shards", false);
        CollectionImage collection = service.find(name, deadline);
        ShardRepairPlan plan =
                AuditedOperation.audited(
                        "reshard_repair",
                        Map.of(
                                "collection",
                                name,
                                "accept_data_loss",
                                accepted,
                                "discard_old_shards",
                                discard),
                        () -> incompleteShards.requestRepair(collection, accepted, discard));
        return Envelope.of(collection.name()).with("groups", plan.groups());
    }

    private static Envelope end(
            String action,
            BiFunction<CollectionName, Deadline, Ending> command,
            JsonObject body,
            Deadline deadline) {
        body.allowOnly("database_name", "collection_name");
        CollectionName name = body.unresolvedCollection();
        Ending ending =
                AuditedOperation.audited(
                        action, Map.of("collection", name), () -> command.apply(name, deadline));
        return Envelope.of(ending.collection().name())
                .with("changed", ending.running())
                .with("shards", ending.collection().table().groups().size());
    }

    private static int shards(JsonObject body) {
        body.require("shards");
        if (body.raw("shards") instanceof Long number && number >= 1 && number <= Integer.MAX_VALUE)
            return number.intValue();
        throw new LynseException(
                LynseError.invalid(
                        "shards",
                        "shards must be an integer between 1 and the number of shard groups"));
    }

    private static Envelope toJson(Plan plan) {
        return Envelope.of(plan.name())
                .with("from_shards", plan.source().groups().size())
                .with("to_shards", plan.target().groups().size())
                .with("groups", plan.target().groups().stream().map(ShardGroupId::value).toList())
                .with("started", plan.started())
                .with("switched", plan.switched())
                .with("estimate", plan.estimates().stream().map(ReshardController::toJson).toList())
                .with("obstacles", plan.obstacles());
    }

    private static Map<String, @Nullable Object> toJson(Estimate estimate) {
        var json = new LinkedHashMap<String, @Nullable Object>();
        json.put("node", estimate.node());
        json.put("resource", estimate.resource().text());
        json.put("needed_bytes", estimate.neededBytes());
        json.put("reserved_bytes", estimate.reservedBytes());
        json.put("free_bytes", estimate.freeBytes());
        json.put("fits", estimate.fits());
        return json;
    }
}
