package io.lynse.coordinator.app.controller;

import io.lynse.coordinator.admin.AddressChangeService;
import io.lynse.coordinator.admin.ForcePromotionService;
import io.lynse.coordinator.admin.ReplicaService;
import io.lynse.coordinator.admin.SwitchoverService;
import io.lynse.coordinator.failover.ForcedPromotion;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.http.codec.JsonObject;
import io.lynse.http.route.Destructive;
import io.lynse.http.route.Envelope;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ReplicaImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;

import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.PostMapping;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Operator commands for one shard group: {@code POST /cluster/<command>}. Each response describes
 * the group after the change.
 */
@Controller
public final class MemberController {

    private final SwitchoverService switchovers;
    private final ReplicaService members;
    private final AddressChangeService addressChanges;
    private final ForcePromotionService promoter;

    public MemberController(
            SwitchoverService switchovers,
            ReplicaService members,
            AddressChangeService addressChanges,
            ForcePromotionService promoter) {
        this.switchovers = switchovers;
        this.members = members;
        this.addressChanges = addressChanges;
        this.promoter = promoter;
    }

    /**
     * Makes {@code to} the primary of {@code group}. The default is the in-sync replica with the
     * longest log. Responds when the new primary is serving.
     */
    @PostMapping("/cluster/switchover")
    @RoutePolicy(access = Access.ADMIN)
    Envelope switchover(JsonObject body, Deadline deadline) {
        ShardGroupId group = group(body, "to");
        String target = body.textOrNull("to");
        NodeAddress to = target == null ? null : AuditedOperation.address("to", target);
        return audited(
                "switchover",
                auditFields(group, "to", to == null ? "" : to),
                () -> switchovers.run(group, to, deadline));
    }

    /**
     * Adds the empty node {@code uri} to {@code group} as a stale replica. It joins the in-sync set
     * automatically, after the response.
     */
    @PostMapping("/cluster/add-replica")
    @RoutePolicy(access = Access.ADMIN)
    Envelope addReplica(JsonObject body, Deadline deadline) {
        return changeReplica("add_replica", body, deadline, members::add);
    }

    /** Removes the replica {@code uri} from {@code group}. */
    @PostMapping("/cluster/remove-replica")
    @RoutePolicy(access = Access.ADMIN)
    Envelope removeReplica(JsonObject body, Deadline deadline) {
        return changeReplica("remove_replica", body, deadline, members::remove);
    }

    /**
     * Removes the replica {@code uri} from the in-sync set of {@code group}. It rejoins as soon as
     * it has caught up.
     */
    @PostMapping("/cluster/mark-stale")
    @RoutePolicy(access = Access.ADMIN)
    Envelope markStale(JsonObject body, Deadline deadline) {
        return changeReplica("mark_stale", body, deadline, members::markStale);
    }

    /**
     * Rebuilds the replica {@code uri} of {@code group}. Responds when the replica is marked for
     * rebuild. It then rebuilds and rejoins the in-sync set automatically.
     */
    @PostMapping("/cluster/rebuild")
    @RoutePolicy(access = Access.ADMIN)
    Envelope rebuild(JsonObject body, Deadline deadline) {
        return changeReplica("rebuild", body, deadline, members::rebuild);
    }

    /**
     * Changes the address of a member of {@code group}. The member must respond at {@code to} and
     * no longer at {@code from}.
     */
    @PostMapping("/cluster/move")
    @RoutePolicy(access = Access.ADMIN)
    Envelope move(JsonObject body, Deadline deadline) {
        ShardGroupId group = group(body, "from", "to");
        NodeAddress from = AuditedOperation.address("from", body.text("from"));
        NodeAddress to = AuditedOperation.address("to", body.text("to"));
        return audited(
                "move",
                auditFields(group, "from", from, "to", to),
                () -> addressChanges.move(group, from, to, deadline));
    }

    /**
     * Forces the promotion of {@code to} in {@code group}; requires {@code accept_data_loss}. The
     * response lists the members that have not confirmed the new epoch.
     */
    @PostMapping("/cluster/force-promote")
    @RoutePolicy(access = Access.ADMIN)
    @Destructive(members = {"group", "to", "accept_data_loss"})
    Envelope forcePromote(JsonObject body, Deadline deadline) {
        ShardGroupId group = AuditedOperation.group("group", body.text("group"));
        NodeAddress to = AuditedOperation.address("to", body.text("to"));
        boolean acceptDataLoss = body.flag("accept_data_loss", false);
        ForcedPromotion promotion =
                AuditedOperation.audited(
                        "force_promote",
                        auditFields(group, "to", to, "accept_data_loss", acceptDataLoss),
                        () -> promoter.run(group, to, acceptDataLoss, deadline));
        AuditedOperation.audit(
                "force_promote", auditFields(group, "to", to), promotion.auditSummary());
        return Envelope.of()
                .with("group", group.value())
                .with("primary", promotion.primary().uri())
                .with("primary_epoch", promotion.epoch().value())
                .with(
                        "unconfirmed",
                        promotion.unconfirmed().stream().map(MemberImage::uri).toList());
    }

    private interface ReplicaChange {
        ShardGroupImage run(ShardGroupId group, NodeAddress node, Deadline deadline);
    }

    private static Envelope changeReplica(
            String action, JsonObject body, Deadline deadline, ReplicaChange change) {
        ShardGroupId group = group(body, "uri");
        NodeAddress node = AuditedOperation.address("uri", body.text("uri"));
        return audited(
                action, auditFields(group, "uri", node), () -> change.run(group, node, deadline));
    }

    /**
     * Reads the {@code group} field and rejects unknown fields.
     *
     * @param otherFields the other fields that the body may have
     */
    private static ShardGroupId group(JsonObject body, String... otherFields) {
        body.allowOnly(
                Stream.concat(Stream.of("group"), Stream.of(otherFields)).toArray(String[]::new));
        return AuditedOperation.group("group", body.text("group"));
    }

    private static Map<String, Object> auditFields(ShardGroupId group, Object... keysAndValues) {
        var fields = new LinkedHashMap<String, Object>(Map.of("group", group));
        for (int i = 0; i < keysAndValues.length; i += 2) {
            fields.put((String) keysAndValues[i], keysAndValues[i + 1]);
        }
        return fields;
    }

    private static Envelope audited(
            String action, Map<String, Object> fields, Supplier<ShardGroupImage> change) {
        return toJson(AuditedOperation.audited(action, fields, change));
    }

    private static Envelope toJson(ShardGroupImage group) {
        return Envelope.of()
                .with("group", group.id().value())
                .with("primary", group.primary().uri())
                .with("primary_epoch", group.epoch().value())
                .with("replicas", group.replicas().stream().map(MemberController::toJson).toList());
    }

    private static Map<String, Object> toJson(ReplicaImage replica) {
        return Map.of("uri", replica.member().uri(), "state", replica.state().text());
    }
}
