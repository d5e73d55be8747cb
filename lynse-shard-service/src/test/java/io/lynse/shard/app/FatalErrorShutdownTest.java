package io.lynse.shard.app;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Duration;

class FatalErrorShutdownTest {

    private static final Duration DAY = Duration.ofDays(1);

    @Test
    void exitsAfterGracePeriod() {
        var monitor = new FatalErrorShutdown();
        assertThat(monitor.shouldExit(null, DAY)).isFalse();
        assertThat(monitor.shouldExit("fsync failed", DAY))
                .as("/readyz stays readable during the grace period")
                .isFalse();
        assertThat(
                        monitor.shouldExit(
                                "fsync failed",
                                DAY.plus(FatalErrorShutdown.GRACE_PERIOD).minusNanos(1)))
                .isFalse();
        assertThat(monitor.shouldExit("fsync failed", DAY.plus(FatalErrorShutdown.GRACE_PERIOD)))
                .isTrue();
    }

    @Test
    void doesNotExitBeforeMinimumUptime() {
        var monitor = new FatalErrorShutdown();
        assertThat(monitor.shouldExit("fsync failed", Duration.ofSeconds(2))).isFalse();
        assertThat(monitor.shouldExit("fsync failed", FatalErrorShutdown.UPTIME_MIN.minusNanos(1)))
                .isFalse();
        assertThat(monitor.shouldExit("fsync failed", FatalErrorShutdown.UPTIME_MIN)).isTrue();
    }
}
