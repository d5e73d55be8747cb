package io.lynse.coordinator.app;

import io.lynse.coordinator.failover.ForcedPromotion;
import io.lynse.coordinator.operate.ForcedPromoter;
import io.lynse.coordinator.operate.GroupMembers;
import io.lynse.coordinator.operate.MovedMembers;
import io.lynse.coordinator.operate.PlannedSwitchover;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.http.codec.JsonObject;
import io.lynse.http.route.Envelope;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ReplicaImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.Deadline;
import io.lynse.model.ShardGroupId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.PostMapping;

/** Operator commands for one shard group: {@code POST /cluster/<command>}. Each response describes the group after the change. */
@Controller
final class MemberController {

    private final PlannedSwitchover switchovers;
    private final GroupMembers members;
    private final MovedMembers moved;
    private final ForcedPromoter promoter;

    MemberController(PlannedSwitchover switchovers, GroupMembers members, MovedMembers moved, ForcedPromoter promoter) {
        this.switchovers = switchovers;
        this.members = members;
        this.moved = moved;
        this.promoter = promoter;
    }

    /** Makes {@code to} the primary of {@code group}. The default is the in-sync replica with the longest log. Responds when the new primary is serving. */
    @PostMapping("/cluster/switchover")
    Envelope switchover(JsonObject body, Deadline deadline) {
        ShardGroupId group = group(body, "to");
        String named = body.textOrNull("to");
        NodeAddress to = named == null ? null : Operation.address("to", named);
        return audited("switchover", asked(group, "to", to == null ? "" : to), () -> switchovers.run(group, to, deadline));
    }

    /** Adds the empty node {@code uri} to {@code group} as a stale replica. It joins the in-sync set automatically, after the response. */
    @PostMapping("/cluster/add-replica")
    Envelope addReplica(JsonObject body, Deadline deadline) {
        return onReplica("add_replica", body, deadline, members::add);
    }

    /** Removes the replica {@code uri} from {@code group}. */
    @PostMapping("/cluster/remove-replica")
    Envelope removeReplica(JsonObject body, Deadline deadline) {
        return onReplica("remove_replica", body, deadline, members::remove);
    }

    /** Removes the replica {@code uri} from the in-sync set of {@code group}. It rejoins as soon as it has caught up. */
    @PostMapping("/cluster/mark-stale")
    Envelope markStale(JsonObject body, Deadline deadline) {
        return onReplica("mark_stale", body, deadline, members::markStale);
    }

    /** Rebuilds the replica {@code uri} of {@code group}. Responds when the replica is marked for rebuild. It then rebuilds and rejoins the in-sync set automatically. */
    @PostMapping("/cluster/rebuild")
    Envelope rebuild(JsonObject body, Deadline deadline) {
        return onReplica("rebuild", body, deadline, members::rebuild);
    }

    /** Changes the address of a member of {@code group}. The member must respond at {@code to} and no longer at {@code from}. */
    @PostMapping("/cluster/move")
    Envelope move(JsonObject body, Deadline deadline) {
        ShardGroupId group = group(body, "from", "to");
        NodeAddress from = Operation.address("from", body.text("from"));
        NodeAddress to = Operation.address("to", body.text("to"));
        return audited("move", asked(group, "from", from, "to", to), () -> moved.move(group, from, to, deadline));
    }

    /** Forces the promotion of {@code to} in {@code group}; requires {@code accept_data_loss}. The response lists the members that have not confirmed the new epoch. */
    @PostMapping("/cluster/force-promote")
    Envelope forcePromote(JsonObject body, Deadline deadline) {
        ShardGroupId group = group(body, "to", "accept_data_loss");
        NodeAddress to = Operation.address("to", body.text("to"));
        boolean accepted = body.flag("accept_data_loss", false);
        ForcedPromotion done = Operation.audited("force_promote", asked(group, "to", to, "accept_data_loss", accepted), () -> promoter.run(group, to, accepted, deadline));
        Operation.audit("force_promote", asked(group, "to", to), done.audit());
        return Envelope.of()
                .with("group", group.value())
                .with("primary", done.primary().uri())
                .with("primary_epoch", done.epoch().value())
                .with("unconfirmed", done.unconfirmed().stream().map(MemberImage::uri).toList());
    }

    private interface OnReplica {
        ShardGroupImage run(ShardGroupId group, NodeAddress node, Deadline deadline);
    }

    private static Envelope onReplica(String action, JsonObject body, Deadline deadline, OnReplica change) {
        ShardGroupId group = group(body, "uri");
        NodeAddress node = Operation.address("uri", body.text("uri"));
        return audited(action, asked(group, "uri", node), () -> change.run(group, node, deadline));
    }

    /**
     * Reads the {@code group} field and rejects unknown fields.
     *
     * @param more the other fields that the body may have
     */
    private static ShardGroupId group(JsonObject body, String... more) {
        body.allowOnly(Stream.concat(Stream.of("group"), Stream.of(more)).toArray(String[]::new));
        return Operation.group("group", body.text("group"));
    }

    private static Map<String, Object> asked(ShardGroupId group, Object... more) {
        var asked = new LinkedHashMap<String, Object>(Map.of("group", group));
        for (int i = 0; i < more.length; i += 2) asked.put((String) more[i], more[i + 1]);
        return asked;
    }

    private static Envelope audited(String action, Map<String, Object> asked, Supplier<ShardGroupImage> change) {
        return shown(Operation.audited(action, asked, change));
    }

    private static Envelope shown(ShardGroupImage group) {
        return Envelope.of()
                .with("group", group.id().value())
                .with("primary", group.primary().uri())
                .with("primary_epoch", group.epoch().value())
                .with("replicas", group.replicas().stream().map(MemberController::shown).toList());
    }

    private static Map<String, Object> shown(ReplicaImage replica) {
        return Map.of("uri", replica.member().uri(), "state", replica.state().text());
    }
}
