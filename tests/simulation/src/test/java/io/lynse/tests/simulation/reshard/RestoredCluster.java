package io.lynse.tests.simulation.reshard;

import io.lynse.coordinator.restore.RestoredCatalog;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Resharding;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.tests.oracle.Violation;
import io.lynse.tests.simulation.World;
import io.lynse.tests.simulation.reshard.ModelGroup.Checkpoint;
import io.lynse.tests.simulation.reshard.ReshardSimulation.Count;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/** A cluster that starts from an image and checkpoints, in a world of its own, and its operator. */
final class RestoredCluster {
    private static final long SETTLE_TIME = 3 * World.SECOND;
    private static final long READ_INTERVAL = 20 * World.MILLI;

    /** The counted events, by the names that they have in the original cluster. */
    private static final Map<Count, Count> COUNTED =
            Map.of(
                    Count.SWITCH_COMPLETED_BY_LATER_RUN, Count.SWITCH_RESTORED,
                    Count.SEAL_ABANDONED, Count.SEAL_RESTORED,
                    Count.ACCESS_REPAIRED, Count.ACCESS_REPAIRED,
                    Count.CANCELLATION_REPEATED, Count.CANCELLATION_REPEATED,
                    Count.SHARD_COPIED_AGAIN, Count.SHARD_COPIED_AGAIN,
                    Count.SHARD_REPAIRED_WITH_LOSS, Count.SHARD_REPAIRED_WITH_LOSS);

    /** The result of reading every key. */
    record Reads(List<Key> readable, Map<Key, Value> contents) {}

    private final ModelCluster cluster;
    private final ModelRepair repair;
    private final Map<CollectionId, Map<ShardGroupId, List<Key>>> partitions = new HashMap<>();
    private boolean ready;

    RestoredCluster(
            ModelCluster original,
            World world,
            ClusterImage image,
            Map<ShardGroupId, Checkpoint> checkpoints) {
        cluster =
                new ModelCluster(
                        world,
                        original.bug,
                        event -> Optional.ofNullable(COUNTED.get(event)).ifPresent(original::count),
                        image,
                        checkpoints);
        repair = new ModelRepair(cluster);
        repair.start();
        var _ = new ModelLeader(cluster);
        // An operator may cancel before the leader has seen the groups.
        if (cluster.random.chance(0.2)) cancel();
    }

    /** Runs until the leader has nothing left to do, and passes on what clients read meanwhile. */
    void run(Consumer<Reads> client) {
        runUntilSettled(client);
        if (hasDroppedTarget()) {
            // The image lacks a cancellation. The runs keep failing until the operator repeats it.
            cluster.count(Count.CANCELLATION_REPEATED);
            cancel();
            runUntilSettled(client);
        }
    }

    private void runUntilSettled(Consumer<Reads> client) {
        // A shard that needs an operator must stay closed during a round of every periodic task.
        long end = cluster.world.now() + (repair.needsConsent() ? SETTLE_TIME / 6 : SETTLE_TIME);
        while (cluster.world.now() < end && (cluster.unsettled() != null || !isReady())) {
            if (isReady()) client.accept(read());
            cluster.world.runUntil(cluster.world.now() + READ_INTERVAL);
        }
    }

    /** Returns whether the restore has ended, after which the coordinators serve requests. */
    private boolean isReady() {
        ClusterImage image = cluster.metadata.image();
        ready =
                ready
                        || cluster.groups().stream()
                                .map(ModelGroup::catalog)
                                .noneMatch(each -> RestoredCatalog.hasOutdatedAccess(image, each));
        return ready;
    }

    Reads read() {
        CollectionImage collection = collection();
        var reads = new Reads(new ArrayList<>(), new HashMap<>());
        partitions
                .computeIfAbsent(collection.id(), _ -> Key.partition(collection, ModelClients.KEYS))
                .forEach((id, keys) -> {
                    if (cluster.group(id).read(collection.id(), keys)
                            instanceof Reply.Success<Map<Key, Value>>(var found)) {
                        reads.readable().addAll(keys);
                        reads.contents().putAll(found);
                    }
                });
        return reads;
    }

    /** Accepts the loss of any incomplete shard, as {@code lynse cluster reshard --repair} does. */
    void repairWithLoss() {
        if (!repair.needsConsent()) return;
        repair.acceptLoss();
        cluster.world.runUntil(cluster.world.now() + SETTLE_TIME / 6);
        run(_ -> {});
    }

    /** Checks that one open generation remains, and returns its contents. */
    Map<Key, Value> requireSettled(String what) {
        ModelCluster.Unsettled unsettled = cluster.unsettled();
        if (unsettled != null)
            throw new Violation(
                    "after " + what + ", " + unsettled.property(), "" + unsettled.witness());
        return cluster.contents(collection());
    }

    private boolean hasDroppedTarget() {
        Resharding resharding = collection().resharding();
        return resharding != null
                && !resharding.isSwitched()
                && cluster.groups().stream()
                        .anyMatch(group ->
                                group.checkpoint().dropped().contains(resharding.target().id()));
    }

    private void cancel() {
        CollectionImage collection = collection();
        Resharding resharding = collection.resharding();
        if (resharding == null) return;
        cluster.metadata.command(
                new Command.AdvanceResharding(
                        collection.origin(), resharding.version(), Resharding.Phase.CANCELLING));
    }

    private CollectionImage collection() {
        return Objects.requireNonNull(cluster.collection());
    }
}
