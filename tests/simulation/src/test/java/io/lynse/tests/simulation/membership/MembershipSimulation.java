package io.lynse.tests.simulation.membership;

import io.lynse.coordinator.config.HostLayout;
import io.lynse.coordinator.metadata.FormationDecision;
import io.lynse.coordinator.shardclient.control.OwnerState.Owner;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.tests.oracle.Violation;
import io.lynse.tests.simulation.RandomSource;
import io.lynse.tests.simulation.World;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * One run of equal nodes, from empty disks on. An operator removes hosts, wipes seeds and fills
 * disks. Afterwards, every remaining host must work in the first cluster.
 */
public final class MembershipSimulation {

    /** The events that a run counts. */
    public enum Count {
        DRAIN_REFUSED,
        DRAINED_AND_DISCARDED,
        FORGET_REFUSED,
        FORGOTTEN_AND_DISCARDED,
        VOTER_REMOVED,
        RESTART_WITHOUT_SEED,
        SEED_WIPED,
        RESTART_BESIDE_SECOND_CLUSTER,
        EMPTY_SECOND_CLUSTER_LEFT,
        SECOND_CLUSTER_ADOPTED,
        DISK_FILLED,
        NO_SPACE_FOR_REPLICA,
        TRANSFER_REFUSED
    }

    static final long GROUP_BYTES_MAX = 40L << 20;

    private static final long INTERVAL = 2 * World.SECOND;
    private static final long MISTAKE_PERIOD = 240 * World.SECOND;
    private static final long CONVERGENCE_TIME_MAX = 600 * World.SECOND;

    final World world;
    final MembershipBug bug;
    final RandomSource random;
    final int groups;
    final int replicationFactor;

    /** The hosts that the operator has not discarded, by address. */
    final Map<String, ModelHost> hosts = new TreeMap<>();

    /** The first cluster, followed by the clusters that wiped seeds have formed. */
    final List<ModelCluster> clusters = new ArrayList<>();

    /** Whether clients write to a second cluster. */
    boolean writesReachSecondCluster;

    private final List<String> firstSeeds;
    private final Map<Count, Integer> counts = new EnumMap<>(Count.class);
    private int hostsAdded;
    private int clustersFormed;

    private MembershipSimulation(World world, MembershipBug bug) {
        this.world = world;
        this.bug = bug;
        random = world.randomSource("membership simulation");
        groups = 1 + random.below(3);
        replicationFactor = random.chance(0.1) ? 1 : 2 + random.below(2);
        int seeds = random.chance(0.5) ? 1 : 2 + random.below(2);
        firstSeeds =
                IntStream.rangeClosed(1, seeds)
                        .mapToObj(n -> ModelHost.addressOf("h" + n))
                        .toList();
        for (int n = Math.max(seeds, 2 + random.below(5)); n > 0; n--) addHost();
    }

    /**
     * Runs one seed.
     *
     * @throws Violation if an invariant is violated
     */
    public static MembershipSimulation run(long seed, MembershipBug bug, boolean printTrace) {
        var simulation = new MembershipSimulation(new World(seed, printTrace), bug);
        var removals = new HostRemovals(simulation);
        var operator = new MembershipOperator(simulation, removals);
        simulation.converge(operator, removals);
        operator.start();
        long end = simulation.world.now() + MISTAKE_PERIOD;
        while (simulation.world.now() < end) simulation.step(operator, removals);
        operator.stop();
        simulation.converge(operator, removals);
        return simulation;
    }

    Map<Count, Integer> counts() {
        return counts;
    }

    void count(Count event) {
        counts.merge(event, 1, Integer::sum);
    }

    /** Returns the cluster that the operator means. */
    ModelCluster first() {
        return clusters.getFirst();
    }

    ModelCluster cluster(String id) {
        return clusters.stream().filter(cluster -> cluster.id.equals(id)).findFirst().orElseThrow();
    }

