package io.lynse.tests.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.process.Repository;
import io.lynse.tests.linearizability.Checker.Verdict;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;

/**
 * Checks that the metadata of three owners stays linearizable while owners are killed, paused and
 * partitioned. {@code -Dlynse.seeds=N} runs N consecutive seeds starting at {@code -Dlynse.seed=S}.
 *
 * <p>A seed determines the calls and the faults but not the timing, so a failing seed may pass the
 * next time. The history is therefore kept in {@code target/processes/linearizability-SEED}.
 */
class LinearizabilityRun {

    private static final long FIRST_SEED = Long.getLong("lynse.seed", 1);
    private static final int SEEDS = Integer.getInteger("lynse.seeds", 1);
    private static final int FAULTS_OF_EACH_KIND = Integer.getInteger("lynse.faults", 3);

    @Test
    void metadataIsLinearizable() throws Exception {
        int passed = 0;
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            String failure = runSeed(seed);
            if (failure == null) {
                passed++;
            } else {
                System.out.println("seed " + seed + ": " + failure);
            }
        }
        System.out.println(passed + " passed, " + (SEEDS - passed) + " failed");
        assertThat(passed).isEqualTo(SEEDS);
    }

    /** Runs one seed. Returns a description of the failure, or null if it passed. */
    private static @Nullable String runSeed(long seed) throws IOException, InterruptedException {
        Path directory = Repository.freshDirectory("linearizability-" + seed);
        long start = System.nanoTime();
        LinearizabilityTrial.Result record;
        try {
            record = LinearizabilityTrial.run(seed, FAULTS_OF_EACH_KIND, directory);
        } catch (RuntimeException | AssertionError failed) {
            failed.printStackTrace(System.out);
            return failed.toString();
        }
        long runEnd = System.nanoTime();

        String failure = record.check(directory).orElse(null);
        System.out.printf(
                Locale.ROOT,
                "seed %d: %s; run %.1f s, checked %.1f s%n",
                seed,
                record.summary(),
                (runEnd - start) / 1e9,
                (System.nanoTime() - runEnd) / 1e9);
        return failure != null ? failure : findUndetectedMutation(record.history(), seed);
    }

    /**
     * Checks that the checker rejects mutations of this history. Otherwise, passing would prove
     * nothing.
     */
    private static @Nullable String findUndetectedMutation(CallHistory history, long seed) {
        for (Mutation mutation : Mutation.values()) {
            Optional<CallHistory> mutated =
                    mutation.apply(history, new Random(seed))
                            .map(operations -> new CallHistory(history.initial(), operations));
            if (mutated.isPresent() && mutated.get().check() instanceof Verdict.Linearizable) {
                return "the checker accepted a mutated history: " + mutation;
            }
        }
        return null;
    }
}
