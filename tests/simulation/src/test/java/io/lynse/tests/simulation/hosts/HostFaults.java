package io.lynse.tests.simulation.hosts;

import io.lynse.metadata.Command;
import io.lynse.tests.simulation.RandomSource;
import io.lynse.tests.simulation.SimNode;
import io.lynse.tests.simulation.Simulation;
import io.lynse.tests.simulation.World;

import java.util.ArrayList;
import java.util.List;

/** Injects faults that affect whole hosts, and changes the hosts and the replication factor. */
final class HostFaults {

    private enum Kind {
        CRASH,
        CRASH_MANY,
        PAUSE,
        ISOLATE,
        CUT_LINK,
        SLOW_DISK,
        METADATA_DOWN,
        WIPE,
        DIE,
        BREAK_MEMBER,
        JOIN,
        DRAIN,
        /** The host's image becomes outdated, while the host still reaches all members. */
        CUT_METADATA
    }

    private static final List<Kind> FORMING_FAULTS =
            List.of(Kind.CRASH, Kind.ISOLATE, Kind.WIPE, Kind.DIE);

    /** The probability that a seed enables a kind (swarm testing). */
    private static final double KIND_PROBABILITY = 0.7;

    private static final long FIRST_FAULT = 1_500 * World.MILLI;
    private static final long INTERVAL_MAX = 2 * World.SECOND;

    /** Long enough for an unresponsive host to be out, so that its members are replaced. */
    private static final long DURATION_MAX = 8 * World.SECOND;

    /**
     * Disk losses are further apart than any observation or metadata command stays in flight. No
     * guarantee covers two losses at once.
     */
    private static final long DISK_LOSS_INTERVAL_MIN = 5 * World.SECOND;

    private static final int LIVE_HOSTS_MAX = 5;
    private static final int FACTOR_MAX = 4;
    private static final int REQUESTED_GROUPS_MAX = 6;

    /** Short enough that commands of the previous factor are often still in flight. */
    private static final long FACTOR_CORRECTION_MAX = 400 * World.MILLI;

    private static final String METADATA = "metadata";

    private final HostSimulation cluster;
    private final Simulation simulation;
    private final World world;
    private final RandomSource random;
    private final RandomSource factorRandom;
    private final RandomSource growthRandom;
    private final SimOperator operator;
    private final List<Kind> kinds = new ArrayList<>();
    private long diskLostAt = -DISK_LOSS_INTERVAL_MIN;
    private boolean stopped;

    HostFaults(HostSimulation cluster, SimOperator operator) {
        this.cluster = cluster;
        simulation = cluster.simulation;
        world = simulation.world;
        random = world.randomSource("host faults");
        factorRandom = world.randomSource("replication factor");
        growthRandom = world.randomSource("growth faults");
        this.operator = operator;
    }

    void start() {
        for (Kind kind : Kind.values()) {
            if (kind == Kind.CUT_METADATA && !cluster.grows()) continue;
            if (kind == Kind.JOIN || random.chance(KIND_PROBABILITY)) kinds.add(kind);
        }
        if (random.chance(0.4)) {
            simulation.network.setUnreliability(
                    random.fraction() * 0.03, random.fraction() * 0.05, random.fraction() * 0.1);
        }
        if (random.chance(0.4)) simulation.metadata.setUnknownFraction(random.fraction() * 0.2);
        world.schedule(FIRST_FAULT, this::injectPeriodically);
        if (factorRandom.chance(0.5)) scheduleFactorChange(FIRST_FAULT);
        if (cluster.grows()) startGrowth();
    }

    /** Adds a host early, so that most runs open a group under faults. */
    private void startGrowth() {
        world.schedule(growthRandom.between(0, INTERVAL_MAX), cluster::addHost);
        if (growthRandom.chance(0.3)) {
            int groups = 2 + growthRandom.below(REQUESTED_GROUPS_MAX - 1);
            world.schedule(
                    growthRandom.between(FIRST_FAULT, DURATION_MAX),
                    () -> operator.requestGroups(groups));
        }
        simulation.metadata.audit((command, _) -> {
            if (command instanceof Command.UnderLease(_, var inner))
                world.schedule(0, () -> disturbGrowth(inner));
        });
    }

    /**
     * The stages of a new group are short, so random faults rarely hit them. These faults begin
     * before any host has received the command's result.
     */
    private void disturbGrowth(Command command) {
        if (stopped) return;
        switch (command) {
            case Command.PlaceGroup place when growthRandom.chance(0.2) ->
                    inject(
                            pick(FORMING_FAULTS),
                            cluster.host(place.host()),
                            growthRandom.between(0, DURATION_MAX / 2));
            case Command.OpenGroups _ when growthRandom.chance(0.7) ->
                    inject(
                            growthRandom.chance(0.5) ? Kind.ISOLATE : Kind.CUT_METADATA,
                            pick(cluster.liveHosts()),
                            growthRandom.between(0, DURATION_MAX / 2));
            default -> {}
        }
    }

