package io.lynse.tests.simulation.hosts;

import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.MetadataRecord;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.metadata.Topology;
import io.lynse.model.version.FormatLevel;
import io.lynse.tests.oracle.Violation;
import io.lynse.tests.simulation.PlantedBug;
import io.lynse.tests.simulation.RandomSource;
import io.lynse.tests.simulation.SimCoordinator;
import io.lynse.tests.simulation.SimGroup;
import io.lynse.tests.simulation.SimNetwork;
import io.lynse.tests.simulation.Simulation;
import io.lynse.tests.simulation.World;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * One run of a simulated cluster of equal nodes. Clients write and read while hosts fail, join and
 * leave. After the faults end, the placement must converge and all members must have every
 * acknowledged write.
 */
public final class HostSimulation {

    private static final long FAULT_PERIOD = 12 * World.SECOND;
    private static final long CONVERGENCE_TIME_MAX = 60 * World.SECOND;
    private static final long CHECK_INTERVAL = 250 * World.MILLI;
    private static final int CLIENTS = 2;
    private static final int IDLE_FAULTS = 3;

    /** The event counts of a run. */
    static final class Statistics {
        int idleFaults;
        int placed;
        int retired;
        int deleted;
        int forgotten;
        int factorsRaised;
        int factorsLowered;
        int groupsAdded;
        int groupsFormedAgain;
        int groupRequests;
        int openings;
        int disksLost;
        int broken; // a subset of disksLost
    }

    final Simulation simulation;
    final PlacementChecks checks;
    final Statistics statistics = new Statistics();
    private final Map<String, SimHost> hosts = new TreeMap<>();

    private HostSimulation(World world, PlantedBug bug, boolean idle) {
        RandomSource random = world.randomSource("host simulation");
        int replicationFactor = random.chance(0.1) ? 1 : 2 + random.below(2);
        int seedCount = random.chance(0.15) ? 1 + random.below(2) : 3 + random.below(2);
        int groups = 2 + random.below(3);
        RandomSource growthRandom = world.randomSource("growth");
        boolean grows = growthRandom.chance(bug.growthProbability());
        if (grows) {
            seedCount = 1 + growthRandom.below(3);
            groups = seedCount;
        }
        List<HostImage> seeds =
                IntStream.rangeClosed(1, seedCount)
                        .mapToObj(number -> SimHost.describe("h" + number, 0))
                        .toList();
        List<String> addresses =
                seeds.stream().map(seed -> SimNetwork.addressOf(seed.uri())).toList();
        FormatLevel level = grows ? FormatLevel.GROWING_GROUPS : FormatLevel.RESHARDING;
        ClusterImage initial =
                ClusterImage.initial("simulated", 8, groups, replicationFactor, addresses, seeds)
                        .apply(new MetadataRecord.FormatLevelRaised(level.number()));
        simulation =
                new Simulation(
                        world,
                        bug,
                        grows ? initial.growing() : initial,
                        idle && random.chance(0.3) ? 0 : CLIENTS,
                        idle);
        checks = new PlacementChecks(this);
        simulation.metadata.audit(checks::onCommand);
        for (int i = 0; i < seedCount; i++) addHost();
    }

    /**
     * Runs one seed.
     *
     * @throws Violation if an invariant is violated
     */
    public static HostSimulation run(long seed, PlantedBug bug, boolean printTrace) {
        var cluster = new HostSimulation(new World(seed, printTrace), bug, false);
        var operator = new SimOperator(cluster);
        var faults = new HostFaults(cluster, operator);
        faults.start();
        cluster.simulation.runFor(FAULT_PERIOD);
        faults.stop();
        cluster.checkRecovery(operator);
        return cluster;
    }

