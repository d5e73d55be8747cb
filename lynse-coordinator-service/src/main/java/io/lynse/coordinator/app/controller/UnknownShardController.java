package io.lynse.coordinator.app.controller;

import io.lynse.coordinator.collection.UnknownShardMonitor;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.http.codec.JsonObject;
import io.lynse.http.route.Destructive;
import io.lynse.http.route.Envelope;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.request.Deadline;

import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.PostMapping;

import java.util.Map;

/** The operator command that deletes a shard that is unknown to the metadata. */
@Controller
public final class UnknownShardController {
    private final UnknownShardMonitor shards;

    public UnknownShardController(UnknownShardMonitor shards) {
        this.shards = shards;
    }

    @PostMapping("/cluster/discard-shard")
    @RoutePolicy(access = Access.ADMIN)
    @Destructive(members = {"group", "collection_id", "accept_data_loss"})
    Envelope discard(JsonObject body, Deadline deadline) {
        ShardGroupId group = AuditedOperation.group("group", body.text("group"));
        if (!(body.raw("collection_id") instanceof Long id) || id < 1)
            throw new LynseException(
                    LynseError.invalid(
                            "collection_id", "collection_id must be a positive integer"));
        boolean lossAccepted = body.flag("accept_data_loss", false);
        CollectionName name =
                AuditedOperation.audited(
                        "discard_shard",
                        Map.of(
                                "group",
                                group,
                                "collection_id",
                                id,
                                "accept_data_loss",
                                lossAccepted),
                        () -> shards.discard(group, new CollectionId(id), lossAccepted, deadline));
        return Envelope.of(name).with("group", group.value());
    }
}
