package io.lynse.coordinator.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.metadata.LeaseEpoch;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

class IdleDetectorTest {

    private final IdleDetector detector = new IdleDetector();

    @BeforeEach
    void becomeIdle() {
        for (int polls = 0; polls <= IdleDetector.UNCHANGED_POLLS_MIN; polls++) {
            assertThat(detector.isIdle(0)).isFalse();
            detector.record(poll(7), 0);
        }
        assertThat(detector.isIdle(0)).isTrue();
    }

    @Test
    void changedDigestEndsTheIdlePeriodAndNotifiesOnce() {
        var notifications = new AtomicInteger();
        detector.addListener(notifications::incrementAndGet);

        detector.record(poll(8), 0);
        assertThat(detector.isIdle(0)).isFalse();

        detector.record(poll(9), 0);
        assertThat(notifications).hasValue(1);
    }

    @Test
    void idlePeriodEndsWhenThePollsStop() {
        assertThat(detector.isIdle(Duration.ofSeconds(1).toNanos())).isTrue();
        assertThat(detector.isIdle(Duration.ofSeconds(2).toNanos())).isFalse();
    }

    private static IdleDetector.Poll poll(long digest) {
        return new IdleDetector.Poll(1, new LeaseEpoch(1), Map.of("a", digest));
    }
}
