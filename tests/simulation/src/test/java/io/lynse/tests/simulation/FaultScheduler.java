package io.lynse.tests.simulation;

import io.lynse.metadata.MemberImage;
import io.lynse.shard.replication.Event;

import java.util.ArrayList;
import java.util.List;

/**
 * Injects random faults and heals them again. Each kind has its own random stream, so adding a kind
 * does not change when the others occur.
 */
final class FaultScheduler {

    /**
     * The kinds of fault, with their relative frequencies. Each name seeds that kind's random
     * stream, so renaming a constant changes every run.
     *
     * <p>{@code CUT_OFF} isolates a node, and {@code CUT_BETWEEN} breaks one link. {@code
     * MEET_AGAIN} lets a deposed primary reach a restarted member first. {@code IN_VAIN} makes two
     * successive primaries append entries that cannot commit. {@code LONELY_LEADER} isolates the
     * leading coordinator from a group. {@code FORCE} is a forced promotion. {@code FIREWALL}
     * isolates a node that then seems dead, and {@code STOP} ends a node after it has returned its
     * lease.
     */
    private enum Kind {
        CRASH(2),
        CRASH_PRIMARY(1),
        CRASH_MANY(1),
        PAUSE(1),
        CUT_OFF(1),
        CUT_OFF_PRIMARY(1),
        CUT_BETWEEN(1),
        SPLIT(2),
        MEET_AGAIN(2),
        IN_VAIN(1),
        METADATA_DOWN(1),
        METADATA_SLOW(1),
        COORDINATOR(1),
        LONELY_LEADER(1),
        SLOW_DISK(1),
        FAILED_DISK(0.5),
        WIPE(1),
        OLD_DISK(0.5),
        OLD_PRIMARY_DISK(1),
        COPIED_DISK(1),
        CLOCK(1),
        SUSPEND(0.5),
        FORCE(2),
        FIREWALL(2),
        STOP(1);

        final double weight;

        Kind(double weight) {
            this.weight = weight;
        }
    }

    /**
     * The probability that a seed enables a kind. With all kinds enabled, some would mask the
     * effects of others (swarm testing).
     */
    private static final double KIND_PROBABILITY = 0.75;

    /** The probability that a seed enables forced promotions, which are rare in practice. */
    private static final double FORCE_PROBABILITY = 0.25;

    /** The mean interval between two faults of a kind with weight 1. */
    private static final long MEAN_INTERVAL = 22 * World.SECOND;

    private final Simulation simulation;
    private final World world;
    private final List<SimNode> nodes;
    private final List<SimCoordinator> coordinators;
    private final RandomSource sharedRandom;
    private final DiskFaults disks;
    private final CoordinatorIsolation coordinatorIsolation;
    private boolean stopped;

    FaultScheduler(Simulation simulation, List<SimNode> nodes, List<SimCoordinator> coordinators) {
        this.simulation = simulation;
        this.world = simulation.world;
        this.nodes = nodes;
        this.coordinators = coordinators;
        sharedRandom = world.randomSource("faults");
        disks = new DiskFaults(simulation, this, nodes);
        coordinatorIsolation = new CoordinatorIsolation(simulation, coordinators);
    }

    void start() {
        if (sharedRandom.chance(0.5)) {
            simulation.network.setUnreliability(
                    sharedRandom.fraction() * 0.05,
                    sharedRandom.fraction() * 0.05,
                    sharedRandom.fraction() * 0.1);
        }
        if (sharedRandom.chance(0.4)) {
            simulation.metadata.setUnknownFraction(sharedRandom.fraction() * 0.3);
        }
        if (sharedRandom.chance(0.4)) simulation.setCrashBetweenEffectsProbability(0.0003);
        for (Kind kind : Kind.values()) {
            boolean needsLeases = kind == Kind.FIREWALL || kind == Kind.STOP;
            if (needsLeases && !simulation.bug.usesReadLeases()) continue;
            RandomSource random = world.randomSource("fault " + kind);
            if (random.chance(kind == Kind.FORCE ? FORCE_PROBABILITY : KIND_PROBABILITY)) {
                scheduleNext(kind, random);
            }
        }
        world.schedule(sharedRandom.between(3 * World.SECOND, 12 * World.SECOND), this::switchOver);
    }