    /**
     * Runs one seed in which each fault begins in idle mode. Some seeds have no clients, so that
     * the groups have no data.
     *
     * @throws Violation if an invariant is violated
     */
    public static HostSimulation runIdle(long seed, PlantedBug bug, boolean printTrace) {
        var cluster = new HostSimulation(new World(seed, printTrace), bug, true);
        var operator = new SimOperator(cluster);
        var faults = new IdleFaults(cluster);
        cluster.simulation.runFor(3 * World.SECOND);
        cluster.checkRecovery(operator);
        for (int i = 0; i < IDLE_FAULTS; i++) {
            faults.injectOne();
            cluster.checkRecovery(operator);
        }
        return cluster;
    }

    private void checkRecovery(SimOperator operator) {
        long deadline = simulation.world.now() + CONVERGENCE_TIME_MAX;
        Optional<String> pending;
        do {
            if (needsHost()) addHost();
            operator.unblockGroups();
            simulation.runFor(CHECK_INTERVAL);
            pending = checks.pendingWork();
            if (pending.isEmpty()) simulation.stopClients();
        } while ((pending.isPresent() || !simulation.groups.stream().allMatch(SimGroup::allApplied))
                && simulation.world.now() < deadline);
        if (pending.isPresent()) throw new Violation("placement converges", pending.get());
        simulation.groups.forEach(SimGroup::checkRecovered);
        checks.checkNoWriteLost();
    }

    /**
     * Returns whether the operator must add a host. Besides one host per replica, a group needs a
     * free host while broken members leave it below {@code min_active_members}. The policy then
     * removes none of them.
     */
    private boolean needsHost() {
        ClusterImage image = simulation.metadata.image();
        Map<String, HostImage> listed = topology(image).hosts();
        if (liveHosts().stream().anyMatch(host -> !listed.containsKey(host.name))) return false;
        List<HostImage> staying =
                listed.values().stream()
                        .filter(host -> !host.draining() && !host(host.name()).isDead())
                        .toList();
        return staying.size() < replicationFactor()
                || image.groups().values().stream()
                        .anyMatch(group -> lacksMinimum(group) && occupiesAll(group, staying));
    }

    private boolean lacksMinimum(ShardGroupImage group) {
        long working =
                group.activeMembers().stream()
                        .filter(member -> simulation.node(member) != null)
                        .count();
        return working < group.activeMembers().size()
                && working < simulation.metadata.image().durability().minActiveMembers();
    }

    private static boolean occupiesAll(ShardGroupImage group, List<HostImage> hosts) {
        return hosts.stream()
                .allMatch(host ->
                        group.members().stream().map(MemberImage::uri).anyMatch(host::hosts));
    }

    void addHost() {
        String name = "h" + (hosts.size() + 1);
        hosts.put(name, new SimHost(this, name));
    }

    SimHost host(String name) {
        return Objects.requireNonNull(hosts.get(name));
    }

    List<SimHost> liveHosts() {
        return hosts.values().stream().filter(host -> !host.isDead()).toList();
    }

    /** Returns the placement loop of the lease holder, unless that host is paused. */
    Optional<SimPlacementLoop> leader() {
        SimCoordinator leader = simulation.leader();
        return hosts.values().stream()
                .filter(host -> host.isRunning() && host.coordinator.equals(leader))
                .findFirst()
                .map(SimHost::placement);
    }

    boolean grows() {
        return simulation.metadata.image().growth() != null;
    }

    int replicationFactor() {
        return topology(simulation.metadata.image()).replicationFactor();
    }

    static Topology topology(ClusterImage image) {
        return Objects.requireNonNull(image.topology());
    }

    /** Returns the URIs of the members that an image places on a host. */
    static Set<String> urisOn(ClusterImage image, HostImage host) {
        var uris = new TreeSet<String>();
        for (ShardGroupImage group : image.groups().values()) {
            group.members().stream().map(MemberImage::uri).filter(host::hosts).forEach(uris::add);
        }
        return uris;
    }

    /**
     * Returns whether two images differ only in parts that placement ignores, such as the lease.
     */
    static boolean samePlacement(ClusterImage one, ClusterImage other) {
        return one.groups().equals(other.groups())
                && topology(one).equals(topology(other))
                && one.durability().equals(other.durability());
    }
}