    /** Ends all faults. Dead hosts stay dead. */
    void stop() {
        stopped = true;
        simulation.network.healAll();
        simulation.metadata.startAll();
        simulation.metadata.setUnknownFraction(0);
        for (SimHost host : cluster.liveHosts()) {
            host.members().forEach(node -> node.slowDisk(false));
            host.resume();
            host.start();
        }
    }

    private void injectPeriodically() {
        if (stopped) return;
        Kind kind = pick(kinds);
        SimHost host = pick(cluster.liveHosts());
        long duration =
                random.between(
                        50 * World.MILLI, random.chance(0.5) ? DURATION_MAX : DURATION_MAX / 4);
        inject(kind, host, duration);
        world.schedule(random.between(0, INTERVAL_MAX), this::injectPeriodically);
    }

    private void inject(Kind kind, SimHost host, long duration) {
        if (host.isDead()) return;
        world.counts.faults++;
        world.trace(
                63,
                () ->
                        "fault: "
                                + kind
                                + " "
                                + host.name
                                + " for "
                                + duration / World.MILLI
                                + " ms");
        switch (kind) {
            case CRASH -> crash(host, duration);
            case CRASH_MANY -> {
                for (SimHost other : cluster.liveHosts()) {
                    if (random.chance(0.6)) crash(other, random.between(0, duration));
                }
            }
            case PAUSE -> {
                host.pause();
                world.schedule(duration, host::resume);
            }
            case ISOLATE -> {
                boolean bothWays = random.chance(0.7);
                cut(host, METADATA, duration, bothWays);
                cluster.liveHosts()
                        .forEach(other -> cut(host, other.coordinator.address, duration, bothWays));
            }
            case CUT_METADATA -> cut(host, METADATA, duration, true);
            case CUT_LINK ->
                    cut(
                            host,
                            pick(cluster.liveHosts()).coordinator.address,
                            duration,
                            random.chance(0.5));
            case SLOW_DISK -> {
                for (SimNode node : host.members()) {
                    node.slowDisk(true);
                    world.schedule(duration, () -> node.slowDisk(false));
                }
            }
            case METADATA_DOWN -> {
                simulation.metadata.stopSome(random);
                world.schedule(duration / 2, simulation.metadata::startAll);
            }
            case WIPE -> {
                if (!tryReserveDiskLoss(host)) return;
                host.wipe();
                world.schedule(duration, host::start);
            }
            case DIE -> {
                if (tryReserveDiskLoss(host)) host.die();
            }
            case BREAK_MEMBER -> {
                if (host.members().isEmpty() || !tryReserveDiskLoss(host)) return;
                host.breakMember(pick(host.members()));
                cluster.statistics.broken++;
            }
            case JOIN -> {
                if (cluster.liveHosts().size() < LIVE_HOSTS_MAX) cluster.addHost();
            }
            case DRAIN -> {
                operator.drain(host, true);
                if (random.chance(0.4))
                    world.schedule(duration / 4, () -> operator.drain(host, false));
            }
        }
    }

    private void scheduleFactorChange(long delayMin) {
        long delayMax = factorRandom.chance(0.4) ? FACTOR_CORRECTION_MAX : DURATION_MAX;
        world.schedule(delayMin + factorRandom.between(0, delayMax), this::changeFactor);
    }

    private void changeFactor() {
        if (stopped) return;
        scheduleFactorChange(0);
        int factor = 1 + factorRandom.below(FACTOR_MAX);
        // Like a disk loss, a factor of 1 may leave only one copy.
        if (factor == 1) {
            if (world.now() - diskLostAt < DISK_LOSS_INTERVAL_MIN) return;
            diskLostAt = world.now();
        }
        world.trace(64, () -> "the operator sets the replication factor " + factor);
        operator.setReplicationFactor(factor);
    }

    private boolean tryReserveDiskLoss(SimHost host) {
        if (simulation.metadata.image().durability().minActiveMembers() == 1
                || cluster.liveHosts().size() == 1
                || world.now() - diskLostAt < DISK_LOSS_INTERVAL_MIN
                || !host.canLoseDisk()) {
            return false;
        }
        diskLostAt = world.now();
        cluster.statistics.disksLost++;
        return true;
    }

    private void crash(SimHost host, long duration) {
        host.crash();
        world.schedule(duration, host::start);
    }

    private void cut(SimHost host, String to, long duration, boolean bothWays) {
        String from = host.coordinator.address;
        if (from.equals(to)) return;
        simulation.network.cut(from, to);
        if (bothWays) simulation.network.cut(to, from);
        world.schedule(
                duration,
                () -> {
                    simulation.network.heal(from, to);
                    simulation.network.heal(to, from);
                });
    }

    private <T> T pick(List<T> all) {
        return all.get(random.below(all.size()));
    }
}
