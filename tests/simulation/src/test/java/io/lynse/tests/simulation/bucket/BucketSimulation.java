package io.lynse.tests.simulation.bucket;

import com.google.protobuf.ByteString;

import io.lynse.model.cluster.ShardGroupId;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.layout.BucketReader;
import io.lynse.objectstore.layout.DeploymentKind;
import io.lynse.objectstore.layout.StoredBackup;
import io.lynse.objectstore.layout.StoredImage;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.layout.StoredManifest.ManifestFile;
import io.lynse.objectstore.layout.StoredRestorePlan;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStore.ObjectInfo;
import io.lynse.objectstore.store.ObjectStoreException;
import io.lynse.objectstore.store.ObjectStoreException.StoreFailure;
import io.lynse.tests.simulation.RandomSource;
import io.lynse.tests.simulation.World;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * One run: a cluster of two groups or a standalone node, and often a successor that is restored
 * from it or from one of its backups while it keeps running. An operator starts clones, and the
 * store loses blocks. Every third seed finalizes the upgrade, and then uploads and loses block
 * lists. Faults are followed by an idle period, in which uploads and sweeps must catch up.
 */
public final class BucketSimulation {
    static final long GRACE = 5 * World.SECOND;

    /** The longest delay of a request or a process. It exceeds the grace period on purpose. */
    static final long DELAY_MAX = 2 * GRACE;

    private static final long FAULTS_END = 30 * World.SECOND;
    static final String ORIGINAL = "original";
    static final String SUCCESSOR = "successor";

    final World world;
    final BucketBug bug;
    final SimBucket bucket;
    final ObjectStore store;
    final BucketReader reader;
    final BucketOracle oracle;
    final List<BucketGroup> groups = new ArrayList<>();
    private final List<String> clusters = new ArrayList<>();
    private final List<ShardGroupId> groupIds;
    private final RandomSource random;
    final BucketClone clone;
    private final RandomSource mistakes;
    private final long finalizedFrom;
    private long lastId;
    private long quietFrom = Long.MAX_VALUE;
    long drills;
    long lostBlocks;
    long deposedUploads;
    long rollbacks;

    private BucketSimulation(long seed, BucketBug bug, boolean trace) {
        this.bug = bug;
        world = new World(seed, trace);
        random = world.randomSource("bucket simulation");
        bucket = new SimBucket(world);
        store = bucket.view(() -> {});
        reader = new BucketReader(store);
        groupIds =
                random.chance(0.25)
                        ? List.of(BucketLayout.STANDALONE_GROUP)
                        : List.of(new ShardGroupId("g0"), new ShardGroupId("g/1"));
        oracle = new BucketOracle(this);
        mistakes = world.randomSource("mistakes");
        finalizedFrom = seed % 3 == 2 ? mistakes.between(0, 2 * GRACE) : Long.MAX_VALUE;
        startCluster(ORIGINAL, _ -> GroupContents.EMPTY);
        clone = new BucketClone(this, groups.getFirst());
    }

    /**
     * Runs one seed.
     *
     * @throws io.lynse.tests.simulation.Violation if an invariant is violated
     */
    public static BucketSimulation run(long seed, BucketBug bug, boolean trace) {
        var simulation = new BucketSimulation(seed, bug, trace);
        simulation.runWithFaults();
        simulation.runIdle();
        return simulation;
    }

    private void runWithFaults() {
        bucket.listen(oracle);
        bucket.failureRate = random.fraction() * 0.2;
        repeat(
                500 * World.MILLI,
                () ->
                        groups.stream()
                                .filter(group -> !isQuiet(group.cluster))
                                .forEach(BucketGroup::write));
        repeat(random.between(2, 12) * World.SECOND, this::injectFault);
        repeat(8 * World.SECOND, this::storeImage);
        repeat(8 * World.SECOND, this::createBackup);
        repeat(16 * World.SECOND, this::deleteBackup);
        clone.renew();
        repeat(20 * World.SECOND, clone::copy);
        if (mistakes.chance(0.5)) repeat(20 * World.SECOND, this::loseBlock);
        if (hasBlockSummaries()) repeat(20 * World.SECOND, this::loseBlockList);
        if (random.chance(0.7)) {
            long start = random.between(GRACE, 4 * GRACE);
            boolean drill = mistakes.chance(0.6);
            // The store cannot distinguish an idle source from a lost one.
            if (mistakes.chance(0.3)) quietFrom = start - GRACE / 2;
            world.schedule(start, drill ? this::restoreBackup : this::restore);
        }
        while (world.now() < FAULTS_END) {
            world.runUntil(world.now() + random.between(0, 3 * World.SECOND));
            sweep(pick(clusters));
        }
    }

    private void runIdle() {
        bucket.failureRate = 0;
        world.runUntil(world.now() + DELAY_MAX);
        groups.forEach(BucketGroup::write);
        world.runUntil(world.now() + 2 * DELAY_MAX);
        // The successor's obsolete manifests go first, so that none is left without its blocks.
        for (String cluster : clusters.reversed()) {
            sweep(cluster);
            world.runUntil(world.now() + 10 * DELAY_MAX);
        }
        oracle.checkIdle();
    }

    private boolean isQuiet(String cluster) {
        return cluster.equals(ORIGINAL) && world.now() >= quietFrom;
    }

    /** Returns whether this run has block summaries, and block lists after its finalization. */
    boolean hasBlockSummaries() {
        return finalizedFrom < FAULTS_END;
    }

    boolean isFinalized() {
        return world.now() >= finalizedFrom;
    }

    boolean hasFaults() {
        return world.now() < FAULTS_END;
    }

