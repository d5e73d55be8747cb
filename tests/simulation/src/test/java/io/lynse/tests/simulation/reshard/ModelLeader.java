package io.lynse.tests.simulation.reshard;

import io.lynse.coordinator.collection.CatalogRepair;
import io.lynse.coordinator.collection.Reconciliation;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.ReshardingRules;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.tests.oracle.Violation;
import io.lynse.tests.simulation.World;
import io.lynse.tests.simulation.reshard.ModelGroup.Checkpoint;
import io.lynse.tests.simulation.reshard.ReshardSimulation.Count;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The leading coordinator during one lease. It starts the runs of a resharding, reconciles the
 * catalogs, uploads the image and takes backups. It never notices that it has lost the lease, and
 * the groups do not check the lease. Both are harsher than in production.
 */
final class ModelLeader {
    private static final long POLL_INTERVAL = 20 * World.MILLI;
    private static final long INTERVAL_MAX = 300 * World.MILLI;

    final ModelCoordinator process;
    final LeaseEpoch lease;
    final ModelLoads loads;
    private final ModelCluster cluster;
    private @Nullable ModelRun run;

    /** Takes the lease. */
    ModelLeader(ModelCluster cluster) {
        this.cluster = cluster;
        lease = cluster.metadata.acquireLease();
        process = new ModelCoordinator(cluster);
        loads = new ModelLoads(cluster, this);
        process.schedule(0, this::startRun);
        cluster.groups().forEach(this::reconcileLater);
        uploadImageLater();
    }

    /** Returns the run that is active, if any. */
    @Nullable ModelRun run() {
        return run == null || run.hasEnded() ? null : run;
    }

    private void startRun() {
        CollectionImage collection = process.image().collection(ModelCluster.NAME);
        if (run() == null && collection != null && collection.resharding() != null) {
            run = new ModelRun(cluster, this, collection);
            run.start();
        }
        loads.cleanUp();
        process.schedule(POLL_INTERVAL, this::startRun);
    }

    // ---- reconciliation

    private void reconcileLater(ModelGroup group) {
        process.schedule(interval(), () -> reconcile(group, new Reconciliation(group.id)));
    }

    private void reconcile(ModelGroup group, Reconciliation reconciliation) {
        Runnable proceed = () -> reconcile(group, reconciliation);
        Runnable abandon = () -> reconcileLater(group);
        switch (reconciliation.next()) {
            case Reconciliation.Step.ListCatalog() ->
                    process.callGroup(
                            group,
                            () -> Reply.of(group.catalog()),
                            reply ->
                                    reply.ifSuccessOrElse(
                                            catalog -> {
                                                reconciliation.onListed(catalog);
                                                proceed.run();
                                            },
                                            abandon));
            case Reconciliation.Step.ConfirmImage() ->
                    process.confirmImage(
                            image -> {
                                reconciliation.onImageConfirmed(
                                        cluster.bug.imageToReconcile(image));
                                proceed.run();
                            },
                            abandon);
            case Reconciliation.Step.Repair(var repairs) ->
                    repair(
                            group,
                            repairs,
                            () -> {
                                reconciliation.onRepaired();
                                proceed.run();
                            });
            case Reconciliation.Step.Done() -> reconcileLater(group);
            case Reconciliation.Step.MetadataIsOlder(var unknown) ->
                    throw new Violation(
                            "groups hold only collections that the metadata allocated",
                            group.id + " holds " + unknown);
        }
    }

    private void repair(ModelGroup group, List<CatalogRepair> repairs, Runnable then) {
        if (repairs.isEmpty()) {
            then.run();
            return;
        }
        process.callGroup(
                group,
                () -> group.repair(repairs.getFirst()),
                _ -> repair(group, repairs.subList(1, repairs.size()), then));
    }

    // ---- uploads

    private void uploadImageLater() {
        process.schedule(
                interval(),
                () -> {
                    var _ = cluster.store.upload(ReshardingRules.forRestore(process.image()));
                    uploadImageLater();
                });
    }

    /** Uploads the confirmed image, and passes on what was stored. */
    void uploadImage(Consumer<ClusterImage> then, Runnable otherwise) {
        process.confirmImage(
                _ -> {
                    ClusterImage stored = ReshardingRules.forRestore(process.image());
                    if (cluster.store.upload(stored)) {
                        then.accept(stored);
                    } else {
                        otherwise.run();
                    }
                },
                otherwise);
    }

    /** Takes a backup. {@code then} is not called if the backup fails. */
    void backUp(BiConsumer<ClusterImage, Map<ShardGroupId, Checkpoint>> then) {
        process.confirmImage(before -> backUp(before, then), () -> {});
    }

    private void backUp(
            ClusterImage before, BiConsumer<ClusterImage, Map<ShardGroupId, Checkpoint>> then) {
        ModelCoordinator.<ShardGroupId, Checkpoint>gather(
                List.copyOf(before.groups().keySet()),
                (id, done) -> process.schedule(interval(), () -> uploadCheckpoint(id, done)),
                checkpoints -> {
                    if (checkpoints.size() < before.groups().size()) return;
                    uploadImage(
                            stored -> {
                                if (cluster.bug.repeatsBackup(before, process.image())) {
                                    cluster.count(Count.BACKUP_REPEATED);
                                    backUp(process.image(), then);
                                } else {
                                    then.accept(stored, checkpoints);
                                }
                            },
                            () -> {});
                });
    }

    private void uploadCheckpoint(ShardGroupId id, Consumer<Reply<Checkpoint>> then) {
        ModelGroup group = cluster.group(id);
        process.callGroup(group, () -> cluster.store.upload(group), then);
    }

    private long interval() {
        return cluster.random.between(0, INTERVAL_MAX);
    }
}
