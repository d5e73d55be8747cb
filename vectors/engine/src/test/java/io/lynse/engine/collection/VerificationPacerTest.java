package io.lynse.engine.collection;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Duration;

class VerificationPacerTest {

    private long nowNanos;
    private boolean readLoadHigh;
    private final VerificationPacer pacer =
            new VerificationPacer(() -> readLoadHigh, () -> nowNanos, nanos -> nowNanos += nanos);

    @Test
    void pausesInProportionToItsWorkOnlyWhileTheReadLoadIsHigh() {
        assertThat(pauseAfterWorking(1_000)).isZero();
        readLoadHigh = true;
        assertThat(pauseAfterWorking(1_000)).isEqualTo(VerificationPacer.PAUSE_FACTOR * 1_000);
        assertThat(pauseAfterWorking(10)).isEqualTo(VerificationPacer.PAUSE_FACTOR * 10);
        assertThat(pauseAfterWorking(Duration.ofMinutes(1).toNanos()))
                .isEqualTo(VerificationPacer.PAUSE_MAX.toNanos());
    }

    private long pauseAfterWorking(long nanos) {
        nowNanos += nanos;
        long startNanos = nowNanos;
        assertThat(pacer.acquire(1)).isTrue();
        return nowNanos - startNanos;
    }
}