    private void scheduleNext(Kind kind, RandomSource random) {
        long maxDelay =
                (long) (2 * MEAN_INTERVAL / kind.weight / (simulation.groups.size() > 1 ? 1.4 : 1));
        world.schedule(
                (world.now() == 0 ? 4 * World.SECOND : 0) + random.between(0, maxDelay),
                () -> {
                    if (stopped) return;
                    world.counts.faults++;
                    inject(kind, random, random.between(50 * World.MILLI, 6 * World.SECOND));
                    scheduleNext(kind, random);
                });
    }

    /** Starts a switchover. It is not a fault, but it must overlap with faults. */
    private void switchOver() {
        SimCoordinator leader = simulation.leader();
        if (leader != null && !leader.isPaused()) {
            leader.switchOver(pick(simulation.groups, sharedRandom).id);
        }
        if (!stopped) {
            world.schedule(
                    sharedRandom.between(2 * World.SECOND, 10 * World.SECOND), this::switchOver);
        }
    }

    void stop() {
        stopped = true;
        simulation.setCrashBetweenEffectsProbability(0);
        simulation.network.healAll();
        simulation.metadata.startAll();
        simulation.metadata.setUnknownFraction(0);
        simulation.metadata.setMaxLatency(12 * World.MILLI);
        for (SimNode node : nodes) {
            node.slowDisk(false);
            node.clock.wake();
            if (node.isPaused()) node.resume();
            if (!node.isUp()) node.start();
        }
        for (SimCoordinator coordinator : coordinators) {
            coordinator.resume();
            if (!coordinator.isUp()) coordinator.start();
        }
        if (sharedRandom.chance(0.3)) {
            coordinatorIsolation.isolatePermanently(
                    pick(simulation.groups, sharedRandom).primary());
        }
    }

    private void inject(Kind kind, RandomSource random, long duration) {
        SimNode node = pick(nodes, random);
        SimNode primary = pick(simulation.groups, random).primary();
        switch (kind) {
            case CRASH -> crash(node);
            case CRASH_PRIMARY -> crash(primary);
            case CRASH_MANY -> {
                for (SimNode member : nodes) if (random.chance(0.6)) crash(member);
            }
            case PAUSE -> pause(random.chance(0.5) ? primary : node, duration);
            case CUT_OFF -> isolate(node.address, duration, random);
            case CUT_OFF_PRIMARY -> isolate(primary.address, duration, random);
            case CUT_BETWEEN ->
                    partitionPair(
                            node.address,
                            pick(node.group.nodes, random).address,
                            duration,
                            random.chance(0.5));
            case SPLIT -> split(primary.address, duration, random);
            case MEET_AGAIN ->
                    reconnectDeposedPrimary(primary, pick(primary.group.nodes, random), duration);
            case IN_VAIN -> appendUncommittableEntries(pick(simulation.groups, random), duration);
            case METADATA_DOWN -> {
                simulation.metadata.stopSome(random);
                schedule(duration, simulation.metadata::startAll);
            }
            case METADATA_SLOW -> {
                simulation.metadata.setMaxLatency(2 * World.SECOND);
                schedule(duration, () -> simulation.metadata.setMaxLatency(12 * World.MILLI));
            }
            case COORDINATOR -> disturbCoordinator(pick(coordinators, random), duration, random);
            case LONELY_LEADER -> coordinatorIsolation.isolateTemporarily(primary, duration);
            case SLOW_DISK -> disks.slowDown(node, duration);
            case FAILED_DISK -> disks.failFsync(random.chance(0.5) ? primary : node, duration);
            case WIPE -> disks.wipe(node);
            case OLD_DISK -> disks.restore(node, duration, DiskFaults.Others.KEEP_RUNNING);
            case OLD_PRIMARY_DISK ->
                    disks.restore(
                            primary,
                            duration / 2,
                            pick(List.of(DiskFaults.Others.values()), random));
            case COPIED_DISK -> disks.startOnCopyOf(node, pick(nodes, random), duration);
            case CLOCK ->
                    disturbClock(
                            random.chance(0.5) ? node.clock : pick(coordinators, random).clock(),
                            random);
            case FIREWALL -> {
                refuseConnections(node, duration / 4);
                // The successor then inherits the lease of a member that may already be stale.
                if (random.chance(0.6)) {
                    schedule(
                            random.between(0, 150 * World.MILLI),
                            () -> {
                                if (!stopped) crash(node.group.primary());
                            });
                }
            }
            case STOP -> {
                node.deliver(new Event.Stopping());
                schedule(
                        duration / 20,
                        () -> {
                            if (!stopped) crash(node);
                        });
            }
            case FORCE -> forcePromotion(pick(simulation.groups, random), random);
            case SUSPEND -> suspend(node, pick(coordinators, random), duration, random.chance(0.5));
        }
    }

