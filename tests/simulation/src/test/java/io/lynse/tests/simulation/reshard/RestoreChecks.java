package io.lynse.tests.simulation.reshard;

import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Generation;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.tests.oracle.CollectionHistory;
import io.lynse.tests.oracle.RestoreOracle;
import io.lynse.tests.oracle.RestoreReport;
import io.lynse.tests.oracle.Violation;
import io.lynse.tests.simulation.RandomSource;
import io.lynse.tests.simulation.World;
import io.lynse.tests.simulation.reshard.EncodedBucket.Restore;
import io.lynse.tests.simulation.reshard.ModelGroup.Checkpoint;
import io.lynse.tests.simulation.reshard.ReshardSimulation.Count;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Starts further clusters from the object store, from backups and from outdated metadata. Each must
 * satisfy the {@link RestoreOracle}, and end with one collection that accepts writes.
 */
final class RestoreChecks {
    /** The most versions that recovered metadata lacks. */
    private static final int LOST_VERSIONS_MAX = 5;

    private final ModelCluster cluster;
    private final ReshardOracle oracle;
    private final EncodedBucket bucket;
    private final RandomSource random;
    private final boolean printTrace;
    private final List<ClusterImage> versions = new ArrayList<>();
    private final Set<List<Object>> restoredStates = new HashSet<>();

    RestoreChecks(ModelCluster cluster, ReshardOracle oracle, boolean printTrace) {
        this.cluster = cluster;
        this.oracle = oracle;
        this.printTrace = printTrace;
        random = cluster.world.randomSource("restores");
        versions.add(cluster.metadata.image());
        cluster.metadata.watch(versions::add);
        bucket = new EncodedBucket(cluster);
        cluster.store.watch(this::maybeRestoreLatest);
    }

    /** Restores a sample of the states that differ in a phase or an access. */
    private void maybeRestoreLatest() {
        bucket.addUploads();
        ClusterImage image = cluster.store.image();
        CollectionImage collection = image.collection(ModelCluster.NAME);
        if (collection == null || !exists(collection)) return;
        var state = new ArrayList<Object>(List.of(image.metaEpoch()));
        for (Generation generation : collection.generations()) {
            for (ShardGroupId group : generation.table().groups()) {
                Checkpoint checkpoint =
                        Objects.requireNonNull(cluster.store.checkpoints().get(group));
                checkpoint.parts().forEach(part -> state.add(part.access()));
            }
        }
        if (restoredStates.add(state) && random.chance(0.1)) restoreNewest();
    }

    /** Restores the store as the loss of every disk would leave it at this moment. */
    void wipe() {
        if (random.chance(0.4)) {
            restoreNewest();
        } else {
            cluster.count(Count.RESTORE_WITH_CORRUPTION);
            check("a restore with corrupt objects", bucket.restoreCorrupt(random), false);
        }
    }

    private void restoreNewest() {
        cluster.count(Count.RESTORE);
        Restore restore = bucket.restoreNewest();
        cluster.store
                .checkpoints()
                .forEach((group, newest) -> {
                    if (!restore.report().lossAccepted()
                            && restore.report().timeOf(group) < newest.time())
                        throw new Violation(
                                RestoreOracle.CONSENT, group + " is before its restore point");
                });
        check("a restore", restore, true);
    }

    void backUp(ModelLeader leader) {
        long start = cluster.world.now();
        leader.backUp((image, checkpoints) -> {
            cluster.count(Count.BACKUP);
            Restore restore = bucket.restoreBackup(image, checkpoints);
            check("a backup", restore, true);
            if (!predatesFirstGeneration(restore))
                RestoreOracle.checkBackup(restore.report(), start);
        });
    }

