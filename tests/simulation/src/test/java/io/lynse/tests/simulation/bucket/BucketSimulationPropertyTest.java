package io.lynse.tests.simulation.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.tests.oracle.Violation;

import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.TreeMap;

/**
 * Checks that no seed violates an invariant of the object store. {@code -Dlynse.seeds=N} runs N
 * consecutive seeds starting at {@code -Dlynse.seed=S}. {@code -Dlynse.trace=true} prints the
 * trace.
 */
class BucketSimulationPropertyTest {

    private static final long FIRST_SEED = Long.getLong("lynse.seed", 1);
    private static final int SEEDS = Integer.getInteger("lynse.seeds", 30);
    private static final boolean TRACE = Boolean.getBoolean("lynse.trace");

    private final Map<String, Long> totals = new TreeMap<>();

    @Test
    void noInvariantIsViolated() {
        var failures = new TreeMap<Long, RuntimeException>();
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            try {
                count(BucketSimulation.run(seed, new BucketBug(), TRACE));
            } catch (RuntimeException failure) {
                failures.put(seed, failure);
                System.out.println("seed " + seed + ": " + failure);
                if (!(failure instanceof Violation)) failure.printStackTrace(System.out);
            }
        }
        totals.forEach((label, total) -> System.out.printf("%-42s total %d%n", label, total));
        System.out.println(
                "bucket: " + (SEEDS - failures.size()) + " passed, " + failures.size() + " failed");
        assertThat(failures.keySet()).as("failed seeds").isEmpty();
        if (SEEDS < 30) return; // too few seeds for a meaningful total
        totals.forEach((label, total) -> assertThat(total).as(label).isGreaterThan(SEEDS / 4));
    }

    @Test
    void runIsDeterministic() {
        assertThat(hash(1)).isEqualTo(hash(1)).isNotEqualTo(hash(2));
    }

    private static long hash(long seed) {
        return BucketSimulation.run(seed, new BucketBug(), false).world.hash();
    }

    private void count(BucketSimulation run) {
        totals.merge("faults", run.world.counts.faults, Long::sum);
        totals.merge("forced promotions and group restores", run.rollbacks, Long::sum);
        totals.merge("restore points", run.oracle.manifests, Long::sum);
        totals.merge("manifests of deposed primaries", run.deposedUploads, Long::sum);
        totals.merge("backups", run.oracle.backups, Long::sum);
        totals.merge("files reused by a later epoch", run.oracle.inheritedFiles, Long::sum);
        totals.merge("drills", run.drills, Long::sum);
        totals.merge("clones", run.clone.starts, Long::sum);
        totals.merge("lost blocks", run.lostBlocks, Long::sum);
        totals.merge("lost block lists", (long) run.oracle.lostListKeys().size(), Long::sum);
        totals.merge("late writes", run.bucket.lateWrites, Long::sum);
        totals.merge("deleted objects", run.bucket.deletions, Long::sum);
    }
}
