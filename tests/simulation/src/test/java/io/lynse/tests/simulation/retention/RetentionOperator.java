package io.lynse.tests.simulation.retention;

import static io.lynse.tests.simulation.retention.RetentionSimulation.MINUTE;

import io.lynse.tests.simulation.RandomSource;
import io.lynse.tests.simulation.World;
import io.lynse.tests.simulation.retention.RetentionNode.File;
import io.lynse.tests.simulation.retention.RetentionSimulation.Count;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/**
 * An operator who starts nodes with wrong files and clocks, and changes the retention. Nodes also
 * crash and are isolated. At most one wall clock is wrong at a time.
 */
final class RetentionOperator {

    private enum Kind {
        OTHER_FILE,
        WRONG_CLOCK,
        CRASH,
        CRASH_MANY,
        ISOLATE,
        WIPE,
        JOIN,
        FORGET,
        CHANGE_ALL_FILES,
        SET_RETENTION,
        ACCEPT_CLOCK
    }

    private static final List<Duration> RETENTIONS =
            List.of(
                    Duration.ofSeconds(5),
                    Duration.ofMinutes(10),
                    Duration.ofMinutes(20),
                    Duration.ofMinutes(40));

    /** The scales of a clock's error, from below the tolerated skew to a wrong year. */
    private static final List<Duration> CLOCK_ERRORS =
            List.of(
                    Duration.ofMinutes(2),
                    Duration.ofHours(1),
                    Duration.ofDays(1),
                    Duration.ofDays(3_650));

    private static final long INTERVAL_MAX = 8 * MINUTE;
    private static final long DURATION_MAX = 30 * MINUTE;
    private static final int NODES_MIN = 2;
    private static final int NODES_MAX = 5;

    private final RetentionSimulation cluster;
    private final World world;
    private final RandomSource random;
    private final List<Kind> kinds;
    private boolean stopped;

    /** Creates the nodes, and schedules the first mistakes. */
    RetentionOperator(RetentionSimulation cluster) {
        this.cluster = cluster;
        world = cluster.world;
        random = world.randomSource("retention operator");
        kinds =
                Arrays.stream(Kind.values())
                        .filter(kind -> kind == Kind.CRASH || random.chance(0.7))
                        .toList();
        var file = new File(pick(RETENTIONS.subList(1, RETENTIONS.size())), 64);
        for (int n = NODES_MIN + random.below(NODES_MAX - NODES_MIN + 1); n > 0; n--) {
            RetentionNode node = cluster.addNode(file);
            after(random.chance(0.2) ? duration() : 0, () -> restart(node, node.file));
        }
        // Some mistakes precede the first start, when nothing is recorded yet.
        if (random.chance(0.3)) pick(cluster.nodes).file = otherFile();
        if (random.chance(0.3)) setWrongClock(pick(cluster.nodes));
        after(random.between(0, INTERVAL_MAX), this::actPeriodically);
    }

    /** Ends the isolations and corrects the clock. */
    void stop() {
        stopped = true;
        for (RetentionNode node : cluster.nodes) {
            node.isolated = false;
            node.clockErrorMillis = 0;
        }
    }

    private void actPeriodically() {
        Kind kind = pick(kinds);
        RetentionNode node = pick(cluster.nodes);
        world.trace(72, () -> "operator: " + kind + " " + node.name);
        switch (kind) {
            case OTHER_FILE -> {
                File before = node.file;
                cluster.restartWith(node, otherFile());
                if (random.chance(0.7)) after(duration(), () -> restart(node, before));
            }
            case WRONG_CLOCK -> {
                setWrongClock(node);
                if (random.chance(0.7)) cluster.restartWith(node, node.file);
            }
            case CRASH -> crash(node);
            case CRASH_MANY ->
                    cluster.nodes.stream().filter(_ -> random.chance(0.8)).forEach(this::crash);
            case ISOLATE -> {
                node.isolated = true;
                after(duration(), () -> node.isolated = false);
            }
            case WIPE -> {
                node.wipe();
                crash(node);
                cluster.count(Count.WIPE);
            }
            case JOIN -> join(random.chance(0.5) ? node.file : otherFile());
            case FORGET -> forget(node);
            case CHANGE_ALL_FILES -> changeAllFiles(pick(RETENTIONS));
            case SET_RETENTION -> cluster.setRetention(pick(RETENTIONS));
            case ACCEPT_CLOCK -> cluster.acceptClock();
        }
        after(random.between(0, INTERVAL_MAX), this::actPeriodically);
    }

    private File otherFile() {
        cluster.count(Count.OTHER_RETENTION);
        boolean otherPartitions = random.chance(0.5);
        if (otherPartitions) cluster.count(Count.OTHER_PARTITION_COUNT);
        return new File(random.chance(0.2) ? null : pick(RETENTIONS), otherPartitions ? 8 : 64);
    }

    private void setWrongClock(RetentionNode node) {
        cluster.nodes.forEach(other -> other.clockErrorMillis = 0);
        long scaleMillis = pick(CLOCK_ERRORS).toMillis();
        node.clockErrorMillis = random.between(-scaleMillis, scaleMillis);
        world.trace(73, () -> node.name + " is off by " + Duration.ofMillis(node.clockErrorMillis));
        cluster.count(node.clockErrorMillis > 0 ? Count.CLOCK_AHEAD : Count.CLOCK_BEHIND);
    }

    private void join(File file) {
        if (cluster.nodes.size() == NODES_MAX) return;
        RetentionNode node = cluster.addNode(file);
        if (random.chance(0.3)) setWrongClock(node);
        node.start();
        cluster.count(Count.JOIN);
    }

    private void forget(RetentionNode node) {
        if (cluster.nodes.size() == NODES_MIN) return;
        cluster.forget(node);
        cluster.count(Count.FORGET);
    }

    private void changeAllFiles(Duration retention) {
        for (RetentionNode node : cluster.nodes) {
            after(
                    random.between(0, 5 * MINUTE),
                    () -> restart(node, new File(retention, node.file.partitionCount())));
        }
    }

    private void crash(RetentionNode node) {
        node.crash();
        after(duration(), () -> restart(node, node.file));
    }

    private void restart(RetentionNode node, File file) {
        if (cluster.nodes.contains(node)) cluster.restartWith(node, file);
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
