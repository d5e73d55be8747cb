package io.lynse.tests.costs;

import io.lynse.testkit.process.Node;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Measures how long a killed replica that missed many rows takes to catch up while clients keep
 * writing. It covers both catching up from the log and, if the log was trimmed, a rebuild from a
 * checkpoint. Time is measured from the start of the replica's process.
 */
final class CatchUpCost implements Benchmark {

    private static final int STEPS = 4;
    private static final int STEP_ROWS =
            Math.ceilDiv(Integer.getInteger("lynse.missed", 100_000), STEPS * RowLoader.BATCH)
                    * RowLoader.BATCH;
    private static final int WRITES_PER_SECOND = 200;

    /**
     * In production the cluster is warm when it loses a replica, so only the returning replica
     * should be cold. The replica also misses the warm-up writes.
     */
    private static final int WARM_UP_SECONDS = Integer.getInteger("lynse.warm-up-seconds", 60);

    private static final double TARGET_SECONDS = 30;
    private static final String REBUILD_LOG_MESSAGE =
            "installed snapshot, replacing the local data";

    /**
     * The result of one recovery.
     *
     * @param ratio the fraction of the scheduled writes that completed during the recovery
     */
    private record Recovery(double seconds, double ratio, boolean rebuilt) {}

    @Override
    public List<Measurement> measure(Path directory) throws IOException, InterruptedException {
        Recovery fromLog = recoverReplica(directory.resolve("log"), Map.of());
        // The default retention is 4 GB. Lower it to force a rebuild without having to write that
        // much.
        Recovery fromCheckpoint =
                recoverReplica(
                        directory.resolve("files"), Map.of("LYNSE_LOG_FOLLOWER_BYTES", "16MB"));
        return List.of(
                Measurement.atMost(
                        TARGET_SECONDS,
                        String.format(
                                Locale.ROOT,
                                "%,d rows missed, %d writes per second: time to catch up",
                                STEPS * STEP_ROWS,
                                WRITES_PER_SECOND),
                        fromLog.seconds,
                        "s"),
                Measurement.atMost(0, "rebuilds from a snapshot", fromLog.rebuilt ? 1 : 0, ""),
                Measurement.atLeast(
                        90, "scheduled writes completed on time", 100 * fromLog.ratio, "%"),
                Measurement.informational(
                        "with the log trimmed: time to catch up", fromCheckpoint.seconds, "s"),
                Measurement.atLeast(
                        1, "rebuilds from a snapshot", fromCheckpoint.rebuilt ? 1 : 0, ""));
    }

    private static Recovery recoverReplica(Path directory, Map<String, String> settings)
            throws IOException, InterruptedException {
        try (var cluster = new ServerCluster(directory, 1, 2, settings)) {
            RowLoader rows = RowLoader.recreate(cluster, "missed");
            Node replica = cluster.shards().getLast();
            rows.addRows(0, RowLoader.BATCH);
            replica.kill();
            for (int step = 0; step < STEPS; step++) {
                rows.addRows(RowLoader.BATCH + step * STEP_ROWS, STEP_ROWS);
                // Allows the log to be trimmed.
                rows.post("/checkpoint", Map.of()).orFail("checkpoint");
            }
            try (var writes = new SteadyWrites(rows, WRITES_PER_SECOND)) {
                writes.awaitSteady();
                TimeUnit.SECONDS.sleep(WARM_UP_SECONDS);
                long start = System.nanoTime();
                replica.start();
                cluster.awaitHealthy();
                cluster.awaitApplied(replica);
                double seconds = (System.nanoTime() - start) / 1e9;
                return new Recovery(
                        seconds,
                        writes.ratioSince(start),
                        replica.output().contains(REBUILD_LOG_MESSAGE));
            }
        }
    }
}
