package io.lynse.tests.simulation.catalog;

import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Decision;
import io.lynse.metadata.Durability;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.MetadataRecord;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionName;
import io.lynse.tests.simulation.PlantedBug;
import io.lynse.tests.simulation.RandomSource;
import io.lynse.tests.simulation.SimMetadata;
import io.lynse.tests.simulation.SimNetwork;
import io.lynse.tests.simulation.World;

import java.util.ArrayList;
import java.util.List;

/**
 * One run of the catalog simulation. Coordinators create, drop and re-create collections and
 * generate ids. The two groups are sometimes down, and the metadata responds late or not at all. A
 * fault-free period and a final check follow.
 */
final class CatalogSimulation {

    /**
     * Hooks for planted bugs. Each method returns the correct behavior, and a planted bug overrides
     * one.
     */
    static class Bug extends PlantedBug {

        /**
         * Returns whether reconciliation drops a collection only according to an image that was
         * confirmed after the group was listed.
         */
        boolean confirmsImage() {
            return true;
        }

        /**
         * Returns whether a coordinator that lost the response to an allocation uses the ids that
         * it expected.
         */
        boolean assumesLostAllocation() {
            return false;
        }

        /** Returns whether groups are also reconciled periodically, without a known reason. */
        boolean reconcilesPeriodically() {
            return true;
        }
    }

    private static final long FAULT_PERIOD = 20 * World.SECOND;
    private static final long RECOVERY_PERIOD = 15 * World.SECOND;
    private static final List<CollectionName> NAMES =
            List.of(new CollectionName("db", "x"), new CollectionName("db", "y"));

    final World world;
    private final RandomSource random;
    final SimNetwork network;
    final SimMetadata metadata;
    final CatalogOracle oracle = new CatalogOracle();
    final Bug bug;
    final List<CatalogGroup> groups =
            List.of(
                    new CatalogGroup(new ShardGroupId("sg0")),
                    new CatalogGroup(new ShardGroupId("sg1")));
    private final List<CatalogCoordinator> coordinators = new ArrayList<>();
    private ClusterImage lastImage;
    private long lastValue;
    private boolean faultsEnabled = true;

    private CatalogSimulation(long seed, Bug bug) {
        world = new World(seed, false);
        random = world.randomSource("catalogs");
        this.bug = bug;
        network = new SimNetwork(world);
        lastImage = initial();
        metadata = new SimMetadata(world, bug, lastImage, this::onMetadataChange, _ -> {});
        for (CatalogGroup group : groups) network.register(group.address, group::isUp);
        for (int i = 1; i <= 2 + random.below(2); i++) {
            coordinators.add(new CatalogCoordinator(this, "c" + i));
        }
    }

    /**
     * Runs one seed and returns the final state.
     *
     * @throws io.lynse.tests.simulation.Violation if an invariant is violated
     */
    static CatalogSimulation run(long seed, Bug bug) {
        var cluster = new CatalogSimulation(seed, bug);
        cluster.run();
        return cluster;
    }

    CatalogGroup group(CollectionImage collection, long row) {
        ShardGroupId id =
                collection.table().groupOf((int) (row % collection.table().bucketCount()));
        return groups.stream().filter(group -> group.id.equals(id)).findFirst().orElseThrow();
    }

    private void run() {
        network.setUnreliability(
                random.fraction() * 0.1, random.fraction() * 0.1, random.fraction() * 0.2);
        metadata.setUnknownFraction(random.fraction() * 0.4);
        for (int client = 0; client < 4; client++) scheduleClientRequest();
        scheduleSchemaChange();
        scheduleFault();
        world.runUntil(FAULT_PERIOD);
        faultsEnabled = false;
        network.healAll();
        metadata.setUnknownFraction(0);
        groups.forEach(group -> group.setUp(true));
        world.runUntil(FAULT_PERIOD + RECOVERY_PERIOD);
        oracle.checkFinalState(this);
    }

    private void scheduleClientRequest() {
        world.schedule(
                random.between(10 * World.MILLI, 300 * World.MILLI),
                () -> {
                    if (!faultsEnabled) return;
                    world.counts.operations++;
                    CatalogCoordinator coordinator =
                            coordinators.get(random.below(coordinators.size()));
                    CatalogCoordinator.ResolvedCollection found =
                            coordinator.find(NAMES.get(random.below(NAMES.size())));
                    if (found != null) {
                        long value =
                                lastValue += 10; // reserves one value for each round of an insert
                        long chosen = random.below(40);
                        switch (random.below(4)) {
                            case 0 ->
                                    coordinator.put(
                                            found,
                                            chosen,
                                            value,
                                            4,
                                            result -> {
                                                if (result == CatalogGroup.Insert.DONE) {
                                                    oracle.acknowledged(chosen, value);
                                                }
                                            });
                            case 1 -> coordinator.read(found, chosen);
                            default ->
                                    coordinator.insert(
                                            found,
                                            value,
                                            0,
                                            row -> oracle.acknowledged(row.row(), row.value()));
                        }
                    }
                    scheduleClientRequest();
                });
    }

    private void scheduleSchemaChange() {
        world.schedule(
                random.between(50 * World.MILLI, 1_500 * World.MILLI),
                () -> {
                    if (!faultsEnabled) return;
                    CatalogCoordinator coordinator =
                            coordinators.get(random.below(coordinators.size()));
                    CollectionName name = NAMES.get(random.below(NAMES.size()));
                    if (coordinator.find(name) == null) {
                        coordinator.create(name);
                    } else {
                        coordinator.drop(name);
                    }
                    scheduleSchemaChange();
                });
    }

    private void scheduleFault() {
        world.schedule(
                random.between(100 * World.MILLI, 2 * World.SECOND),
                () -> {
                    if (!faultsEnabled) return;
                    world.counts.faults++;
                    long duration = random.between(100 * World.MILLI, 4 * World.SECOND);
                    CatalogGroup group = groups.get(random.below(groups.size()));
                    String coordinator =
                            coordinators.get(random.below(coordinators.size())).address;
                    switch (random.below(5)) {
                        case 0, 1 -> {
                            group.setUp(false);
                            world.schedule(duration, () -> group.setUp(true));
                        }
                        case 2 -> partition(coordinator, group.address, duration);
                        case 3 -> partition("metadata", coordinator, duration);
                        default -> coordinators.get(random.below(coordinators.size())).start();
                    }
                    scheduleFault();
                });
    }

    private void partition(String from, String to, long duration) {
        network.cut(from, to);
        if (random.chance(0.5)) network.cut(to, from);
        world.schedule(
                duration,
                () -> {
                    network.heal(from, to);
                    network.heal(to, from);
                });
    }

    private void onMetadataChange() {
        oracle.onMetadataChange(lastImage, metadata.image());
        lastImage = metadata.image();
    }

    private static ClusterImage initial() {
        ClusterImage image =
                ClusterImage.initial(
                        "simulated",
                        8,
                        Durability.DEFAULT,
                        List.of(
                                new ShardGroupImage(
                                        new ShardGroupId("sg0"),
                                        new MemberImage("http://n1", null),
                                        new Epoch(1),
                                        1,
                                        List.of()),
                                new ShardGroupImage(
                                        new ShardGroupId("sg1"),
                                        new MemberImage("http://n2", null),
                                        new Epoch(1),
                                        1,
                                        List.of())));
        var accepted = (Decision.Accepted) Decision.decide(image, new Command.CreateDatabase("db"));
        for (MetadataRecord record : accepted.records()) image = image.apply(record);
        return image;
    }
}
