package io.lynse.tests.simulation.reshard;

import io.lynse.coordinator.reshard.ReshardingRun.Stage;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Durability;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.MetadataRecord;
import io.lynse.metadata.Resharding;
import io.lynse.metadata.Resharding.Phase;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.row.ElementType;
import io.lynse.model.version.FormatLevel;
import io.lynse.tests.oracle.Violation;
import io.lynse.tests.simulation.RandomSource;
import io.lynse.tests.simulation.World;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * One run in which an operator reshards a collection and loads snapshots into it, under requests
 * and faults. The production code decides the metadata commands, the steps of each run, the repairs
 * of the catalogs, the routing and the retries of writes.
 */
public final class ReshardSimulation {

    /** The events that a run counts. */
    public enum Count {
        WIDENED,
        NARROWED,
        LOADED,
        LOADED_WHILE_RESHARDING,
        LOAD_ABANDONED,
        CANCELLED,
        CANCELLED_WHILE_SEALING,
        DROPPED_WHILE_RESHARDING,
        FAILOVER_DURING_SWITCH,
        LEADER_LOST_DURING_SWITCH,
        QUORUM_LOST_DURING_SWITCH,
        STEP_OF_DEPOSED_LEADER,
        SEAL_ABANDONED,
        SWITCH_COMPLETED_BY_LATER_RUN,
        CHANGE_LIST_LOST,
        CHANGE_LIST_OVERFLOWED,
        COPY_FENCED,
        ACCESS_CHANGE_FENCED,
        ACCESS_REPAIRED,
        WRITE_REFUSED,
        WRITE_MOVED,
        WRITE_MOVED_IN_PART,
        WRITE_MOVED_AFTER_TIMEOUT,
        CLIENT_RETRY,
        RETRY_ANSWERED_BY_CLOSED_SOURCE,
        READ_REJECTED,
        RESTORE,
        RESTORE_WITH_CORRUPTION,
        LOSS_NAMED,
        SHARD_COPIED_AGAIN,
        SHARD_REPAIRED_WITH_LOSS,
        BACKUP,
        BACKUP_REPEATED,
        METADATA_RECOVERY,
        SEAL_RESTORED,
        SWITCH_RESTORED,
        CANCELLATION_REPEATED
    }

    private static final int GROUPS = 4;
    private static final int BUCKETS = 12;
    private static final long FAULT_PERIOD = 3 * World.SECOND;
    private static final long FAULT_DURATION_MAX = 800 * World.MILLI;
    private static final long SETTLE_TIME = 10 * World.SECOND;

    final World world;
    private final RandomSource random;
    private final Map<Count, Integer> counts = new EnumMap<>(Count.class);
    private final ModelCluster cluster;
    private final ReshardOracle oracle;
    private final RestoreChecks restores;
    private final ModelClients clients;
    private ModelLeader leader;
    private Map<Key, Value> snapshot = Map.of();
    private ClusterImage previous = initialImage();

    private ReshardSimulation(long seed, ReshardBug bug, boolean printTrace) {
        world = new World(seed, printTrace);
        random = world.randomSource("reshard simulation");
        cluster =
                new ModelCluster(
                        world,
                        bug,
                        event -> counts.merge(event, 1, Integer::sum),
                        previous,
                        Map.of());
        oracle = new ReshardOracle(world, cluster.metadata);
        restores = new RestoreChecks(cluster, oracle, printTrace);
        clients = new ModelClients(cluster, oracle);
        leader = new ModelLeader(cluster);
    }

    /**
     * Runs one seed.
     *
     * @throws Violation if an invariant is violated
     */
    public static ReshardSimulation run(long seed, ReshardBug bug, boolean printTrace) {
        var simulation = new ReshardSimulation(seed, bug, printTrace);
        simulation.runFaults();
        simulation.checkRecovery();
        return simulation;
    }

    Map<Count, Integer> counts() {
        return counts;
    }

