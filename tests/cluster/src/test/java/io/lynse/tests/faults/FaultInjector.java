package io.lynse.tests.faults;

import static org.awaitility.Awaitility.await;

import io.lynse.tests.faults.Fault.Victim;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Injects a schedule of faults, each on its own thread. Afterwards every node is running, and the
 * network, disks and clocks are restored.
 */
final class FaultInjector {

    /** Longer than any other fault plus an election, so that a victim becomes available in time. */
    private static final Duration VICTIM_TIMEOUT = Duration.ofSeconds(45);

    private static final Duration PROMOTION_TIMEOUT = Duration.ofSeconds(15);
    private static final long POLL_MILLIS = 100;
    private static final int JUMP_SECONDS_MAX = 3_600;

    private interface FaultAction {
        void run() throws IOException, InterruptedException;
    }

    private final FaultEnvironment environment;
    private final LiveCluster cluster;
    // One fault per node at a time, because a paused process or one with a stuck disk cannot be
    // killed.
    private final Set<Member> affected = new HashSet<>();
    private final List<String> history = Collections.synchronizedList(new ArrayList<>());
    private final List<String> errors = Collections.synchronizedList(new ArrayList<>());
    private final long startNanos = System.nanoTime();

    FaultInjector(FaultEnvironment environment, LiveCluster cluster) {
        this.environment = environment;
        this.cluster = cluster;
    }

