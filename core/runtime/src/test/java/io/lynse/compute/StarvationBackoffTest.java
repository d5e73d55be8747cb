package io.lynse.compute;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StarvationBackoffTest {

    private static final long MILLISECOND = 1_000_000;

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a thread with a core of its own,     10,  10, 5000,  0",
        "a brief interruption,                10,   8, 5000,  0",
        "a long query that waited,            10,   5, 5000, 20",
        "a long query that waited for long,  500,   5, 5000, 40",
        "a short query that waited for long, 500,   5,  100,  0"
    })
    void sleepsOnlyIfALongQueryLackedACore(
            String when, long slice, long cpu, long query, long pause) {
        assertThat(
                        StarvationBackoff.pauseNanos(
                                slice * MILLISECOND, cpu * MILLISECOND, query * MILLISECOND))
                .isEqualTo(pause * MILLISECOND);
    }
}
