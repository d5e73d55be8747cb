package io.lynse.tests.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.process.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that no acknowledged write is lost under any fault. {@code -Dlynse.runs=N} performs N runs of {@code -Dlynse.seconds=60} each, with consecutive seeds starting at {@code -Dlynse.seed=S}.
 *
 * <p>The runs share one cluster, so each run also verifies the data of the earlier ones. After a failed run, the next one starts a new cluster. A seed determines the faults but not the timing. Logs and the fault history are kept in {@code target/processes/faults-SEED}, named after the cluster's first run.
 */
class FaultsRun {

    private static final int RUNS = Integer.getInteger("lynse.runs", 1);
    private static final long FIRST = Long.getLong("lynse.seed", 1);
    private static final Duration LENGTH = Duration.ofSeconds(Integer.getInteger("lynse.seconds", 60));
    /** Verification reads all rows in one request, so the result limit is disabled. */
    private static final List<String> COORDINATORS = List.of("--request-timeout-secs", "10", "--max-top-k", "0");
    private static final boolean CI = "true".equals(System.getenv("CI"));

    @Test
    void nothingAcknowledgedIsLost() throws Exception {
        int passed = 0;
        long seed = FIRST;
        while (seed < FIRST + RUNS) {
            Path folder = folder(seed);
            try (var machine = new Machine(folder, LiveCluster.NODES); var cluster = new LiveCluster(machine, folder, Member.SMALL_JVM, COORDINATORS)) {
                machine.skipped().forEach((kind, reason) -> System.out.println("skipped: " + kind + ": " + reason));
                if (CI) assertThat(machine.skipped()).as("faults that this machine does not support, although CI=true requires all").isEmpty();
                cluster.start();
                boolean well = true;
                for (; well && seed < FIRST + RUNS; seed++) {
                    well = passes(machine, cluster, seed, folder);
                    if (well) passed++;
                }
            }
        }
        System.out.println(passed + " passed, " + (RUNS - passed) + " failed");
        assertThat(passed).isEqualTo(RUNS);
    }

    private static Path folder(long seed) throws IOException {
        String name = "faults-" + seed;
        Disk.unmountBelow(Repository.root().resolve("lynse-cluster-tests/target/processes").resolve(name));
        return Repository.freshFolder(name);
    }

    private static boolean passes(Machine machine, LiveCluster cluster, long seed, Path folder) throws IOException, InterruptedException {
        long begun = System.nanoTime();
        FaultTrial.Verdict verdict = new FaultTrial(machine, cluster, seed).run(LENGTH);
        System.out.printf("seed %d: %s; %.0f s%n", seed, verdict.summary(), (System.nanoTime() - begun) / 1e9);
        Files.write(folder.resolve("run-" + seed + ".txt"), Stream.of(List.of(verdict.summary()), verdict.faults(), verdict.broken()).flatMap(List::stream).toList());
        verdict.broken().forEach(broken -> System.out.println("seed " + seed + ": " + broken));
        return verdict.broken().isEmpty();
    }
}
