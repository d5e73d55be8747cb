package io.lynse.storage.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.storage.log.RetentionLimits;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;

class BurstPolicyTest {
    private static final BurstPolicy POLICY =
            BurstPolicy.of(
                    new Checkpoints.Limits(
                            Duration.ofSeconds(30), 512 << 20, RetentionLimits.DEFAULT));

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "no writes,                    0,      0,     false",
        "a pause in a trickle,         16383,  0,     false",
        "a pause after a burst,        16384,  0,     true",
        "a trickle after a burst,      300000, 500,   true",
        "a running burst,              300000, 60000, false",
        "a steady load after 30 s,     30000,  1000,  false",
        "a slow second of that load,   30000,  250,   false"
    })
    void detectsOnlyTheEndOfABurst(String load, long totalKib, long periodKib, boolean ended) {
        assertThat(POLICY.hasEnded(totalKib << 10, periodKib << 10)).as(load).isEqualTo(ended);
    }
}
