package io.lynse.tests.restore.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.process.Repository;

import org.junit.jupiter.api.Test;

import java.time.Instant;

/**
 * Runs {@code -Dlynse.seeds} seeds of the restore oracle on real processes, from {@code
 * -Dlynse.seed}.
 */
class RestoreOracleRun {
    private static final int DEFAULT_SEEDS = 20;

    @Test
    void everyRowMatchesTheModelOrItsLossIsReported() throws Exception {
        long first = Long.getLong("lynse.seed", 1);
        int seeds = Integer.getInteger("lynse.seeds", DEFAULT_SEEDS);
        var store = new FaultyDirectoryStore(Repository.freshDirectory("restore-oracle-store"));
        try (var driver = new RestoreDriver("restore-oracle", store)) {
            driver.start();
            for (long seed = first; seed < first + seeds; seed++) {
                System.out.printf("seed %d starts at %s%n", seed, Instant.now());
                driver.run(seed);
            }
            System.out.printf("%d seeds passed: %s%n", seeds, driver.counts());
            if (seeds >= DEFAULT_SEEDS)
                assertThat(driver.counts()).containsOnlyKeys(RestoreDriver.Event.values());
        }
    }
}
