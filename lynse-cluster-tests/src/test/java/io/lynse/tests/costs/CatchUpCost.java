package io.lynse.tests.costs;

import io.lynse.testkit.process.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * How soon a replica is level that was killed and missed many rows, while clients go on writing: from the log, and, where the log was not kept for so
 * long, from its primary's files. Time counts from the start of its process.
 */
final class CatchUpCost implements Part {

    private static final int STEPS = 4;
    private static final int STEP_ROWS = Math.ceilDiv(Integer.getInteger("lynse.missed", 100_000), STEPS * RowLoader.BATCH) * RowLoader.BATCH;
    private static final int WRITES_PER_SECOND = 200;
    /** A cluster that loses a replica has served for a while: only the one that comes back is to be cold. It misses what is written then, too. */
    private static final int WARM_UP_SECONDS = Integer.getInteger("lynse.warm-up-seconds", 60);
    private static final double BAR_SECONDS = 30;
    private static final String BY_FILES = "copy replaced by fetched files";

    /** A return. @param ratio of the writes that were to be made meanwhile, and were */
    private record Return(double seconds, double ratio, boolean byFiles) {}

    @Override
    public List<Measurement> measure(Path folder) throws IOException, InterruptedException {
        Return log = comeBack(folder.resolve("log"), Map.of());
        // Four gigabytes are kept by default. What is measured is the way, not how long it takes to write so much.
        Return files = comeBack(folder.resolve("files"), Map.of("LYNSE_LOG_FOLLOWER_BYTES", "16MB"));
        return List.of(
                Measurement.atMost(BAR_SECONDS, "%,d rows missed, %d writes per second: level again after".formatted(STEPS * STEP_ROWS, WRITES_PER_SECOND), log.seconds, "s"),
                Measurement.atMost(0, "copies by files for that", log.byFiles ? 1 : 0, ""),
                Measurement.atLeast(90, "of those writes were made in time", 100 * log.ratio, "%"),
                Measurement.told("the same where the log was not kept: level again after", files.seconds, "s"),
                Measurement.atLeast(1, "copies by files for that", files.byFiles ? 1 : 0, ""));
    }

    private static Return comeBack(Path folder, Map<String, String> settings) throws IOException, InterruptedException {
        try (var cluster = new ServerCluster(folder, 1, 2, settings)) {
            RowLoader rows = RowLoader.fresh(cluster, "missed");
            Node replica = cluster.shards().getLast();
            rows.fill(0, RowLoader.BATCH);
            replica.kill();
            for (int step = 0; step < STEPS; step++) {
                rows.fill(RowLoader.BATCH + step * STEP_ROWS, STEP_ROWS);
                rows.post("/checkpoint", Map.of()).orFail("checkpoint"); // the log is cut behind one
            }
            try (var writes = new SteadyWrites(rows, WRITES_PER_SECOND)) {
                writes.awaitSteady();
                TimeUnit.SECONDS.sleep(WARM_UP_SECONDS);
                long begun = System.nanoTime();
                replica.start();
                cluster.awaitWhole();
                cluster.awaitApplied(replica);
                double seconds = (System.nanoTime() - begun) / 1e9;
                return new Return(seconds, writes.ratioSince(begun), replica.output().contains(BY_FILES));
            }
        }
    }
}
