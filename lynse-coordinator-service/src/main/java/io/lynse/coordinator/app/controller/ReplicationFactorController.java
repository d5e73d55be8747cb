package io.lynse.coordinator.app.controller;

import io.lynse.coordinator.placement.FactorChange;
import io.lynse.coordinator.placement.ReplicationFactorService;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.http.codec.JsonObject;
import io.lynse.http.route.Envelope;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.metadata.ReplicationFactorRules;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;

import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.PostMapping;

import java.util.Map;
import java.util.Optional;

/** The operator command that changes the replication factor of a cluster of equal nodes. */
@Controller
public final class ReplicationFactorController {

    private static final String FACTOR = "replication_factor";

    private final ReplicationFactorService factors;

    public ReplicationFactorController(ReplicationFactorService factors) {
        this.factors = factors;
    }

    /**
     * Describes the effect of a factor, and sets the factor unless {@code dry_run} is true. A lower
     * factor, or one that does not fit, also needs {@code confirm}. Responds before the members
     * change.
     */
    @PostMapping("/cluster/set-replication-factor")
    @RoutePolicy(access = Access.ADMIN)
    Envelope setReplicationFactor(JsonObject body, Deadline deadline) {
        body.allowOnly(FACTOR, "confirm", "dry_run");
        boolean confirmed = body.flag("confirm", false);
        boolean dryRun = flagThatMustNotBeNull(body, "dry_run");
        FactorChange change = factors.plan(factor(body), deadline);
        boolean changes =
                !dryRun
                        && change.factor() != change.previous()
                        && (confirmed || !change.needsConfirmation());
        if (changes) {
            AuditedOperation.audited(
                    "set_replication_factor",
                    Map.of(
                            "previous",
                            change.previous(),
                            FACTOR,
                            change.factor(),
                            "min_active_members",
                            change.minimum().next()),
                    () -> {
                        factors.apply(change, deadline);
                        return change;
                    });
        }
        return describe(change).with("changed", changes);
    }

    private static int factor(JsonObject body) {
        body.require(FACTOR);
        long factor =
                body.raw(FACTOR) instanceof Long number ? number : body.nonNegativeInt(FACTOR, 0);
        Optional<LynseError> outOfRange = ReplicationFactorRules.rangeError(factor);
        if (outOfRange.isPresent()) throw new LynseException(outOfRange.get());
        return (int) factor;
    }

    /** An unset variable in a script must not turn a preview into a change. */
    private static boolean flagThatMustNotBeNull(JsonObject body, String field) {
        if (body.fields().contains(field) && body.raw(field) == null) {
            throw new LynseException(
                    LynseError.invalid(field, field + " must be true or false, not null"));
        }
        return body.flag(field, false);
    }

    private static Envelope describe(FactorChange change) {
        return Envelope.of()
                .with("previous", change.previous())
                .with(FACTOR, change.factor())
                .with("needs_confirmation", change.needsConfirmation())
                .with("members_added", change.added().count())
                .with("bytes_copied", change.added().bytes())
                .with("members_removed", change.removed().count())
                .with("bytes_freed", change.removed().bytes())
                .with("fits", change.fits())
                .with("ingest_nodes", change.eligibleHosts())
                .with(
                        "groups_without_space",
                        change.groupsWithoutSpace().stream()
                                .map(ShardGroupId::value)
                                .sorted()
                                .toList())
                .with("previous_min_active_members", change.minimum().previous())
                .with("min_active_members", change.minimum().next())
                .with("target_min_active_members", change.minimum().target())
                .with("node_failures_tolerated", change.failuresToleratedByWrites())
                .with("disk_losses_tolerated", change.diskLossesTolerated());
    }
}
