package io.lynse.tests.simulation.membership;

import io.lynse.coordinator.formation.SecondClusterPolicy.Verdict;
import io.lynse.coordinator.shardclient.control.OwnerState.Owner;
import io.lynse.tests.simulation.RandomSource;
import io.lynse.tests.simulation.World;
import io.lynse.tests.simulation.membership.MembershipSimulation.Count;

import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/** An operator who removes any host, wipes seeds and fills disks, while hosts crash and join. */
final class MembershipOperator {

    private enum Kind {
        DRAIN,
        FORGET,
        WIPE_SEED,
        WIPE_SEEDS_DURING_OUTAGE,
        FILL_DISK,
        CRASH,
        JOIN
    }

    private static final long INTERVAL_MAX = 30 * World.SECOND;

    /** Long enough for an unresponsive voter to be replaced. */
    private static final long DURATION_MAX = 100 * World.SECOND;

    private static final int HOSTS_MAX = 7;

    private final MembershipSimulation simulation;
    private final HostRemovals removals;
    private final World world;
    private final RandomSource random;
    private final List<Kind> kinds;
    private boolean stopped;

    MembershipOperator(MembershipSimulation simulation, HostRemovals removals) {
        this.simulation = simulation;
        this.removals = removals;
        world = simulation.world;
        random = world.randomSource("membership operator");
        kinds =
                Arrays.stream(Kind.values())
                        .filter(kind -> kind == Kind.JOIN || random.chance(0.8))
                        .toList();
    }

    void start() {
        after(0, this::actPeriodically);
    }

    /** Starts all hosts and frees all disks. The removals continue. */
    void stop() {
        stopped = true;
        for (ModelHost host : hosts()) {
            host.disk.deleteOtherFiles();
            host.start();
        }
    }

    /** Does what the hosts' messages advise. */
    void followAdvice() {
        for (ModelHost host : hosts()) {
            ModelCluster own = host.directory.cluster;
            if (own == null
                    && !host.isSeed()
                    && (host.findsNoVoter || host.seeds.stream().noneMatch(simulation::exists))) {
                host.seeds = voterAddresses();
                host.findsNoVoter = false;
            } else if (own != null && !isInFirstCluster(host) && random.chance(0.1)) {
                resolveConflict(host, own);
            }
        }
    }

    private void resolveConflict(ModelHost host, ModelCluster second) {
        if (host.conflict == Verdict.KEEP) {
            adopt(second);
        } else if (host.conflict == Verdict.UNDECIDED && isAbandoned(second)) {
            host.wipe();
            host.start();
        }
    }

    /**
     * Returns whether a host of a second cluster has left it or has lost a group's last in-sync
     * copy, and all other hosts are running.
     */
    private boolean isAbandoned(ModelCluster second) {
        boolean hostLeft = second.runningHosts().size() < second.topology().hosts().size();
        return (hostLeft || second.groups.hasLostGroup())
                && hosts().stream()
                        .allMatch(other ->
                                other.runsIn(second) || !second.equals(other.directory.cluster));
    }

    /** Copies the data of a second cluster, and restarts its hosts with new data directories. */
    private void adopt(ModelCluster second) {
        world.trace(85, () -> "operator: adopts " + second.id);
        simulation.count(Count.SECOND_CLUSTER_ADOPTED);
        simulation.clusters.remove(second);
        for (ModelHost host : hosts()) {
            if (!second.equals(host.directory.cluster) && !second.equals(host.directory.raftLog))
                continue;
            host.wipe();
            host.start();
        }
    }

    private void actPeriodically() {
        Kind kind = pick(kinds);
        ModelHost host = pick(hosts());
        world.trace(86, () -> "operator: " + kind + " " + host.name);
        switch (kind) {
            case DRAIN -> {
                if (isRemovable(host)) removals.enter(host, HostRemovals.Stage.REQUEST_DRAIN);
            }
            case FORGET -> {
                if (!isRemovable(host)) break;
                if (random.chance(0.8)) host.stop();
                removals.enter(host, HostRemovals.Stage.FORGET);
            }
            case WIPE_SEED -> {
                List<ModelHost> seeds = seeds();
                if (!seeds.isEmpty()) tryWipe(List.of(pick(seeds)), duration());
            }
            case WIPE_SEEDS_DURING_OUTAGE -> {
                List<ModelHost> seeds = seeds();
                tryWipe(seeds, 0);
                simulation.writesReachSecondCluster = random.chance(0.5);
                long outage = duration() / 2;
                for (ModelHost other : hosts()) {
                    if (!seeds.contains(other)) crash(other, outage + duration() / 4);
                }
            }
            case FILL_DISK -> fill(random.chance(0.5) ? List.of(host) : hosts());
            case CRASH -> crash(host, duration());
            case JOIN -> {
                if (hosts().size() < HOSTS_MAX && hosts().stream().allMatch(this::isInFirstCluster))
                    simulation.addHost();
            }
        }
        after(random.between(0, INTERVAL_MAX), this::actPeriodically);
    }

    /**
     * Wipes the hosts, unless the metadata quorum or a group's last in-sync copy is on them. No
     * guarantee covers those losses.
     */
    private void tryWipe(List<ModelHost> seeds, long downtime) {
        ModelCluster cluster = simulation.first();
        Predicate<ModelHost> survives = host -> !seeds.contains(host) && isInFirstCluster(host);
        boolean newHostIsStarting =
                hosts().stream()
                        .anyMatch(host -> !cluster.topology().hosts().containsKey(host.name));
        if (newHostIsStarting
                || !seeds.stream().allMatch(this::isRemovable)
                || !cluster.voters.hasQuorumOn(survives)
                || !cluster.groups.hasInSyncCopiesOn(survives)) return;
        for (ModelHost seed : seeds) {
            simulation.count(Count.SEED_WIPED);
            seed.wipe();
            after(downtime, seed::start);
        }
    }

    private void fill(List<ModelHost> hosts) {
        for (ModelHost host : hosts) {
            simulation.count(Count.DISK_FILLED);
            host.disk.fill(random.between(0, 2 * MembershipSimulation.GROUP_BYTES_MAX));
            after(2 * duration(), host.disk::deleteOtherFiles);
        }
    }

    private void crash(ModelHost host, long downtime) {
        host.stop();
        after(downtime, host::start);
    }

    private List<String> voterAddresses() {
        return simulation.first().voters.list().stream().map(Owner::address).sorted().toList();
    }

    private boolean isRemovable(ModelHost host) {
        return isInFirstCluster(host) && !removals.contains(host);
    }

    private boolean isInFirstCluster(ModelHost host) {
        return simulation.first().equals(host.directory.cluster);
    }

    private List<ModelHost> seeds() {
        return hosts().stream().filter(ModelHost::isSeed).toList();
    }

    private List<ModelHost> hosts() {
        return List.copyOf(simulation.hosts.values());
    }

    private void after(long delay, Runnable work) {
        world.schedule(
                delay,
                () -> {
                    if (!stopped) work.run();
                });
    }

    private long duration() {
        return random.between(0, DURATION_MAX);
    }

    private <T> T pick(List<T> all) {
        return all.get(random.below(all.size()));
    }
}
