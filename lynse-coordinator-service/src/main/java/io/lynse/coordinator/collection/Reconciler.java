package io.lynse.coordinator.collection;

import io.lynse.coordinator.collection.Reconciliation.Step;
import io.lynse.coordinator.format.FormatGate;
import io.lynse.coordinator.lease.Leadership;
import io.lynse.coordinator.metadata.MetadataAdvice;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.routing.FailureReports;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.shardclient.data.OutgoingEntry;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;
import io.lynse.model.version.FormatLevel;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Makes a primary's catalog match the cluster metadata. This applies the creates, drops and changes
 * that the group missed while it was unavailable.
 */
public final class Reconciler implements Consumer<ShardGroupId> {

    private static final Logger log = LoggerFactory.getLogger(Reconciler.class);

    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration TOTAL_TIMEOUT = Duration.ofSeconds(30);

    private final MetadataAuthority authority;
    private final Leadership leadership;
    private final GroupCalls groups;
    private final SchemaCalls schema;
    private final FormatGate gate;

    public Reconciler(
            MetadataAuthority authority,
            Leadership leadership,
            GroupCalls groups,
            FailureReports failureReports,
            FormatGate gate) {
        this.gate = gate;
        this.authority = authority;
        this.leadership = leadership;
        this.groups = groups;
        this.schema = new SchemaCalls(groups, failureReports);
    }

    /**
     * Reconciles one group.
     *
     * @throws LynseException if the group cannot be reconciled now
     */
    @Override
    public void accept(ShardGroupId group) {
        Deadline deadline = Deadline.after(TOTAL_TIMEOUT);
        // Use one lease epoch throughout, so that a listing from one epoch is never acted on in a
        // later one.
        LeaseEpoch lease =
                leadership
                        .heldLease()
                        .orElseThrow(() -> new LynseException(leadership.noLeaderError()));
        var reconciliation = new Reconciliation(group);
        while (true) {
            switch (reconciliation.next()) {
                case Step.ListCatalog() ->
                        reconciliation.onListed(
                                groups.onPrimary(
                                        group,
                                        ATTEMPT_TIMEOUT,
                                        deadline,
                                        (node, fence, attempt) ->
                                                node.listCollections(
                                                        fence.withLease(lease), attempt)));
                case Step.ConfirmImage() ->
                        reconciliation.onImageConfirmed(authority.confirmedImage(deadline));
                case Step.Repair(var repairs) -> {
                    log.atInfo()
                            .addKeyValue("group", group)
                            .addKeyValue("repairs", CatalogDiff.counts(repairs))
                            .log("catalog reconciled");
                    repair(group, repairs, lease, deadline);
                    reconciliation.onRepaired();
                }
                case Step.Done() -> {
                    return;
                }
                case Step.MetadataIsOlder(var unknown) ->
                        throw new LynseException(
                                new LynseError.Conflict(
                                        "the cluster's metadata is older than shard group "
                                                + group
                                                + ", which holds collections "
                                                + unknown
                                                + " that the metadata does not know; the group was"
                                                + " left unchanged: "
                                                + MetadataAdvice.of(authority.image()).rollback()));
            }
        }
    }

    /**
     * Applies repairs in order. A permanently rejected repair does not block the later ones.
     *
     * @throws LynseException the first permanent rejection, after all other repairs have been
     *     applied
     */
    private void repair(
            ShardGroupId group, List<CatalogRepair> repairs, LeaseEpoch lease, Deadline deadline) {
        LynseException firstRejection = null;
        for (CatalogRepair repair : repairs) {
            // A new leader may have changed the group since. The group also rejects this repair
            // once it has seen the new lease epoch.
            if (!leadership.heldLease().equals(Optional.of(lease))) {
                throw new LynseException(leadership.noLeaderError());
            }
            try {
                if (repair instanceof CatalogRepair.DefineVectorField(_, VectorField field)) {
                    gate.requireForEntries(field.formatLevel(), Set.of(group), deadline);
                }
                if (repair instanceof CatalogRepair.RemoveVectors) {
                    gate.requireForEntries(FormatLevel.VECTOR_STORAGE, Set.of(group), deadline);
                }
                if (repair instanceof CatalogRepair.Create(CollectionImage collection)
                        && collection.name().formatLevel() != FormatLevel.VECTORS) {
                    gate.requireForEntries(
                            collection.name().formatLevel(), Set.of(group), deadline);
                }
                schema.repair(group, entry(group, repair), lease, deadline);
            } catch (LynseException failed) {
                // The listing is outdated; the next round lists again.
                if (failed.error() instanceof LynseError.NotFound) return;
                if (!isPermanent(failed.error())) throw failed;
                log.atWarn()
                        .addKeyValue("group", group)
                        .addKeyValue("repair", repair)
                        .addKeyValue("reason", failed.getMessage())
                        .log("catalog repair rejected");
                if (firstRejection == null) firstRejection = failed;
            }
        }
        if (firstRejection != null) throw firstRejection;
    }

    private static boolean isPermanent(LynseError error) {
        return error instanceof LynseError.InvalidArgument
                || error instanceof LynseError.AlreadyExists
                || error instanceof LynseError.Conflict;
    }

    /**
     * Includes the fields if the cluster allows it, so that no request finds the collection without
     * them.
     */
    private OutgoingEntry create(ShardGroupId group, CollectionImage collection) {
        boolean withFields =
                !collection.vectorFields().isEmpty()
                        && collection.indexMode() != null
                        && authority.image().formatLevel() >= FormatLevel.ROW_CHANGES.number()
                        && gate.allowsEntries(
                                VectorField.formatLevel(collection.vectorFields()), Set.of(group));
        return withFields
                ? OutgoingEntry.createWithFields(collection)
                : OutgoingEntry.create(collection);
    }

    private OutgoingEntry entry(ShardGroupId group, CatalogRepair repair) {
        return switch (repair) {
            case CatalogRepair.CreateDatabase(String database) ->
                    OutgoingEntry.createDatabase(database);
            case CatalogRepair.DropDatabase(String database, long idLimit) ->
                    OutgoingEntry.dropDatabase(database, idLimit);
            case CatalogRepair.Create(var collection) -> create(group, collection);
            case CatalogRepair.SetAccess(var id, var access) -> OutgoingEntry.setAccess(id, access);
            case CatalogRepair.RemoveVectors(var id, var removed) ->
                    OutgoingEntry.removeVectors(id, removed);
            case CatalogRepair.Drop(var id) -> OutgoingEntry.drop(id);
            case CatalogRepair.SetIndex(var collection) -> OutgoingEntry.setIndex(collection);
            case CatalogRepair.DefineVectorField(var id, var field) ->
                    SchemaCalls.define(id, field);
            case CatalogRepair.SetDescription(var collection, String description) ->
                    OutgoingEntry.setDescription(collection.id(), description);
        };
    }
}
