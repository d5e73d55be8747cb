package io.lynse.tests.restore.oracle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lynse.testkit.process.HostileS3Proxy;
import io.lynse.testkit.process.MinioServer;
import io.lynse.testkit.process.Repository;

import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.time.Instant;

/**
 * Runs the restore oracle on real processes, from {@code -Dlynse.seed}: {@code -Dlynse.seeds} seeds
 * on a directory, and {@code -Dlynse.hostile.seeds} seeds on a hostile S3 store.
 */
class RestoreOracleRun {
    private static final int DEFAULT_SEEDS = 20;
    private static final int DEFAULT_HOSTILE_SEEDS = 4;

    @Test
    void everyRowMatchesTheModelOrItsLossIsReported() throws Exception {
        var store = new FaultyDirectoryStore(Repository.freshDirectory("restore-oracle-store"));
        run("restore-oracle", store, Integer.getInteger("lynse.seeds", DEFAULT_SEEDS));
    }

    @Test
    void hostileStoreCausesNoUnreportedLoss() throws Exception {
        assumeTrue(MinioServer.isInstalled(), "MinIO is not installed");
        int seeds = Integer.getInteger("lynse.hostile.seeds", DEFAULT_HOSTILE_SEEDS);
        Path directory = Repository.freshDirectory("restore-oracle-hostile-store");
        try (var server = new MinioServer(directory).start();
                var proxy = new HostileS3Proxy(server, directory);
                var store = new HostileS3Store(server, proxy)) {
            run("restore-oracle-hostile", store, seeds);
            System.out.println("injected faults: " + proxy.counts());
            // Whether an upload meets one of the other faults depends on the timing.
            if (seeds >= DEFAULT_HOSTILE_SEEDS)
                assertThat(proxy.counts())
                        .containsKeys(
                                HostileS3Proxy.Fault.THROTTLED,
                                HostileS3Proxy.Fault.REQUEST_STALLED,
                                HostileS3Proxy.Fault.RESPONSE_STALLED,
                                HostileS3Proxy.Fault.RESPONSE_LOST);
        }
    }

    private static void run(String test, FaultyStore store, int seeds) throws Exception {
        long first = Long.getLong("lynse.seed", 1);
        try (var driver = new RestoreDriver(test, store)) {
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
