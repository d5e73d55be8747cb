package io.lynse.coordinator.app;

import io.lynse.coordinator.operate.ActiveMinimum;
import io.lynse.coordinator.operate.GroupService;
import io.lynse.coordinator.owners.OwnerKeeper;
import io.lynse.coordinator.owners.OwnersStatus;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.http.codec.JsonObject;
import io.lynse.http.route.Envelope;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.Deadline;
import io.lynse.model.ShardGroupId;
import java.util.List;
import java.util.Map;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.PostMapping;

/** Operator commands for the whole cluster: {@code POST /cluster/<command>}. */
@Controller
final class OperatorController {

    private static final String MINIMUM = "min_active_members";

    private final OwnerKeeper owners;
    private final GroupService groups;
    private final ActiveMinimum minimum;

    OperatorController(OwnerKeeper owners, GroupService groups, ActiveMinimum minimum) {
        this.owners = owners;
        this.groups = groups;
        this.minimum = minimum;
    }

    /** Sets the metadata owners to {@code owners}: one shard node, or at least three. Responds when the new owners store the metadata. */
    @PostMapping("/cluster/change-owners")
    Envelope changeOwners(JsonObject body, Deadline deadline) {
        body.allowOnly("owners");
        List<NodeAddress> wanted = Operation.addresses("owners", body.texts("owners"));
        OwnersStatus now = Operation.audited("change_owners", Map.of("owners", wanted), () -> owners.change(wanted, deadline));
        return Envelope.of().with("owners", now.owners().stream().map(OwnersStatus.Seen::uri).toList());
    }

    /** Adds a shard group with {@code name}, {@code primary} and {@code replicas} as in cluster.json. Responds when the group is in the metadata. Its nodes join at the next probe. */
    @PostMapping("/cluster/add-group")
    Envelope addGroup(JsonObject body, Deadline deadline) {
        body.allowOnly("name", "primary", "replicas");
        ShardGroupId name = Operation.group("name", body.text("name"));
        NodeAddress primary = Operation.address("primary", body.text("primary"));
        List<NodeAddress> replicas = body.raw("replicas") == null ? List.of() : Operation.addresses("replicas", body.texts("replicas"));
        ShardGroupImage added = Operation.audited(
                "add_group", Map.of("group", name, "primary", primary, "replicas", replicas), () -> groups.add(name, primary, replicas, deadline));
        return Envelope.of().with("name", name.value()).with("primary", added.primary().uri())
                .with("replicas", added.replicas().stream().map(replica -> replica.member().uri()).toList())
                .with("note", "only new collections use this group; existing collections keep their groups, and no rows are moved");
    }

    /** Sets {@code min_active_members}. The response lists the primaries that have not confirmed the new value yet. */
    @PostMapping("/cluster/set-min-active-members")
    Envelope setMinActiveMembers(JsonObject body, Deadline deadline) {
        body.allowOnly(MINIMUM);
        int members = minActiveMembers(body);
        Map<String, Object> asked = Map.of(MINIMUM, members);
        ActiveMinimum.Changed done = Operation.audited("set_min_active_members", asked, () -> minimum.change(members, deadline));
        if (!done.unconfirmed().isEmpty()) Operation.audit("set_min_active_members", asked, "not confirmed yet by " + String.join(", ", done.unconfirmed()));
        return Envelope.of().with(MINIMUM, done.minActiveMembers()).with("unconfirmed", done.unconfirmed());
    }

    private static int minActiveMembers(JsonObject body) {
        body.require(MINIMUM);
        boolean isNegative = body.raw(MINIMUM) instanceof Long number && number < 0; // natural() would reject it without naming the field
        int members = isNegative ? 0 : body.natural(MINIMUM, 0);
        if (members < 1) throw new LynseException(LynseError.invalid(MINIMUM, MINIMUM + " must be at least 1: " + body.raw(MINIMUM)));
        return members;
    }
}
