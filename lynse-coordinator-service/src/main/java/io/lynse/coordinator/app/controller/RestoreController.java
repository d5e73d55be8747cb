package io.lynse.coordinator.app.controller;

import io.lynse.coordinator.restore.GroupRestoreStatus;
import io.lynse.coordinator.restore.RestoreService;
import io.lynse.http.codec.JsonObject;
import io.lynse.http.route.Destructive;
import io.lynse.http.route.Envelope;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;

import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.PostMapping;

import java.util.Map;

/** Operator commands that restore a shard group from the object store. */
@Controller
public final class RestoreController {
    private final RestoreService restores;

    public RestoreController(RestoreService restores) {
        this.restores = restores;
    }

    /** Starts to restore {@code group}, and responds before the restore is complete. */
    @PostMapping("/cluster/restore-group")
    @RoutePolicy(access = Access.ADMIN)
    @Destructive(members = {"group", "accept_data_loss"})
    Envelope restoreGroup(JsonObject body, Deadline deadline) {
        ShardGroupId group = AuditedOperation.group("group", body.text("group"));
        boolean lossAccepted = body.flag("accept_data_loss", false);
        return toJson(
                AuditedOperation.audited(
                        "restore_group",
                        Map.of("group", group, "accept_data_loss", lossAccepted),
                        () -> restores.restoreGroup(group, lossAccepted, deadline)));
    }

    /** Returns the progress of the last restore of {@code group}. */
    @PostMapping("/cluster/restore-status")
    @RoutePolicy(access = Access.READ)
    Envelope restoreStatus(JsonObject body) {
        body.allowOnly("group");
        return toJson(restores.status(AuditedOperation.group("group", body.text("group"))));
    }

    private static Envelope toJson(GroupRestoreStatus status) {
        return Envelope.of()
                .with("group", status.group().value())
                .with("phase", status.phase().text())
                .with("member", status.member())
                .with("bytes_done", status.bytesDone())
                .with("bytes_total", status.bytesTotal())
                .with("lsn", status.lsn().value())
                .with("complete_until", status.completeUntil().toString())
                .with("problem", status.problem());
    }
}