    /** Isolates a running node, whose peers get "connection refused". */
    private void refuseConnections(SimNode node, long duration) {
        for (String other : simulation.network.addresses()) {
            partitionPair(node.address, other, duration, true);
        }
        for (long delay = World.MILLI; delay < duration; delay += 50 * World.MILLI) {
            schedule(
                    delay,
                    () -> {
                        for (SimNode peer : node.group.nodes) {
                            if (simulation.network.isCut(peer.address, node.address)) {
                                peer.deliver(new Event.ConnectionRefused(node.identity()));
                            }
                        }
                    });
        }
    }

    /** Simulates an operator who force-promotes a member that may lack acknowledged writes. */
    private void forcePromotion(SimGroup group, RandomSource random) {
        SimCoordinator leader = simulation.leader();
        List<MemberImage> candidates = group.candidates(random.chance(0.7));
        if (leader != null && !leader.isPaused() && !candidates.isEmpty()) {
            leader.forcePromote(group, pick(candidates, random));
        }
    }

    static <T> T pick(List<T> all, RandomSource random) {
        return all.get(random.below(all.size()));
    }

    private void disturbClock(SimClock clock, RandomSource random) {
        if (random.chance(0.4)) {
            clock.drift();
        } else {
            clock.jumpWallClock();
        }
    }

    /** Suspends a machine, which also stops its monotonic clock. */
    private void suspend(
            SimNode node, SimCoordinator coordinator, long duration, boolean suspendNode) {
        if (suspendNode && node.isUp() && !node.isPaused()) {
            node.clock.suspend();
            pause(node, duration);
        } else if (!suspendNode && coordinator.isUp() && !coordinator.isPaused()) {
            coordinator.suspend();
            schedule(duration, coordinator::resume);
        }
    }

    void crash(SimNode node) {
        if (!node.isUp()) return;
        node.crash();
        restartLater(node);
    }

    void restartLater(SimNode node) {
        schedule(
                node.random.between(10 * World.MILLI, 5 * World.SECOND),
                () -> {
                    if (!node.isUp()) node.start();
                });
    }

    private void pause(SimNode node, long duration) {
        if (!node.isUp() || node.isPaused()) return;
        node.pause();
        schedule(
                duration,
                () -> {
                    node.clock.wake();
                    if (node.isPaused()) node.resume();
                });
    }

    private void isolate(String address, long duration, RandomSource random) {
        int direction = random.below(3); // 0: inbound is blocked, 1: outbound is blocked, 2: both
        var others = new ArrayList<>(simulation.network.addresses());
        others.add("metadata");
        others.remove(address);
        if (random.chance(0.5)) others.removeIf(other -> random.chance(0.5));
        for (String other : others) {
            if (direction != 1) simulation.network.cut(other, address);
            if (direction != 0) simulation.network.cut(address, other);
        }
        world.trace(40, () -> "cut off: " + address + " from " + others + ", way " + direction);
        schedule(
                duration,
                () ->
                        others.forEach(other -> {
                            simulation.network.heal(other, address);
                            simulation.network.heal(address, other);
                        }));
    }

