package io.lynse.tests.linearizability;

import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Injects a schedule of faults from a single thread. Afterwards all owners are running and all
 * links work.
 */
final class OwnerFaultInjector {

    private static final long POLL_MILLIS = 10;

    private interface Action {
        void run() throws IOException, InterruptedException;
    }

    private record ScheduledAction(long nanos, Action action) {}

    private final ProxyNetwork network;
    private final OwnerProcesses owners;
    private final LongSupplier completedCalls;
    private final Random random;
    private final PriorityQueue<ScheduledAction> scheduled =
            new PriorityQueue<>(Comparator.comparingLong(ScheduledAction::nanos));
    // Owners that are killed or paused, and must get no further signal.
    private final BitSet affected = new BitSet();
    private final List<String> history = new ArrayList<>();
    private final long startNanos = System.nanoTime();

    /**
     * Creates an injector.
     *
     * @param completedCalls supplies the number of calls that clients have completed
     */
    OwnerFaultInjector(
            ProxyNetwork network,
            OwnerProcesses owners,
            LongSupplier completedCalls,
            Random random) {
        this.network = network;
        this.owners = owners;
        this.completedCalls = completedCalls;
        this.random = random;
    }

    /**
     * Injects the faults. After the last one has ended, returns the history, one line per event.
     */
    List<String> injectAll(List<OwnerFault> plan) throws IOException, InterruptedException {
        for (OwnerFault fault : plan) {
            long targetCalls = completedCalls.getAsLong() + fault.afterCalls();
            long latestStartNanos =
                    System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(fault.delayMillisMax());
            do runDueActions(POLL_MILLIS);
            while (completedCalls.getAsLong() < targetCalls
                    && System.nanoTime() < latestStartNanos);
            begin(fault);
        }
        while (!scheduled.isEmpty()) runDueActions(POLL_MILLIS);
        return history;
    }

    private void runDueActions(long millis) throws IOException, InterruptedException {
        TimeUnit.MILLISECONDS.sleep(millis);
        while (!scheduled.isEmpty() && scheduled.element().nanos() <= System.nanoTime()) {
            scheduled.remove().action().run();
        }
    }

    private void schedule(long millis, Action action) {
        scheduled.add(
                new ScheduledAction(
                        System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis), action));
    }

    private void begin(OwnerFault fault) throws IOException, InterruptedException {
        int preferred =
                fault.targetsLeader() ? owners.leader().orElse(fault.owner()) : fault.owner();
        int owner =
                affected.get(preferred) && fault.kind() != OwnerFault.Kind.PARTITION
                        ? affected.nextClearBit(0)
                        : preferred;
        if (owner >= OwnerProcesses.COUNT) {
            schedule(POLL_MILLIS, () -> begin(fault));
            return;
        }
        Action end =
                switch (fault.kind()) {
                    case KILL -> kill(owner);
                    case PAUSE -> pause(owner);
                    case PARTITION -> partition(owner);
                };
        schedule(fault.durationMillis(), end);
    }

    private Action kill(int owner) throws InterruptedException {
        log(owner, "is killed");
        affected.set(owner);
        owners.get(owner).kill();
        // Otherwise the proxies would accept connections for the dead owner and then break them.
        network.to(owner).forEach(link -> link.fail(ProxyLink.FailureMode.RESET));
        return () -> {
            log(owner, "starts");
            owners.get(owner).start();
            awaitUp(owner);
        };
    }

    private void awaitUp(int owner) {
        if (!owners.get(owner).isListening()) {
            schedule(POLL_MILLIS, () -> awaitUp(owner));
            return;
        }
        network.to(owner).forEach(link -> link.heal(ProxyLink.FailureMode.RESET));
        affected.clear(owner);
        log(owner, "is up");
    }

    private Action pause(int owner) throws IOException, InterruptedException {
        log(owner, "is paused");
        affected.set(owner);
        owners.get(owner).pause();
        return () -> {
            owners.get(owner).resume();
            affected.clear(owner);
            log(owner, "is resumed");
        };
    }

    private Action partition(int owner) {
        PartitionShape shape =
                PartitionShape.values()[random.nextInt(PartitionShape.values().length)];
        ProxyLink.FailureMode mode =
                ProxyLink.FailureMode.values()[
                        random.nextInt(ProxyLink.FailureMode.values().length)];
        List<ProxyLink> links =
                shape.links(
                        network,
                        owner,
                        (owner + 1 + random.nextInt(OwnerProcesses.COUNT - 1))
                                % OwnerProcesses.COUNT);
        links.forEach(link -> link.fail(mode));
        log(owner, "is partitioned " + shape + ", " + mode);
        return () -> {
            links.forEach(link -> link.heal(mode));
            log(owner, "is no longer partitioned " + shape + ", " + mode);
        };
    }

    private void log(int owner, String event) {
        history.add(
                String.format(
                        Locale.ROOT,
                        "%8.3f s  %s %s",
                        (System.nanoTime() - startNanos) / 1e9,
                        ProxyNetwork.name(owner),
                        event));
    }
}