    private void runFaults() {
        cluster.metadata.watch(this::onMetadataChanged);
        cluster.network.setUnreliability(random.fraction() * 0.04, random.fraction() * 0.06);
        createCollection();
        repeat(random.between(10, 50) * World.MILLI, clients::sendRequest);
        repeat(400 * World.MILLI, this::operate);
        if (random.chance(0.5)) repeat(1_000 * World.MILLI, this::loadSnapshot);
        repeat(random.between(300, 1_500) * World.MILLI, this::injectFault);
        repeat(1_500 * World.MILLI, () -> restores.backUp(leader));
        repeat(1_000 * World.MILLI, restores::wipe);
        for (ModelGroup group : cluster.groups()) {
            Runnable upload = () -> cluster.store.upload(group);
            repeat(random.between(100, 1_500) * World.MILLI, upload);
            // Some accesses last only a few milliseconds, so periodic uploads would miss them.
            group.watchAccess(() -> maybeSoon(0.3, 5 * World.MILLI, upload));
        }
        world.runUntil(FAULT_PERIOD);
    }

    private void checkRecovery() {
        cluster.network.setUnreliability(0, 0);
        world.runUntil(world.now() + ModelNetwork.DELAY_MAX);
        cluster.runUntilSettled(SETTLE_TIME);
        ModelCluster.Unsettled unsettled = cluster.unsettled();
        if (unsettled != null) throw new Violation(unsettled.property(), "" + unsettled.witness());
        CollectionImage collection = cluster.collection();
        if (collection == null) return;
        oracle.requireLatest(collection.origin(), cluster.contents(collection));
    }

    private void onMetadataChanged(ClusterImage image) {
        CollectionImage before = previous.collection(ModelCluster.NAME);
        CollectionImage after = image.collection(ModelCluster.NAME);
        previous = image;
        maybeSoon(0.1, 50 * World.MILLI, restores::recoverMetadata);
        if (before == null || after == null || after.resharding() == null) return;
        if (!after.id().equals(before.id())) {
            if (after.isLoaded()) {
                onLoadSwitched(before, after);
            } else {
                boolean wider = after.table().groups().size() > before.table().groups().size();
                cluster.count(wider ? Count.WIDENED : Count.NARROWED);
            }
            oracle.requireLatest(after.origin(), cluster.contents(after));
            // A slow upload leaves the checkpoints on both sides of the switch.
            maybeSoon(
                    0.2,
                    0,
                    () -> cluster.store.failUploadsOf(anyGroup().id, FAULT_DURATION_MAX / 2));
            maybeSoon(0.3, 2 * World.MILLI, () -> leader.uploadImage(_ -> {}, () -> {}));
        }
        if (after.resharding().phase() == Phase.SEALING) {
            maybeSoon(0.2, 0, () -> cluster.store.failUploadsOf(anyGroup().id, 100 * World.MILLI));
            // The switch is short, so random faults would rarely meet it.
            maybeSoon(0.5, 20 * World.MILLI, this::injectFault);
            maybeSoon(0.1, 20 * World.MILLI, this::cancel);
            for (int i = 0; i < 6; i++) maybeSoon(1, 25 * World.MILLI, clients::sendRequest);
        }
    }

    private void onLoadSwitched(CollectionImage before, CollectionImage after) {
        cluster.count(before.resharding() == null ? Count.LOADED : Count.LOADED_WHILE_RESHARDING);
        oracle.onLoadSwitched(before.origin(), after);
        maybeSoon(0.3, 0, () -> cluster.store.failImageUploads(FAULT_DURATION_MAX / 2));
        maybeSoon(0.3, 2 * World.MILLI, this::injectFault);
        maybeSoon(0.5, FAULT_DURATION_MAX / 2, restores::wipe);
    }

    // ---- the operator

    /** Loads the previous snapshot, and takes the next one. */
    private void loadSnapshot() {
        CollectionImage collection = cluster.collection();
        if (collection == null) return;
        if (!snapshot.isEmpty()) leader.loads.load(snapshot, anySpec(), oracle);
        snapshot = cluster.contents(collection);
    }

    private CollectionSpec anySpec() {
        return new CollectionSpec(4, ElementType.FLOAT32, null, 1 + random.below(GROUPS));
    }