    /** Recovers the metadata from a recent image, while the groups keep their data. */
    void recoverMetadata() {
        int lost = random.below(Math.min(LOST_VERSIONS_MAX + 1, versions.size()));
        ClusterImage image = versions.get(versions.size() - 1 - lost);
        // A recovery refuses an image that lacks a stored generation, or reports the data loss.
        if (image.nextCollectionId() < cluster.metadata.image().nextCollectionId()) return;
        var current = new HashMap<ShardGroupId, Checkpoint>();
        cluster.groups().forEach(group -> current.put(group.id, group.checkpoint()));
        cluster.count(Count.METADATA_RECOVERY);
        String what = "a metadata recovery";
        start(what, image.recovered(), current)
                .ifPresent(recovered -> {
                    recovered.run(_ -> {});
                    history()
                            .require(
                                    what + " gives one whole collection",
                                    ModelClients.KEYS,
                                    recovered.requireSettled(what),
                                    _ -> cluster.world.now());
                });
    }

    /**
     * Runs a restored cluster, and checks every read against the report.
     *
     * @param intact whether the store has lost nothing, so that no shard may stay incomplete
     */
    private void check(String what, Restore restore, boolean intact) {
        RestoreReport report = restore.report();
        cluster.world.trace(8, () -> "---- " + report);
        RestoredCluster restored = start(what, restore.image(), restore.checkpoints()).orElse(null);
        if (restored == null) return;
        CollectionHistory<Key, Value> history = history();
        restored.run(reads ->
                history.require(
                        RestoreOracle.COMPLETE,
                        reads.readable(),
                        reads.contents(),
                        report::timeOf));
        RestoredCluster.Reads reads = restored.read();
        RestoreOracle.check(report, ModelCluster.NAME, history, reads.readable(), reads.contents());
        if (report.names(ModelCluster.NAME)) cluster.count(Count.LOSS_NAMED);
        if (!intact || predatesFirstGeneration(restore)) restored.repairWithLoss();
        Map<Key, Value> contents = restored.requireSettled(what);
        if (intact)
            history.require(RestoreOracle.COMPLETE, ModelClients.KEYS, contents, report::timeOf);
        cluster.world.trace(contents.size(), () -> "---- " + what + " is complete");
    }

    /**
     * Returns whether a source of the first resharding has a checkpoint from before the collection.
     * The cluster cannot distinguish that from a dropped source, so it asks for consent.
     */
    private static boolean predatesFirstGeneration(Restore restore) {
        CollectionImage collection = restore.image().collection(ModelCluster.NAME);
        if (collection == null || collection.resharding() == null) return false;
        Generation source = collection.requireResharding().source();
        return source.id().equals(collection.origin())
                && source.table().groups().stream()
                        .map(group -> Objects.requireNonNull(restore.checkpoints().get(group)))
                        .anyMatch(checkpoint ->
                                !checkpoint.dropped().contains(source.id())
                                        && checkpoint.parts().stream()
                                                .noneMatch(part -> part.id().equals(source.id())));
    }

    private Optional<RestoredCluster> start(
            String what, ClusterImage image, Map<ShardGroupId, Checkpoint> checkpoints) {
        CollectionImage stored = image.collection(ModelCluster.NAME);
        if (stored == null || !exists(stored)) return Optional.empty();
        cluster.world.trace(
                6,
                () ->
                        "---- %s starts with generation %s of %s, %s, and %s"
                                .formatted(
                                        what,
                                        stored.id(),
                                        stored.table().groups(),
                                        stored.resharding(),
                                        checkpoints));
        var world = new World(random.below(Integer.MAX_VALUE), printTrace);
        return Optional.of(new RestoredCluster(cluster, world, image, checkpoints));
    }

    private CollectionHistory<Key, Value> history() {
        return oracle.history(Objects.requireNonNull(cluster.collection()).origin());
    }

    /** A restore of a collection that was dropped since is outside this simulation. */
    private boolean exists(CollectionImage stored) {
        return !wasDropped(stored) && history().continues(oracle.history(stored.origin()));
    }

    /**
     * Compares generations, because a restore that completes a load allocates its own origin. A
     * collection that was created after the drop can have the same one.
     */
    private boolean wasDropped(CollectionImage stored) {
        return versions.stream()
                .anyMatch(image ->
                        image.nextCollectionId() > stored.id().value()
                                && image.collection(ModelCluster.NAME) == null);
    }
}
