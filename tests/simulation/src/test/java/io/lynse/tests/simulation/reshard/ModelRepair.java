package io.lynse.tests.simulation.reshard;

import io.lynse.coordinator.reshard.GenerationCalls;
import io.lynse.coordinator.reshard.GenerationPart;
import io.lynse.coordinator.reshard.ShardRepair;
import io.lynse.coordinator.reshard.ShardRepairPlan;
import io.lynse.coordinator.shardclient.control.GroupCatalog;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Generation;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;
import io.lynse.model.reshard.ChangeCursor;
import io.lynse.model.reshard.ChangedKeys;
import io.lynse.model.reshard.CollectionAccess;
import io.lynse.model.reshard.ContentChecksum;
import io.lynse.model.reshard.KeyHashes;
import io.lynse.model.reshard.KeyKind;
import io.lynse.model.row.RowId;
import io.lynse.tests.simulation.World;
import io.lynse.tests.simulation.reshard.ReshardSimulation.Count;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;

/**
 * Runs the production {@link ShardRepair} on the model's groups. A repair takes no virtual time.
 */
final class ModelRepair implements GenerationCalls {
    private static final long INTERVAL_MAX = 300 * World.MILLI;

    private final ModelCluster cluster;
    private boolean lossAccepted;

    ModelRepair(ModelCluster cluster) {
        this.cluster = cluster;
    }

    /** Repairs incomplete shards periodically, as {@code IncompleteShardMonitor} does. */
    void start() {
        cluster.world.schedule(
                cluster.random.between(0, INTERVAL_MAX),
                () -> {
                    repair();
                    start();
                });
    }

    void acceptLoss() {
        lossAccepted = true;
    }

    /** Returns whether the health reports an incomplete shard that needs an operator. */
    boolean needsConsent() {
        ShardRepairPlan plan = plan(Objects.requireNonNull(cluster.collection()));
        return !plan.shards().isEmpty() && !plan.lossless();
    }

    private ShardRepairPlan plan(CollectionImage collection) {
        var catalogs = new LinkedHashMap<ShardGroupId, GroupCatalog>();
        for (Generation generation : collection.generations())
            generation
                    .table()
                    .groups()
                    .forEach(id -> catalogs.put(id, cluster.group(id).catalog()));
        return ShardRepairPlan.of(collection, catalogs);
    }

    private void repair() {
        CollectionImage collection = Objects.requireNonNull(cluster.collection());
        ShardRepairPlan plan = plan(collection);
        if (plan.shards().isEmpty() || !(plan.lossless() || lossAccepted)) return;
        try {
            new ShardRepair(this, collection, plan, () -> true).run();
            cluster.count(
                    plan.lossless() ? Count.SHARD_COPIED_AGAIN : Count.SHARD_REPAIRED_WITH_LOSS);
        } catch (LynseException failed) {
            cluster.world.trace(7, () -> "the repair fails: " + failed.getMessage());
        }
    }

    @Override
    public CollectionAccess readAccess(GenerationPart part, Deadline deadline) {
        return cluster.group(part.group()).access(part.id());
    }

    @Override
    public void create(
            GenerationPart part,
            CollectionImage collection,
            CollectionAccess access,
            Deadline deadline) {
        valueOf(cluster.group(part.group()).create(part.id(), access));
    }

    @Override
    public void setAccess(GenerationPart part, CollectionAccess access, Deadline deadline) {
        valueOf(cluster.group(part.group()).setAccess(part.id(), access));
    }

    @Override
    public ChangedKeys readChanges(GenerationPart part, ChangeCursor cursor, Deadline deadline) {
        return valueOf(cluster.group(part.group()).readChanges(part.id(), cursor));
    }

    @Override
    public KeyHashes listHashes(
            GenerationPart part,
            KeyKind kind,
            @Nullable RowId after,
            int limit,
            Deadline deadline) {
        return valueOf(cluster.group(part.group()).listHashes(part.id(), kind, after));
    }

    @Override
    public void copy(
            CollectionImage source,
            CollectionImage target,
            KeyKind kind,
            List<RowId> ids,
            long version,
            Deadline deadline) {
        List<Key> keys = ids.stream().map(id -> new Key(kind, id)).toList();
        var values = new HashMap<Key, Value>();
        Key.partition(source, keys)
                .forEach((id, own) ->
                        values.putAll(valueOf(cluster.group(id).readForCopy(source.id(), own))));
        Key.partition(target, keys)
                .forEach((id, own) ->
                        valueOf(
                                cluster.group(id)
                                        .writeCopy(
                                                cluster.nextId(),
                                                target.id(),
                                                version,
                                                own,
                                                values)));
    }

    @Override
    public boolean buildIndexes(
            GenerationPart part, CollectionImage collection, Deadline deadline) {
        return cluster.random.chance(0.8);
    }

    @Override
    public ContentChecksum readChecksum(GenerationPart part, Deadline deadline) {
        return valueOf(cluster.group(part.group()).readChecksum(part.id()));
    }

    private static <T> T valueOf(Reply<T> reply) {
        if (reply instanceof Reply.Rejection<T>(LynseError error)) throw new LynseException(error);
        return ((Reply.Success<T>) reply).value();
    }
}
