package io.lynse.coordinator.app.controller;

import io.lynse.coordinator.admin.GroupService;
import io.lynse.coordinator.admin.MinActiveMembersService;
import io.lynse.coordinator.metadata.OwnerSupervisor;
import io.lynse.coordinator.metadata.OwnersStatus;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.http.codec.JsonObject;
import io.lynse.http.route.Envelope;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;

import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.PostMapping;

import java.util.List;
import java.util.Map;

/** Operator commands for the whole cluster: {@code POST /cluster/<command>}. */
@Controller
public final class OperatorController {

    private static final String MIN_ACTIVE_MEMBERS = "min_active_members";

    private final OwnerSupervisor owners;
    private final GroupService groups;
    private final MinActiveMembersService minimum;

    public OperatorController(
            OwnerSupervisor owners, GroupService groups, MinActiveMembersService minimum) {
        this.owners = owners;
        this.groups = groups;
        this.minimum = minimum;
    }

    /**
     * Sets the metadata owners to {@code owners}: an odd number of shard nodes. Responds when the
     * new owners store the metadata.
     */
    @PostMapping("/cluster/change-owners")
    @RoutePolicy(access = Access.ADMIN)
    Envelope changeOwners(JsonObject body, Deadline deadline) {
        body.allowOnly("owners");
        List<NodeAddress> wanted = AuditedOperation.addresses("owners", body.texts("owners"));
        OwnersStatus status =
                AuditedOperation.audited(
                        "change_owners",
                        Map.of("owners", wanted),
                        () -> owners.change(wanted, deadline));
        return Envelope.of()
                .with("owners", status.owners().stream().map(OwnersStatus.OwnerInfo::uri).toList());
    }

    /**
     * Adds a shard group with {@code name}, {@code primary} and {@code replicas} as in
     * cluster.json. Responds when the group is in the metadata. Its nodes join at the next probe.
     */
    @PostMapping("/cluster/add-group")
    @RoutePolicy(access = Access.ADMIN)
    Envelope addGroup(JsonObject body, Deadline deadline) {
        body.allowOnly("name", "primary", "replicas");
        ShardGroupId name = AuditedOperation.group("name", body.text("name"));
        NodeAddress primary = AuditedOperation.address("primary", body.text("primary"));
        List<NodeAddress> replicas =
                body.raw("replicas") == null
                        ? List.of()
                        : AuditedOperation.addresses("replicas", body.texts("replicas"));
        ShardGroupImage added =
                AuditedOperation.audited(
                        "add_group",
                        Map.of("group", name, "primary", primary, "replicas", replicas),
                        () -> groups.add(name, primary, replicas, deadline));
        return Envelope.of()
                .with("name", name.value())
                .with("primary", added.primary().uri())
                .with(
                        "replicas",
                        added.replicas().stream().map(replica -> replica.member().uri()).toList())
                .with(
                        "note",
                        "only new collections use this group; existing collections keep their"
                                + " groups, and no rows are moved until you run lynse cluster"
                                + " reshard DATABASE/COLLECTION --shards N");
    }

    /**
     * Sets {@code min_active_members}. The response lists the primaries that have not confirmed the
     * new value yet.
     */
    @PostMapping("/cluster/set-min-active-members")
    @RoutePolicy(access = Access.ADMIN)
    Envelope setMinActiveMembers(JsonObject body, Deadline deadline) {
        body.allowOnly(MIN_ACTIVE_MEMBERS);
        int members = minActiveMembers(body);
        Map<String, Object> fields = Map.of(MIN_ACTIVE_MEMBERS, members);
        MinActiveMembersService.Result result =
                AuditedOperation.audited(
                        "set_min_active_members", fields, () -> minimum.change(members, deadline));
        if (!result.unconfirmed().isEmpty()) {
            AuditedOperation.audit(
                    "set_min_active_members",
                    fields,
                    "not confirmed yet by " + String.join(", ", result.unconfirmed()));
        }
        return Envelope.of()
                .with(MIN_ACTIVE_MEMBERS, result.minActiveMembers())
                .with("unconfirmed", result.unconfirmed());
    }

    private static int minActiveMembers(JsonObject body) {
        body.require(MIN_ACTIVE_MEMBERS);
        // natural() would reject it without naming the field.
        boolean isNegative = body.raw(MIN_ACTIVE_MEMBERS) instanceof Long number && number < 0;
        int members = isNegative ? 0 : body.nonNegativeInt(MIN_ACTIVE_MEMBERS, 0);
        if (members < 1) {
            throw new LynseException(
                    LynseError.invalid(
                            MIN_ACTIVE_MEMBERS,
                            MIN_ACTIVE_MEMBERS
                                    + " must be at least 1: "
                                    + body.raw(MIN_ACTIVE_MEMBERS)));
        }
        return members;
    }
}
