package io.lynse.tests.simulation.retention;

import io.lynse.maintenance.retention.LogSettingsPolicy;
import io.lynse.maintenance.retention.RetentionClock;
import io.lynse.maintenance.retention.SettingsReport;
import io.lynse.maintenance.retention.SettingsSurvey;
import io.lynse.model.logs.LogSettings;
import io.lynse.tests.oracle.Violation;
import io.lynse.tests.simulation.RandomSource;
import io.lynse.tests.simulation.World;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * One run of equal nodes that store and expire log events, while an operator makes mistakes. The
 * production {@link LogSettingsPolicy} and {@link RetentionClock} make every decision. The metadata
 * is one register, and any running node can be the leader, even an isolated one.
 */
public final class RetentionSimulation {

    /** The events that a run counts. */
    public enum Count {
        OTHER_RETENTION,
        OTHER_PARTITION_COUNT,
        CLOCK_AHEAD,
        CLOCK_BEHIND,
        LEADER_WITH_SHORTER_RETENTION,
        LEADER_WITH_CLOCK_AHEAD,
        EVENT_FROM_CLOCK_BEHIND,
        WIPE,
        JOIN,
        FORGET,
        CHANGE_BY_FILES,
        CHANGE_BY_COMMAND,
        CLOCK_ACCEPTED,
        EVENT_EXPIRED
    }

    /** The largest error of a correct clock. */
    static final long DRIFT_MAX_MILLIS = 2_000;

    static final long MINUTE = 60 * World.SECOND;

    private static final long START_MILLIS = Instant.parse("2030-01-01T00:00:00Z").toEpochMilli();
    private static final long INTERVAL = 15 * World.SECOND;
    private static final long MISTAKE_PERIOD = 90 * MINUTE;

    /** The time in which the retention clocks make up for one day and the longest downtime. */
    private static final long CATCH_UP_TIME_MAX = 30 * MINUTE;

    /** No earlier file or command has this value. */
    private static final Duration LAST_RETENTION = Duration.ofMinutes(7);

    final World world;
    final List<RetentionNode> nodes = new ArrayList<>();
    private final RetentionBug bug;
    private final RandomSource random;
    private final RetentionOracle oracle = new RetentionOracle(this);
    private final Map<Count, Integer> counts = new EnumMap<>(Count.class);
    private @Nullable LogSettings recorded;
    private @Nullable RetentionNode leader;
    private boolean metadataFails = true;
    private int nodesAdded;

    private RetentionSimulation(World world, RetentionBug bug) {
        this.world = world;
        this.bug = bug;
        random = world.randomSource("retention simulation");
    }

    /**
     * Runs one seed.
     *
     * @throws Violation if an invariant is violated
     */
    public static RetentionSimulation run(long seed, RetentionBug bug, boolean printTrace) {
        var cluster = new RetentionSimulation(new World(seed, printTrace), bug);
        var operator = new RetentionOperator(cluster);
        cluster.world.schedule(0, cluster::runPeriodically);
        cluster.runFor(MISTAKE_PERIOD);
        operator.stop();
        cluster.checkRecovery();
        return cluster;
    }

    Map<Count, Integer> counts() {
        return counts;
    }

    void count(Count event) {
        counts.merge(event, 1, Integer::sum);
    }

    long trueMillis() {
        return START_MILLIS + world.now() / World.MILLI;
    }

    @Nullable LogSettings recorded() {
        return recorded;
    }

    RetentionNode addNode(RetentionNode.File file) {
        long driftMillis = random.between(-DRIFT_MAX_MILLIS, DRIFT_MAX_MILLIS);
        var node = new RetentionNode(this, "n" + ++nodesAdded, file, driftMillis);
        nodes.add(node);
        oracle.onFileChanged();
        return node;
    }

    void forget(RetentionNode node) {
        node.crash();
        nodes.remove(node);
        oracle.onFileChanged();
    }

    void restartWith(RetentionNode node, RetentionNode.File file) {
        world.trace(70, () -> node.name + " restarts with " + file);
        node.crash();
        if (!file.equals(node.file)) oracle.onFileChanged();
        node.file = file;
        node.start();
    }