    /** Injects the faults and returns when the last one has ended. */
    void injectAll(List<Fault> plan) throws InterruptedException {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> running = new ArrayList<>();
            for (Fault fault : plan) {
                TimeUnit.MILLISECONDS.sleep(fault.afterMillis());
                running.add(
                        threads.submit(() -> {
                            inject(fault);
                            return null;
                        }));
            }
            for (Future<?> injection : running) injection.get();
        } catch (ExecutionException failed) {
            throw new AssertionError(
                    "failed to inject a fault; history so far:\n" + String.join("\n", history),
                    failed.getCause());
        }
    }

    /**
     * Kills a primary in the given window, and restarts it after another member is promoted. Must
     * not overlap with other faults, which could prevent the promotion.
     *
     * @return whether a member was promoted; none is if the primary had already removed its replica
     *     from the in-sync set
     */
    boolean killPrimary(CrashWindow window, Random random)
            throws IOException, InterruptedException {
        List<Member> primaries = primaries();
        Member primary = primaries.get(random.nextInt(primaries.size()));
        environment.network().partition(primary.number(), window.partition(cluster, primary));
        Thread.sleep(CrashWindow.OPEN_DURATION);
        log(primary, Victim.PRIMARY, "is killed " + window);
        primary.node().kill();
        boolean replaced = awaitPromotion(primary);
        // Not earlier, because the kernel keeps sending the dead process's buffered data.
        environment.network().heal(primary.number());
        restart(primary, Victim.PRIMARY);
        return replaced;
    }

    private boolean awaitPromotion(Member primary) throws InterruptedException {
        for (double end = elapsedSeconds() + PROMOTION_TIMEOUT.toSeconds();
                elapsedSeconds() < end;
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS)) {
            if (!primaries().contains(primary)) return true;
        }
        return false;
    }

    private List<Member> primaries() {
        return await().atMost(VICTIM_TIMEOUT)
                .until(() -> cluster.withRole(Victim.PRIMARY), known -> !known.isEmpty());
    }

    /** Returns the history of injected faults, one line per event. */
    List<String> history() {
        return copy(history);
    }

    /**
     * Returns the faults that could not be injected and the nodes that exited unexpectedly. Empty
     * for a valid run.
     */
    List<String> errors() {
        return copy(errors);
    }

    private static List<String> copy(List<String> lines) {
        synchronized (lines) {
            return List.copyOf(lines);
        }
    }

    private void inject(Fault fault) throws IOException, InterruptedException {
        var random = new Random(fault.seed());
        for (double end = elapsedSeconds() + VICTIM_TIMEOUT.toSeconds();
                elapsedSeconds() < end;
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS)) {
            List<Member> candidates = new ArrayList<>(cluster.withRole(fault.victim()));
            Collections.shuffle(candidates, random);
            for (Member member : candidates) {
                if (!claim(member)) continue;
                try {
                    inject(fault, member, random);
                } finally {
                    release(member);
                }
                return;
            }
        }
        errors.add(
                String.format(
                        Locale.ROOT,
                        "%8.3f s  %s found no healthy %s",
                        elapsedSeconds(),
                        fault.kind(),
                        fault.victim()));
    }

    private boolean claim(Member member) {
        synchronized (affected) {
            return affected.add(member);
        }
    }

    private void release(Member member) {
        synchronized (affected) {
            affected.remove(member);
        }
    }

    private void inject(Fault fault, Member member, Random random)
            throws IOException, InterruptedException {
        if (!member.node().isAlive()) {
            errors.add(
                    String.format(
                            Locale.ROOT,
                            "%8.3f s  %s exited unexpectedly",
                            elapsedSeconds(),
                            member.node().name()));
        }
        Duration duration = Duration.ofMillis(fault.durationMillis());
        Victim victim = fault.victim();
        switch (fault.kind()) {
            case KILL -> {
                log(member, victim, "is killed");
                member.node().kill();
                Thread.sleep(duration);
                restart(member, victim);
            }
            case PAUSE ->
                    injectFor(
                            member,
                            victim,
                            "is paused",
                            duration,
                            member.node()::pause,
                            member.node()::resume);
            case PARTITION -> {
                Partition partition = cut(member, random);
                injectFor(
                        member,
                        victim,
                        "is partitioned: " + partition,
                        duration,
                        () -> environment.network().partition(member.number(), partition),
                        () -> environment.network().heal(member.number()));
            }
            case FULL_DISK ->
                    injectFor(
                            member,
                            victim,
                            "has a full disk",
                            duration,
                            member.disk()::exhaustSpace,
                            member.disk()::freeSpace);
            case STUCK_DISK ->
                    injectFor(
                            member,
                            victim,
                            "has a stuck disk",
                            duration,
                            member.disk()::freeze,
                            member.disk()::thaw);
            case SLOW_DISK -> {
                log(member, victim, "has a slow disk");
                member.disk().slowDown(duration);
                log(member, victim, "no longer has a slow disk");
            }
            case CLOCK_JUMP -> {
                Duration offset =
                        Duration.ofSeconds(random.nextInt(-JUMP_SECONDS_MAX, JUMP_SECONDS_MAX));
                injectFor(
                        member,
                        victim,
                        "has a clock that is off by " + offset,
                        duration,
                        () -> member.clock().set(offset),
                        () -> member.clock().set(Duration.ZERO));
            }
        }
    }

    private void restart(Member member, Victim victim) throws IOException {
        log(member, victim, "starts");
        member.node().start().awaitReady();
        log(member, victim, "is up");
    }

    private void injectFor(
            Member member,
            Victim victim,
            String description,
            Duration duration,
            FaultAction begin,
            FaultAction end)
            throws IOException, InterruptedException {
        log(member, victim, description);
        begin.run();
        try {
            Thread.sleep(duration);
        } finally {
            end.run();
        }
        log(member, victim, "recovered from: " + description);
    }

    /**
     * Chooses a partition: from all nodes and clients, from all nodes only, from its own group,
     * from all nodes of its own kind, or from all nodes of the other kind.
     */
    private Partition cut(Member member, Random random) {
        boolean isCoordinator = cluster.coordinators().contains(member);
        List<Member> sameKind = isCoordinator ? cluster.coordinators() : cluster.shards();
        List<Member> group = isCoordinator ? sameKind : cluster.group(cluster.groupOf(member));
        int shape = random.nextInt(5);
        List<Member> others =
                new ArrayList<>(
                        switch (shape) {
                            case 0, 1 -> cluster.members();
                            case 2 -> group;
                            case 3 -> sameKind;
                            default -> isCoordinator ? cluster.shards() : cluster.coordinators();
                        });
        others.remove(member);
        Partition.Direction direction =
                Partition.Direction.values()[random.nextInt(Partition.Direction.values().length)];
        return new Partition(
                others.stream().map(Member::number).toList(),
                shape == 0,
                direction,
                random.nextBoolean());
    }

    private double elapsedSeconds() {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    private void log(Member member, Victim victim, String description) {
        history.add(
                String.format(
                        Locale.ROOT,
                        "%8.3f s  %s (%s) %s",
                        elapsedSeconds(),
                        member.node().name(),
                        victim,
                        description));
    }
}