    private void operate() {
        CollectionImage collection = cluster.collection();
        if (collection == null) {
            createCollection();
        } else if (random.chance(0.03)) {
            if (collection.resharding() != null) cluster.count(Count.DROPPED_WHILE_RESHARDING);
            cluster.metadata.command(new Command.DropCollection(ModelCluster.NAME));
        } else if (collection.resharding() == null) {
            int others = collection.table().groups().size() + random.below(GROUPS - 1);
            cluster.metadata.command(
                    new Command.StartResharding(collection.id(), others % GROUPS + 1));
        } else if (random.chance(0.15)) {
            cancel();
        }
    }

    private void createCollection() {
        cluster.metadata.command(new Command.DeclareCollection(ModelCluster.NAME, anySpec(), null));
    }

    private void cancel() {
        CollectionImage collection = cluster.collection();
        Resharding resharding = collection == null ? null : collection.resharding();
        if (collection == null || resharding == null) return;
        if (resharding.phase() == Phase.COPYING) cluster.count(Count.CANCELLED);
        if (resharding.phase() == Phase.SEALING) cluster.count(Count.CANCELLED_WHILE_SEALING);
        cluster.metadata.command(
                new Command.AdvanceResharding(
                        collection.origin(), resharding.version(), Phase.CANCELLING));
    }

    // ---- faults

    private void injectFault() {
        long duration = random.between(0, FAULT_DURATION_MAX >> random.below(5));
        ModelGroup group = anyGroup();
        switch (random.below(10)) {
            case 0, 1, 2 -> {
                countDuringSwitch(Count.FAILOVER_DURING_SWITCH);
                group.failOver(random.chance(0.5) ? 0 : duration);
            }
            case 3 -> replaceLeader(0, 0);
            case 4, 5 -> replaceLeader(duration, random.between(0, 200 * World.MILLI));
            case 6 -> {
                countDuringSwitch(Count.QUORUM_LOST_DURING_SWITCH);
                cluster.metadata.loseQuorum(duration);
            }
            case 7 -> clients.isolateCoordinator(random.between(0, FAULT_DURATION_MAX));
            case 8 -> cluster.store.failUploadsOf(group.id, duration);
            default -> cluster.store.failImageUploads(random.between(0, FAULT_DURATION_MAX));
        }
    }

    private ModelGroup anyGroup() {
        return cluster.groups().get(random.below(GROUPS));
    }

    /** The old leader pauses, then continues its work for a time, and then stops. */
    private void replaceLeader(long pause, long overlap) {
        if (!cluster.metadata.hasQuorum()) return;
        countDuringSwitch(Count.LEADER_LOST_DURING_SWITCH);
        leader.process.pause(pause);
        world.schedule(pause + overlap, leader.process::crash);
        leader = new ModelLeader(cluster);
    }

    private void countDuringSwitch(Count event) {
        ModelRun run = leader.run();
        if (run != null && run.stage() == Stage.SWITCHING) cluster.count(event);
    }

    /** Runs an action at random intervals until the faults end. */
    private void repeat(long intervalMax, Runnable action) {
        maybeSoon(
                1,
                intervalMax,
                () -> {
                    action.run();
                    repeat(intervalMax, action);
                });
    }

    private void maybeSoon(double probability, long delayMax, Runnable action) {
        long delay = random.between(0, delayMax);
        if (random.chance(probability) && world.now() + delay < FAULT_PERIOD)
            world.schedule(delay, action);
    }

    private static ClusterImage initialImage() {
        List<ShardGroupImage> groups =
                IntStream.range(0, GROUPS).mapToObj(ReshardSimulation::group).toList();
        return ClusterImage.initial("simulated", BUCKETS, Durability.DEFAULT, groups)
                .apply(new MetadataRecord.FormatLevelRaised(FormatLevel.ATOMIC_LOADS.number()))
                .apply(new MetadataRecord.DatabaseCreated(ModelCluster.NAME.database()));
    }

    private static ShardGroupImage group(int number) {
        var primary = new MemberImage("http://n" + number, new NodeId("n" + number));
        return new ShardGroupImage(
                new ShardGroupId("sg" + number), primary, new Epoch(1), 1, List.of());
    }
}
