package io.lynse.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.disk.FaultyDisk;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.util.stream.LongStream;

/**
 * Checks that after any power failure the log is a prefix of the appended entries and contains
 * every confirmed entry unchanged. {@code -Dlynse.test.seeds=N} (default 75) sets the number of
 * scenarios.
 */
class LogPowerCutPropertyTest {

    private static final int STEPS = 400;

    static LongStream seeds() {
        long first = Long.getLong("lynse.seed", 0);
        return LongStream.range(first, first + Long.getLong("lynse.test.seeds", 75));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void confirmedEntriesSurvive(long seed) throws IOException {
        new LogScenario(seed, new FaultyDisk()).run(STEPS);
    }

    @Test
    void detectsDiskThatIgnoresFsync() throws IOException {
        int caught = 0;
        for (long seed = 0; seed < 20; seed++) {
            try {
                new LogScenario(seed, new FaultyDisk().ignoringSync()).run(STEPS);
            } catch (AssertionError | LogCorruptedException loss) {
                caught++;
            }
        }
        assertThat(caught).as("seeds out of 20 that detected data loss").isEqualTo(20);
    }
}