    private void repeat(long intervalMax, Runnable work) {
        world.schedule(
                random.between(0, intervalMax),
                () -> {
                    if (!hasFaults()) return;
                    work.run();
                    repeat(intervalMax, work);
                });
    }

    private void startCluster(String cluster, Function<ShardGroupId, GroupContents> contents) {
        clusters.add(cluster);
        for (ShardGroupId id : groupIds) {
            var group = new BucketGroup(this, cluster, id, contents.apply(id));
            groups.add(group);
            group.start();
        }
    }

    private void injectFault() {
        BucketGroup group = pick(groups);
        if (isQuiet(group.cluster)) return;
        int kind = random.below(10);
        world.counts.faults++;
        if (kind >= 8) rollbacks++;
        switch (kind) {
            case 8 -> group.forcePromotion();
            case 9 -> group.restore();
            default -> group.failOver(kind < 3);
        }
    }

    private void loseBlock() {
        List<String> keys = pick(groups).committed().keys();
        if (keys.isEmpty()) return;
        String key = pick(keys);
        lostBlocks++;
        oracle.onLoss(key);
        bucket.remove(key);
    }

    private void loseBlockList() {
        BucketGroup group = pick(groups);
        List<ManifestFile> lists =
                reader.restorePoint(group.cluster, group.id)
                        .map(StoredManifest::blockLists)
                        .orElse(List.of());
        if (lists.isEmpty()) return;
        ManifestFile list = pick(lists);
        oracle.beforeLoss(list);
        bucket.remove(list.key());
    }

    private void storeImage() {
        if (groupIds.contains(BucketLayout.STANDALONE_GROUP)) return;
        var image =
                new StoredImage(
                        pick(clusters),
                        nextId(),
                        bucket.now(),
                        DeploymentKind.EQUAL_NODES,
                        groupIds,
                        ByteString.EMPTY,
                        false);
        bucket.put(image.key(), image.encode(), DELAY_MAX, _ -> {});
    }

    private Optional<StoredBackup> latestState(String cluster) {
        if (cluster.equals(ORIGINAL)
                && !groupIds.contains(BucketLayout.STANDALONE_GROUP)
                && reader.newestImage(cluster).isEmpty()) {
            return Optional.empty();
        }
        return reader.latestState(cluster, bucket.now());
    }

    /** Stores a backup. Its delay and the delay of its PUT add up to less than the grace period. */
    private void createBackup() {
        StoredBackup state = latestState(pick(clusters)).orElse(null);
        if (state == null
                || state.manifests().stream().anyMatch(each -> !each.unreadLists().isEmpty()))
            return;
        var backup =
                new StoredBackup(
                        state.cluster(),
                        "backup-" + nextId(),
                        state.created(),
                        state.image(),
                        state.manifests());
        world.schedule(
                random.between(0, GRACE / 2),
                () -> bucket.put(backup.key(), backup.encode(), GRACE / 2, _ -> {}));
    }

    private void deleteBackup() {
        String cluster = pick(clusters);
        List<String> names = reader.backupNames(cluster);
        if (!names.isEmpty()) bucket.delete(BucketLayout.backup(cluster, pick(names)), _ -> {});
    }

    private void restore() {
        latestState(ORIGINAL).ifPresent(this::restore);
    }

    /** Starts a drill. */
    private void restoreBackup() {
        List<String> names = reader.backupNames(ORIGINAL);
        if (names.isEmpty()) {
            if (hasFaults()) world.schedule(World.SECOND, this::restoreBackup);
            return;
        }
        drills++;
        restore(reader.backup(ORIGINAL, pick(names)).orElseThrow());
    }

    /** Restores a successor, which takes longer than the grace period in some runs. */
    private void restore(StoredBackup source) {
        var plan = new StoredRestorePlan(SUCCESSOR, bucket.now(), source);
        // This PUT does not fail, because an abandoned plan would retain its objects forever.
        bucket.putNow(plan.key(), plan.encode());
        world.schedule(
                random.between(0, DELAY_MAX),
                () ->
                        startCluster(
                                SUCCESSOR,
                                id ->
                                        source.manifest(id)
                                                .map(oracle::restore)
                                                .orElse(GroupContents.EMPTY)));
    }

    /**
     * Runs the production scan while the world continues. A leader that pauses is deposed in the
     * meantime: other sweeps overtake it, and it later deletes from its outdated list.
     */
    private void sweep(String cluster) {
        ObjectStore slowStore =
                bucket.view(() -> {
                    if (!hasFaults()) return;
                    world.runUntil(world.now() + pause() + 20 * World.MILLI);
                    if (random.chance(bucket.failureRate / 10)) {
                        throw new ObjectStoreException(StoreFailure.UNAVAILABLE, "timeout", null);
                    }
                });
        try {
            delete(
                    bug.garbage(slowStore, cluster, bucket.now(), Duration.ofNanos(GRACE))
                            .iterator());
        } catch (ObjectStoreException failure) {
            world.trace(0, () -> "the sweep failed: " + failure.getMessage());
        }
    }

    /** Deletes objects in order, and stops at the first failure. */
    void delete(Iterator<ObjectInfo> garbage) {
        if (!garbage.hasNext()) return;
        bucket.delete(
                garbage.next().key(),
                confirmed -> {
                    if (confirmed) world.schedule(pause(), () -> delete(garbage));
                });
    }

    /** Returns how long a process pauses before its next step, which is usually not at all. */
    long pause() {
        return hasFaults() && random.chance(0.01) ? random.between(0, DELAY_MAX) : 0;
    }

    long nextId() {
        return ++lastId;
    }

    BucketGroup group(String cluster, ShardGroupId id) {
        return groups.get(clusters.indexOf(cluster) * groupIds.size() + groupIds.indexOf(id));
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.below(choices.size()));
    }
}
