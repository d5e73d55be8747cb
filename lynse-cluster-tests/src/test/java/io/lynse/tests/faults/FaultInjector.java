package io.lynse.tests.faults;

import static org.awaitility.Awaitility.await;

import io.lynse.tests.faults.Fault.Victim;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Injects a schedule of faults, each on its own thread. Afterwards every node is running, and the network, disks and clocks are restored. */
final class FaultInjector {

    /** Longer than any other fault plus an election, so that a victim becomes available in time. */
    private static final Duration PATIENCE = Duration.ofSeconds(45);
    private static final Duration PROMOTION_MOST = Duration.ofSeconds(15);
    private static final long AGAIN_MILLIS = 100;
    private static final int JUMP_SECONDS_MOST = 3_600;

    private interface Lasting {
        void run() throws IOException, InterruptedException;
    }

    private final Machine machine;
    private final LiveCluster cluster;
    private final Set<Member> ailing = new HashSet<>(); // one fault per node at a time, because a paused process or one with a stuck disk cannot be killed
    private final List<String> told = Collections.synchronizedList(new ArrayList<>());
    private final List<String> wrong = Collections.synchronizedList(new ArrayList<>());
    private final long begun = System.nanoTime();

    FaultInjector(Machine machine, LiveCluster cluster) {
        this.machine = machine;
        this.cluster = cluster;
    }