    /**
     * Isolates a primary until it is replaced, then lets it reach a restarted member before any
     * other node.
     */
    private void reconnectDeposedPrimary(SimNode old, SimNode other, long duration) {
        if (old == other) return;
        var others = new ArrayList<>(simulation.network.addresses());
        others.add("metadata");
        others.remove(old.address);
        for (String address : others) {
            simulation.network.cut(old.address, address);
            simulation.network.cut(address, old.address);
        }
        world.trace(43, () -> old.address + " is alone, to meet " + other.address + " first");
        schedule(
                2 * World.SECOND + duration / 2,
                () -> {
                    crashFor(other, 20 * World.MILLI);
                    simulation.network.heal(old.address, other.address);
                    simulation.network.heal(other.address, old.address);
                });
        schedule(
                3 * World.SECOND + duration,
                () ->
                        others.forEach(address -> {
                            simulation.network.heal(old.address, address);
                            simulation.network.heal(address, old.address);
                        }));
    }

    /**
     * Makes two successive primaries append entries that they can neither replicate nor commit
     * alone. The first one then becomes the primary again.
     */
    private void appendUncommittableEntries(SimGroup group, long duration) {
        SimNode first = group.primary();
        for (SimNode member : group.nodes) {
            partitionPair(member.address, "metadata", 3 * World.SECOND + duration, true);
            for (SimNode other : group.nodes) {
                partitionPair(member.address, other.address, 3 * World.SECOND + duration, true);
            }
        }
        schedule(World.SECOND / 2, () -> crashFor(first, 2 * World.SECOND));
        schedule(3 * World.SECOND, () -> crashFor(group.primary(), 2 * World.SECOND));
    }

    void crashFor(SimNode node, long duration) {
        if (stopped || !node.isUp()) return;
        node.crash();
        schedule(
                duration,
                () -> {
                    if (!node.isUp()) node.start();
                });
    }

    private void partitionPair(String a, String b, long duration, boolean bothWays) {
        if (a.equals(b)) return;
        simulation.network.cut(a, b);
        if (bothWays) simulation.network.cut(b, a);
        world.trace(41, () -> "cut between " + a + " and " + b);
        schedule(
                duration,
                () -> {
                    simulation.network.heal(a, b);
                    simulation.network.heal(b, a);
                });
    }

    /**
     * Splits the network in two. The primary and a random subset of the processes are on one side,
     * and the metadata and the rest are on the other.
     */
    private void split(String primary, long duration, RandomSource random) {
        var primarySide = new ArrayList<String>();
        var metadataSide = new ArrayList<>(List.of("metadata"));
        for (String address : simulation.network.addresses()) {
            (address.equals(primary) || random.chance(0.4) ? primarySide : metadataSide)
                    .add(address);
        }
        for (String a : primarySide) {
            for (String b : metadataSide) {
                simulation.network.cut(a, b);
                simulation.network.cut(b, a);
            }
        }
        world.trace(42, () -> "split: " + primarySide + " from " + metadataSide);
        schedule(
                duration,
                () ->
                        primarySide.forEach(a ->
                                metadataSide.forEach(b -> {
                                    simulation.network.heal(a, b);
                                    simulation.network.heal(b, a);
                                })));
    }

    private void disturbCoordinator(SimCoordinator chosen, long duration, RandomSource random) {
        if (!chosen.isUp()) return;
        if (random.chance(0.4)) {
            // The coordinator keeps serving with a stale image.
            simulation.network.cut("metadata", chosen.address);
            schedule(duration, () -> simulation.network.heal("metadata", chosen.address));
        } else if (random.chance(0.5)) {
            chosen.crash();
            schedule(
                    duration,
                    () -> {
                        if (!chosen.isUp()) chosen.start();
                    });
        } else {
            chosen.pause();
            schedule(duration, chosen::resume);
        }
    }

    void schedule(long delay, Runnable work) {
        world.schedule(delay, work);
    }
}
