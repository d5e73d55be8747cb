package io.lynse.tests.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.process.Repository;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Checks that no acknowledged write is lost under any fault. {@code -Dlynse.runs=N} performs N runs
 * of {@code -Dlynse.seconds=60} each, with consecutive seeds starting at {@code -Dlynse.seed=S}.
 *
 * <p>The runs share one cluster, whose metadata has the maximum size. Each run also verifies the
 * data of the earlier ones. After a failed run, the next one starts a new cluster. A seed
 * determines the faults but not the timing. Logs and the fault history are kept in {@code
 * target/processes/faults-SEED}, named after the cluster's first run.
 */
class FaultsRun {

    private static final int RUNS = Integer.getInteger("lynse.runs", 1);
    private static final long FIRST_SEED = Long.getLong("lynse.seed", 1);
    private static final Duration RUN_DURATION =
            Duration.ofSeconds(Integer.getInteger("lynse.seconds", 60));

    /** Verification reads all rows in one request, so the result limit is disabled. */
    private static final List<String> COORDINATOR_FLAGS =
            List.of("--request-timeout-secs", "10", "--max-top-k", "0");

    private static final boolean CI = "true".equals(System.getenv("CI"));

    @Test
    void nothingAcknowledgedIsLost() throws Exception {
        int passed = 0;
        long seed = FIRST_SEED;
        while (seed < FIRST_SEED + RUNS) {
            Path directory = directory(seed);
            try (var environment = new FaultEnvironment(directory, LiveCluster.NODES);
                    var cluster =
                            new LiveCluster(
                                    environment, directory, Member.SMALL_JVM, COORDINATOR_FLAGS)) {
                environment
                        .skippedFaults()
                        .forEach((kind, reason) ->
                                System.out.println("skipped: " + kind + ": " + reason));
                if (CI) {
                    assertThat(environment.skippedFaults())
                            .as(
                                    "faults that this machine does not support, although CI=true"
                                            + " requires all")
                            .isEmpty();
                }
                cluster.start();
                FullMetadata.fill(cluster.leader().node().api());
                boolean lastPassed = true;
                for (; lastPassed && seed < FIRST_SEED + RUNS; seed++) {
                    lastPassed = passes(environment, cluster, seed, directory);
                    if (lastPassed) passed++;
                }
            }
        }
        System.out.println(passed + " passed, " + (RUNS - passed) + " failed");
        assertThat(passed).isEqualTo(RUNS);
    }

    private static Path directory(long seed) throws IOException {
        String name = "faults-" + seed;
        LoopDisk.unmountBelow(
                Repository.root().resolve("tests/cluster/target/processes").resolve(name));
        return Repository.freshDirectory(name);
    }

    private static boolean passes(
            FaultEnvironment environment, LiveCluster cluster, long seed, Path directory)
            throws IOException, InterruptedException {
        long start = System.nanoTime();
        FaultTrial.Result verdict = new FaultTrial(environment, cluster, seed).run(RUN_DURATION);
        System.out.printf(
                Locale.ROOT,
                "seed %d: %s; %.0f s%n",
                seed,
                verdict.summary(),
                (System.nanoTime() - start) / 1e9);
        Files.write(
                directory.resolve("run-" + seed + ".txt"),
                Stream.of(List.of(verdict.summary()), verdict.faults(), verdict.violations())
                        .flatMap(List::stream)
                        .toList());
        verdict.violations()
                .forEach(violation -> System.out.println("seed " + seed + ": " + violation));
        return verdict.violations().isEmpty();
    }
}