    SettingsSurvey surveyBy(RetentionNode self) {
        return new SettingsSurvey(
                nodes.stream().map(node -> node.name).toList(),
                nodes.stream()
                        .filter(node ->
                                node.equals(self)
                                        || (node.isRunning() && !node.isolated && !self.isolated))
                        .map(RetentionNode::report)
                        .toList(),
                SettingsSurvey.NodeRegistry.PERMANENT);
    }

    /** Runs {@code lynse retention set}. */
    void setRetention(Duration retention) {
        if (leader == null || !leader.isRunning()) return;
        leader.refreshSurvey();
        record(LogSettingsPolicy.commanded(recorded, leader.survey(), retention));
        oracle.onCommand();
        count(Count.CHANGE_BY_COMMAND);
    }

    /** Runs {@code lynse retention accept-clock}, if the time that it shows is right. */
    void acceptClock() {
        if (recorded == null || leader == null || !leader.isRunning()) return;
        leader.refreshSurvey();
        if (Math.abs(leader.survey().agreedMillis() - trueMillis()) > DRIFT_MAX_MILLIS) return;
        record(recorded.withAcceptedClock(leader.survey().agreedMillis()));
        count(Count.CLOCK_ACCEPTED);
    }

    private void checkRecovery() {
        metadataFails = false;
        for (RetentionNode node : nodes)
            restartWith(node, new RetentionNode.File(LAST_RETENTION, node.file.partitionCount()));
        runFor(2 * INTERVAL);
        if (recorded == null || !recorded.retention().equals(LAST_RETENTION))
            throw new Violation("a change in all files takes effect", String.valueOf(recorded));
        long endMillis = trueMillis();
        long deadline = world.now() + LAST_RETENTION.toNanos() + CATCH_UP_TIME_MAX;
        while (oracle.storesEventBefore(endMillis)) {
            if (world.now() > deadline)
                throw new Violation(
                        "events expire in the end",
                        "the nodes report " + nodes.getFirst().survey().reports());
            runFor(MINUTE);
        }
    }

    private void runFor(long nanos) {
        world.runUntil(world.now() + nanos);
    }

    private void runPeriodically() {
        world.schedule(INTERVAL, this::runPeriodically);
        List<RetentionNode> running = nodes.stream().filter(RetentionNode::isRunning).toList();
        if (running.isEmpty()) return;
        for (RetentionNode node : running) {
            node.refreshSurvey();
            node.advanceClock(recorded);
        }
        if (leader == null || !running.contains(leader) || random.chance(0.05))
            leader = running.get(random.below(running.size()));
        lead(leader);
        RetentionNode receiver = running.get(random.below(running.size()));
        world.schedule(random.between(0, INTERVAL), () -> ingest(receiver));
    }

    private void lead(RetentionNode node) {
        SettingsSurvey survey = node.survey();
        if (!metadataFails || random.chance(0.5)) {
            bug.change(recorded, survey)
                    .ifPresent(next -> {
                        oracle.checkAgreement(next);
                        record(next);
                    });
        }
        RetentionClock clock = node.clock();
        if (clock == null) return;
        SettingsReport own = node.report();
        if (node.clockErrorMillis > 0) count(Count.LEADER_WITH_CLOCK_AHEAD);
        if (own.retention() != null
                && recorded != null
                && own.retention().compareTo(recorded.retention()) < 0)
            count(Count.LEADER_WITH_SHORTER_RETENTION);
        bug.retentionForExpiry(recorded, survey, own)
                .ifPresent(retention ->
                        oracle.expire(bug.cutoffMillis(clock, survey, retention, own)));
    }

    /** A write needs a replica, so a node that reaches no other node acknowledges none. */
    private void ingest(RetentionNode node) {
        if (!node.isRunning() || node.survey().reports().size() == 1) return;
        if (node.clockErrorMillis < 0) count(Count.EVENT_FROM_CLOCK_BEHIND);
        oracle.onStored(
                node,
                bug.arrivalMillis(
                        node.survey(), node.report().clockMillis(), node.surveyAgeMillis()));
    }

    private void record(LogSettings next) {
        world.trace(71, () -> "metadata: " + next);
        oracle.checkPartitionCount(next);
        recorded = next;
    }
}