    boolean exists(String address) {
        return hosts.containsKey(address);
    }

    @Nullable ModelHost respondingAt(String address) {
        ModelHost host = hosts.get(address);
        return host != null && host.responds() ? host : null;
    }

    /** Starts a new host. Without other files, its disk can hold a member of every group. */
    void addHost() {
        long diskBytes = (long) (groups * GROUP_BYTES_MAX * (1.2 + 2 * random.fraction()));
        var host = new ModelHost(this, "h" + ++hostsAdded, firstSeeds, diskBytes);
        hosts.put(host.address, host);
        host.start();
    }

    ModelCluster form(HostLayout.NewCluster layout, FormationDecision.Form form) {
        ClusterImage image =
                ClusterImage.initial(
                        "cluster-" + ++clustersFormed,
                        8,
                        layout.groups(),
                        layout.replicationFactor(),
                        layout.seeds(),
                        layout.hosts());
        var sizes = new HashMap<ShardGroupId, Long>();
        if (clusters.isEmpty()) {
            for (ShardGroupId group : image.groups().keySet())
                sizes.put(group, random.between(1, GROUP_BYTES_MAX));
        }
        var cluster = new ModelCluster(this, image, form.group(), sizes);
        cluster.voters.set(
                form.owners().stream()
                        .map(node -> Objects.requireNonNull(hosts.get(node.grpcAddress())))
                        .map(host -> new Owner(host.directory.nodeId, host.address))
                        .toList());
        clusters.add(cluster);
        return cluster;
    }

    private void step(MembershipOperator operator, HostRemovals removals) {
        world.runUntil(world.now() + INTERVAL);
        // The hosts take their steps at different times.
        for (ModelHost host : hosts.values()) {
            if (random.chance(0.7)) host.step();
        }
        if (clusters.isEmpty()) return;
        for (ModelCluster cluster : clusters) {
            cluster.step();
            boolean hasClients = cluster.equals(first()) || writesReachSecondCluster;
            if (hasClients
                    && cluster.runningHosts().stream().anyMatch(host -> host.conflict == null))
                cluster.groups.write();
        }
        removals.step();
        operator.followAdvice();
        clusters.forEach(cluster -> cluster.groups.checkNoWriteLost());
        if (!first().voters.hasQuorumOn(_ -> true)) {
            throw new Violation(
                    "the metadata quorum is never lost",
                    "the voters are "
                            + first().voters.list()
                            + ", and the hosts "
                            + hosts.keySet());
        }
    }

    private void converge(MembershipOperator operator, HostRemovals removals) {
        long deadline = world.now() + CONVERGENCE_TIME_MAX;
        Optional<String> pending;
        do {
            step(operator, removals);
            pending = removals.pending().or(this::pendingWork);
        } while (pending.isPresent() && world.now() < deadline);
        if (pending.isPresent())
            throw new Violation("all nodes work in one cluster", pending.get());
    }

    private Optional<String> pendingWork() {
        if (clusters.isEmpty()) return Optional.of("no cluster has formed");
        ModelCluster cluster = first();
        for (ModelHost host : hosts.values()) {
            if (!host.runsIn(cluster) || host.conflict != null)
                return Optional.of(
                        host.name + " is not in the cluster; its verdict is " + host.conflict);
        }
        for (HostImage listed : cluster.topology().hosts().values()) {
            if (!exists(ModelHost.addressOf(listed.name())))
                return Optional.of(listed + " is not forgotten");
        }
        int members = Math.min(replicationFactor, hosts.size());
        for (ShardGroupImage group : cluster.image().groups().values()) {
            if (group.members().size() != members || group.activeMembers().size() != members)
                return Optional.of("wrong members in " + group);
        }
        if (!cluster.hasLeader() || !cluster.isSettled())
            return Optional.of("the placement is not final");
        return cluster.groups.write() ? Optional.empty() : Optional.of("a group rejects writes");
    }
}
