package io.lynse.tests.simulation.reshard;

import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Generation;
import io.lynse.metadata.Resharding;
import io.lynse.metadata.RestoredImage;
import io.lynse.model.CollectionId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.tests.simulation.RandomSource;
import io.lynse.tests.simulation.Violation;
import io.lynse.tests.simulation.World;
import io.lynse.tests.simulation.reshard.ModelGroup.Checkpoint;
import io.lynse.tests.simulation.reshard.ReshardSimulation.Count;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Starts further clusters from the object store, from backups and from outdated metadata. Each runs
 * in a world of its own, and must end with one whole collection that accepts writes.
 */
final class RestoreChecks {
    private static final long SETTLE_TIME = 3 * World.SECOND;

    /** The most versions that recovered metadata lacks. */
    private static final int LOST_VERSIONS_MAX = 5;

    private record Version(ClusterImage image, long committedAt) {}

    private final ModelCluster cluster;
    private final ReshardOracle oracle;
    private final RandomSource random;
    private final boolean printTrace;
    private final List<Version> versions = new ArrayList<>();
    private final Set<List<Object>> restoredStates = new HashSet<>();

    RestoreChecks(ModelCluster cluster, ReshardOracle oracle, boolean printTrace) {
        this.cluster = cluster;
        this.oracle = oracle;
        this.printTrace = printTrace;
        random = cluster.world.randomSource("restores");
        versions.add(new Version(cluster.metadata.image(), 0));
        cluster.metadata.watch(image -> versions.add(new Version(image, cluster.world.now())));
        cluster.store.watch(this::maybeRestoreLatest);
    }

    /** Restores a sample of the states that differ in a phase or an access. */
    private void maybeRestoreLatest() {
        ClusterImage image = cluster.store.image();
        CollectionImage collection = image.collection(ModelCluster.NAME);
        if (collection == null || !exists(collection.origin())) return;
        var state = new ArrayList<Object>(List.of(image.metaEpoch()));
        long oldest = replacedAt(image);
        for (Generation generation : collection.generations()) {
            for (ShardGroupId group : generation.table().groups()) {
                Checkpoint checkpoint =
                        Objects.requireNonNull(cluster.store.checkpoints().get(group));
                checkpoint.parts().forEach(part -> state.add(part.access()));
                oldest = Math.min(oldest, checkpoint.time());
            }
        }
        if (!restoredStates.add(state) || !random.chance(0.1)) return;
        cluster.count(Count.RESTORE);
        restore("a restore", image, cluster.store.checkpoints(), oldest);
    }

    void backUp(ModelLeader leader) {
        long start = cluster.world.now();
        leader.backUp(
                (image, checkpoints) -> {
                    cluster.count(Count.BACKUP);
                    restore("a backup", image, checkpoints, start);
                });
    }

    /** Recovers the metadata from a recent image, while the groups keep their data. */
    void recoverMetadata() {
        int lost = random.below(Math.min(LOST_VERSIONS_MAX + 1, versions.size()));
        ClusterImage image = versions.get(versions.size() - 1 - lost).image();
        // A recovery refuses an image that lacks a stored generation, or reports the data loss.
        if (image.nextCollectionId() < cluster.metadata.image().nextCollectionId()) return;
        var current = new HashMap<ShardGroupId, Checkpoint>();
        cluster.groups().forEach(group -> current.put(group.id, group.checkpoint()));
        cluster.count(Count.METADATA_RECOVERY);
        check("a metadata recovery", image.recovered(), current, cluster.world.now());
    }

    private void restore(
            String what, ClusterImage image, Map<ShardGroupId, Checkpoint> checkpoints, long time) {
        check(what, RestoredImage.of("restored", image, image, Map.of()), checkpoints, time);
    }

    /**
     * Runs a new cluster until its leader has nothing left to do.
     *
     * @param time the cluster must have every write that was acknowledged before this time
     */
    private void check(
            String what, ClusterImage image, Map<ShardGroupId, Checkpoint> checkpoints, long time) {
        CollectionImage stored = image.collection(ModelCluster.NAME);
        if (stored == null || !exists(stored.origin())) return;
        cluster.world.trace(6, () -> "---- " + what + " starts with " + stored.resharding());
        var world = new World(random.below(Integer.MAX_VALUE), printTrace);
        var restored = new ModelCluster(world, cluster.bug, this::count, image, checkpoints);
        var _ = new ModelLeader(restored);
        // An operator may cancel before the leader has seen the groups.
        if (random.chance(0.2)) cancel(restored);
        restored.runUntilSettled(SETTLE_TIME);
        if (restored.unsettled() != null && hasDroppedTarget(stored, checkpoints)) {
            // The image lacks a cancellation. The runs keep failing until the operator repeats it.
            cluster.count(Count.CANCELLATION_REPEATED);
            cancel(restored);
            restored.runUntilSettled(SETTLE_TIME);
        }
        ModelCluster.Unsettled unsettled = restored.unsettled();
        if (unsettled != null)
            throw new Violation(
                    "after " + what + ", " + unsettled.property(), "" + unsettled.witness());
        oracle.requireAsOf(
                what + " gives one whole collection",
                stored.origin(),
                ModelClients.KEYS,
                restored.contents(Objects.requireNonNull(restored.collection())),
                time);
        cluster.world.trace(world.hash(), () -> "---- " + what + " is complete");
    }

    private static boolean hasDroppedTarget(
            CollectionImage stored, Map<ShardGroupId, Checkpoint> checkpoints) {
        Resharding resharding = stored.resharding();
        return resharding != null
                && checkpoints.values().stream()
                        .anyMatch(each -> each.dropped().contains(resharding.target().id()));
    }

    private static void cancel(ModelCluster restored) {
        CollectionImage collection = Objects.requireNonNull(restored.collection());
        Resharding resharding = collection.resharding();
        if (resharding == null) return;
        restored.metadata.command(
                new Command.AdvanceResharding(
                        collection.origin(), resharding.version(), Resharding.Phase.CANCELLING));
    }

    private void count(Count event) {
        if (event == Count.SWITCH_COMPLETED_BY_LATER_RUN) cluster.count(Count.SWITCH_RESTORED);
        if (event == Count.SEAL_ABANDONED) cluster.count(Count.SEAL_RESTORED);
        if (event == Count.ACCESS_REPAIRED) cluster.count(event);
    }

    /** A restore of a collection that was dropped since is outside this simulation. */
    private boolean exists(CollectionId origin) {
        return cluster.metadata.image().collectionByOrigin(origin).isPresent();
    }

    /** Returns until when an image was the latest one. */
    private long replacedAt(ClusterImage image) {
        return versions.stream()
                .filter(version -> version.image().metaEpoch() > image.metaEpoch())
                .mapToLong(Version::committedAt)
                .findFirst()
                .orElse(cluster.world.now());
    }
}
