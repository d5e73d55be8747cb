package io.lynse.tests.simulation.hosts;

import io.lynse.coordinator.health.IdleDetector;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.tests.oracle.Violation;
import io.lynse.tests.simulation.RandomSource;
import io.lynse.tests.simulation.SimCoordinator;
import io.lynse.tests.simulation.SimGroup;
import io.lynse.tests.simulation.SimNode;
import io.lynse.tests.simulation.Simulation;
import io.lynse.tests.simulation.World;

import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/**
 * Injects a fault at a primary while every coordinator is idle, and checks how soon the
 * coordinators react. No client runs, so only probes and host polls can reveal the fault.
 */
final class IdleFaults {
    private enum Kind {
        CRASH_HOST,
        PAUSE_HOST,
        ISOLATE_HOST,
        HANG_MEMBER,
        RESTART_MEMBER
    }

    private static final long STEP = 10 * World.MILLI;
    private static final long IDLE_WAIT_MAX = 40 * World.SECOND;

    /** One poll interval and the short poll timeout, on a slow clock. */
    private static final long WAKE_UP_MAX = 760 * World.MILLI;

    /** The lease must expire before another coordinator can promote. */
    private static final long TAKEOVER_MAX = 4 * World.SECOND;

    private static final long REFRESH_MAX = IdleDetector.REFRESH_INTERVAL.toNanos() * 11 / 10;

    private final HostSimulation cluster;
    private final Simulation simulation;
    private final World world;
    private final RandomSource random;

    IdleFaults(HostSimulation cluster) {
        this.cluster = cluster;
        simulation = cluster.simulation;
        world = simulation.world;
        random = world.randomSource("idle faults");
    }

    /** Waits for idle mode, injects one fault, checks the reaction, and ends the fault. */
    void injectOne() {
        awaitIdle();
        simulation.runFor(random.between(0, REFRESH_MAX));
        awaitIdle();
        Kind kind = Kind.values()[random.below(Kind.values().length)];
        SimGroup group = simulation.groups.get(random.below(simulation.groups.size()));
        ShardGroupImage before = group.image();
        SimNode primary = Objects.requireNonNull(simulation.node(before.primary()));
        SimHost host =
                cluster.liveHosts().stream()
                        .filter(each -> each.members().contains(primary))
                        .findFirst()
                        .orElseThrow();
        long failoverDeadline = world.now() + failoverMax(kind, host, primary);
        String fault = kind + " at " + primary.address;
        world.trace(65, () -> "fault in idle mode: " + fault);
        cluster.statistics.idleFaults++;

        Runnable end = inject(kind, host, primary);
        if (kind != Kind.HANG_MEMBER) {
            await(
                    "a fault ends idle mode",
                    fault,
                    world.now() + WAKE_UP_MAX,
                    () -> running().stream().noneMatch(SimCoordinator::isIdle));
        }
        if (before.activeMembers().size() > 1) {
            await(
                    "idle mode does not delay a failover",
                    fault,
                    failoverDeadline,
                    () -> !group.image().epoch().equals(before.epoch()));
        }
        end.run();
    }

    /** Returns the limit of a busy cluster, except for a hung member without data. */
    private long failoverMax(Kind kind, SimHost host, SimNode primary) {
        long takeover = host.coordinator.equals(simulation.leader()) ? TAKEOVER_MAX : 0;
        return switch (kind) {
            case CRASH_HOST -> takeover + Simulation.CRASH_FAILOVER_MAX;
            case PAUSE_HOST, ISOLATE_HOST -> takeover + Simulation.HANG_FAILOVER_MAX;
            case RESTART_MEMBER -> Simulation.CRASH_FAILOVER_MAX;
            case HANG_MEMBER ->
                    Simulation.HANG_FAILOVER_MAX + (primary.hasData() ? 0 : REFRESH_MAX);
        };
    }

    /** Starts a fault, and returns the action that ends it. */
    private Runnable inject(Kind kind, SimHost host, SimNode primary) {
        return switch (kind) {
            case CRASH_HOST -> {
                host.crash();
                yield host::start;
            }
            case PAUSE_HOST -> {
                host.pause();
                yield host::resume;
            }
            case ISOLATE_HOST -> {
                cut(host, "metadata");
                for (SimHost other : cluster.liveHosts()) {
                    if (!other.equals(host)) cut(host, other.coordinator.address);
                }
                yield simulation.network::healAll;
            }
            case HANG_MEMBER -> {
                primary.pause();
                yield primary::resume;
            }
            case RESTART_MEMBER -> {
                primary.crash();
                primary.start();
                yield () -> {};
            }
        };
    }

    private void cut(SimHost host, String other) {
        simulation.network.cut(host.coordinator.address, other);
        simulation.network.cut(other, host.coordinator.address);
    }

    private List<SimCoordinator> running() {
        return cluster.liveHosts().stream()
                .filter(SimHost::isRunning)
                .map(host -> host.coordinator)
                .toList();
    }

    private void awaitIdle() {
        await(
                "a quiet cluster becomes idle",
                "the last fault",
                world.now() + IDLE_WAIT_MAX,
                () -> running().stream().allMatch(SimCoordinator::isIdle));
    }

    private void await(String invariant, String cause, long deadline, BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            if (world.now() >= deadline) throw new Violation(invariant, "timed out after " + cause);
            simulation.runFor(STEP);
        }
    }
}
