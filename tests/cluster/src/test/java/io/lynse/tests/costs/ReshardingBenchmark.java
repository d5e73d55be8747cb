package io.lynse.tests.costs;

import static io.lynse.tests.costs.TimedWrites.percentile;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.Repository;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Measures how long writes pause when a collection widens from one shard group to three. */
final class ReshardingBenchmark implements Benchmark {

    private static final int NODES = 3;
    private static final int ROWS = Integer.getInteger("lynse.rows", 200_000);
    private static final String INDEX = System.getProperty("lynse.index", "");
    private static final Duration WARM_UP =
            Duration.ofSeconds(Integer.getInteger("lynse.reshard-warm-up-seconds", 20));
    private static final int ROWS_PER_WRITE = 10;
    private static final Duration WRITE_INTERVAL = Duration.ofMillis(20);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final Duration TIMEOUT = Duration.ofMinutes(30);

    /** Covers the first writes to the new generation. */
    private static final Duration AFTER_SWITCH = Duration.ofSeconds(3);

    private static final Set<String> STAGES_BEFORE_SWITCH =
            Set.of("starting", "copying", "indexing", "catching_up");
    private static final double PAUSE_MILLIS_MAX = 2_000;

    /** A period that contains the switch, with times from {@link System#nanoTime}. */
    private record Switch(long start, long end) {}

    @Override
    public List<Measurement> measure(Path directory) throws IOException, InterruptedException {
        try (var cluster =
                new EqualCluster(
                        Files.createDirectories(directory),
                        NODES,
                        NODES,
                        ServerCluster.PRODUCTION_JVM)) {
            List<Api> apis =
                    cluster.start().nodes().stream()
                            .map(node -> node.api().withTimeout(TIMEOUT))
                            .toList();
            RowLoader rows = RowLoader.recreate(apis, "reshard", 1);
            rows.addRows(0, ROWS);
            if (!INDEX.isEmpty())
                rows.post("/build_index", Map.of("index_mode", INDEX)).orFail("build_index");
            List<Measurement> measurements = reshardUnderWrites(rows);
            assertThat(rows.groupCount()).as("groups of the collection").isEqualTo(NODES);
            assertThat(rows.post("/count", Map.of()).orFail("count").params().path("count").asInt())
                    .isEqualTo(ROWS);
            return measurements;
        } finally {
            Repository.deleteAll(directory.resolve("data"));
        }
    }

    private static List<Measurement> reshardUnderWrites(RowLoader rows)
            throws IOException, InterruptedException {
        try (var writes = new TimedWrites(rows, ROWS_PER_WRITE, ROWS, WRITE_INTERVAL)) {
            Thread.sleep(WARM_UP);
            long start = System.nanoTime();
            rows.post("/cluster/reshard", Map.of("shards", NODES)).orFail("reshard");
            Switch period = awaitSwitch(rows.apis().getFirst(), start);
            Thread.sleep(AFTER_SWITCH);
            double pause = writes.millisBetween(period.start(), System.nanoTime()).getLast();
            List<Double> before = writes.millisBetween(start - WARM_UP.toNanos() / 2, start);
            List<Double> during = writes.millisBetween(start, period.end());
            double seconds = (period.end() - start) / 1e9;
            return List.of(
                    Measurement.informational(
                            "rows of " + RowLoader.DIMENSION + " dimensions", ROWS, ""),
                    Measurement.informational("time until the switch", seconds, "s"),
                    Measurement.informational(
                            "rows written per second meanwhile",
                            ROWS_PER_WRITE * during.size() / seconds,
                            ""),
                    Measurement.informational(
                            "median write before the resharding", percentile(before, 50), "ms"),
                    Measurement.informational(
                            "longest write before the resharding", before.getLast(), "ms"),
                    Measurement.informational(
                            "median write during the resharding", percentile(during, 50), "ms"),
                    Measurement.informational(
                            "longest write during the resharding", during.getLast(), "ms"),
                    Measurement.atMost(
                            PAUSE_MILLIS_MAX, "longest write at the switch", pause, "ms"),
                    Measurement.informational("repeated requests", writes.retries(), ""));
        }
    }

    /** Returns the period from the last poll before any seal to the first poll after the switch. */
    private static Switch awaitSwitch(Api api, long start)
            throws IOException, InterruptedException {
        long unsealedAt = start;
        boolean mayBeSealed = false;
        while (true) {
            long polledAt = System.nanoTime();
            JsonNode running =
                    api.get("/cluster/reshard").orFail("reshard").params().required("reshardings");
            JsonNode resharding = running.path(0);
            if (running.isEmpty() || resharding.required("switched").asBoolean())
                return new Switch(unsealedAt, System.nanoTime());
            mayBeSealed |= !STAGES_BEFORE_SWITCH.contains(resharding.required("stage").asString());
            if (!mayBeSealed) unsealedAt = polledAt;
            if (polledAt - start > TIMEOUT.toNanos())
                throw new IOException("the resharding has not switched: " + resharding);
            Thread.sleep(POLL_INTERVAL);
        }
    }
}