    /** Injects the faults and returns when the last one has ended. */
    void carryOut(List<Fault> plan) throws InterruptedException {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> running = new ArrayList<>();
            for (Fault fault : plan) {
                TimeUnit.MILLISECONDS.sleep(fault.afterMillis());
                running.add(threads.submit(() -> {
                    befall(fault);
                    return null;
                }));
            }
            for (Future<?> one : running) one.get();
        } catch (ExecutionException failed) {
            throw new AssertionError("failed to inject a fault; history so far:\n" + String.join("\n", told), failed.getCause());
        }
    }

    /**
     * Kills a primary in the given window, and restarts it after another member is promoted. Must not overlap with other faults, which could prevent the promotion.
     *
     * @return whether a member was promoted; none is if the primary had already removed its replica from the in-sync set
     */
    boolean killPrimary(CrashWindow window, Random random) throws IOException, InterruptedException {
        List<Member> primaries = primaries();
        Member primary = primaries.get(random.nextInt(primaries.size()));
        machine.network().cut(primary.number(), window.cut(cluster, primary));
        Thread.sleep(CrashWindow.OPEN);
        tell(primary, Victim.PRIMARY, "is killed " + window);
        primary.node().kill();
        boolean replaced = awaitSuccessor(primary);
        machine.network().heal(primary.number()); // not earlier, because the kernel keeps sending the dead process's buffered data
        restart(primary, Victim.PRIMARY);
        return replaced;
    }

    private boolean awaitSuccessor(Member primary) throws InterruptedException {
        for (double end = seconds() + PROMOTION_MOST.toSeconds(); seconds() < end; TimeUnit.MILLISECONDS.sleep(AGAIN_MILLIS)) {
            if (!primaries().contains(primary)) return true;
        }
        return false;
    }

    private List<Member> primaries() {
        return await().atMost(PATIENCE).until(() -> cluster.are(Victim.PRIMARY), known -> !known.isEmpty());
    }

    /** Returns the history of injected faults, one line per event. */
    List<String> told() {
        return copy(told);
    }

    /** Returns the faults that could not be injected and the nodes that exited unexpectedly. Empty for a valid run. */
    List<String> wrong() {
        return copy(wrong);
    }

    private static List<String> copy(List<String> lines) {
        synchronized (lines) {
            return List.copyOf(lines);
        }
    }

    private void befall(Fault fault) throws IOException, InterruptedException {
        var random = new Random(fault.chance());
        for (double end = seconds() + PATIENCE.toSeconds(); seconds() < end; TimeUnit.MILLISECONDS.sleep(AGAIN_MILLIS)) {
            List<Member> candidates = new ArrayList<>(cluster.are(fault.victim()));
            Collections.shuffle(candidates, random);
            for (Member member : candidates) {
                if (!claim(member)) continue;
                try {
                    befall(fault, member, random);
                } finally {
                    release(member);
                }
                return;
            }
        }
        wrong.add("%8.3f s  %s found no healthy %s".formatted(seconds(), fault.kind(), fault.victim()));
    }

    private boolean claim(Member member) {
        synchronized (ailing) {
            return ailing.add(member);
        }
    }

    private void release(Member member) {
        synchronized (ailing) {
            ailing.remove(member);
        }
    }

    private void befall(Fault fault, Member member, Random random) throws IOException, InterruptedException {
        if (!member.node().isAlive()) wrong.add("%8.3f s  %s exited unexpectedly".formatted(seconds(), member.node().name()));
        Duration lasts = Duration.ofMillis(fault.lastsMillis());
        Victim victim = fault.victim();
        switch (fault.kind()) {
            case KILL -> {
                tell(member, victim, "is killed");
                member.node().kill();
                Thread.sleep(lasts);
                restart(member, victim);
            }
            case PAUSE -> during(member, victim, "is paused", lasts, member.node()::pause, member.node()::resume);
            case PARTITION -> {
                Cut cut = cut(member, random);
                during(member, victim, "is partitioned: " + cut, lasts, () -> machine.network().cut(member.number(), cut), () -> machine.network().heal(member.number()));
            }
            case FULL_DISK -> during(member, victim, "has a full disk", lasts, member.disk()::fill, member.disk()::empty);
            case STUCK_DISK -> during(member, victim, "has a stuck disk", lasts, member.disk()::freeze, member.disk()::thaw);
            case SLOW_DISK -> {
                tell(member, victim, "has a slow disk");
                member.disk().slow(lasts);
                tell(member, victim, "no longer has a slow disk");
            }
            case CLOCK_JUMP -> {
                Duration ahead = Duration.ofSeconds(random.nextInt(-JUMP_SECONDS_MOST, JUMP_SECONDS_MOST));
                during(member, victim, "has a clock that is off by " + ahead, lasts, () -> member.clock().set(ahead), () -> member.clock().set(Duration.ZERO));
            }
        }
    }

    private void restart(Member member, Victim victim) throws IOException {
        tell(member, victim, "starts");
        member.node().start().awaitReady();
        tell(member, victim, "is up");
    }

    private void during(Member member, Victim victim, String what, Duration lasts, Lasting begin, Lasting end) throws IOException, InterruptedException {
        tell(member, victim, what);
        begin.run();
        try {
            Thread.sleep(lasts);
        } finally {
            end.run();
        }
        tell(member, victim, "recovered from: " + what);
    }

    /** Chooses a partition: from all nodes and clients, from all nodes only, from its own group, from all nodes of its own kind, or from all nodes of the other kind. */
    private Cut cut(Member member, Random random) {
        boolean coordinates = cluster.coordinators().contains(member);
        List<Member> same = coordinates ? cluster.coordinators() : cluster.shards();
        List<Member> group = coordinates ? same : cluster.group(cluster.groupOf(member));
        int shape = random.nextInt(5);
        List<Member> others = new ArrayList<>(switch (shape) {
            case 0, 1 -> cluster.members();
            case 2 -> group;
            case 3 -> same;
            default -> coordinates ? cluster.shards() : cluster.coordinators();
        });
        others.remove(member);
        Cut.Way way = Cut.Way.values()[random.nextInt(Cut.Way.values().length)];
        return new Cut(others.stream().map(Member::number).toList(), shape == 0, way, random.nextBoolean());
    }

    private double seconds() {
        return (System.nanoTime() - begun) / 1e9;
    }

    private void tell(Member member, Victim victim, String what) {
        told.add("%8.3f s  %s (%s) %s".formatted(seconds(), member.node().name(), victim, what));
    }
}
