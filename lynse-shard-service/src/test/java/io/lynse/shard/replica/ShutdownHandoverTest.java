package io.lynse.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

class ShutdownHandoverTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final AtomicLong now = new AtomicLong(Long.MAX_VALUE - 1_000);
    private final ShutdownHandover shutdown = new ShutdownHandover(now::get);

    @Test
    void nodeIsAbandonedIfUnprobedForLongerThanCoordinatorRestart() {
        advanceClock(Duration.ofSeconds(29));
        assertThat(shutdown.isAbandoned()).as("just started and not probed yet").isFalse();
        shutdown.onProbe();
        shutdown.onProbe();
        advanceClock(Duration.ofSeconds(29));
        assertThat(shutdown.isAbandoned()).isFalse();
        advanceClock(Duration.ofSeconds(1));
        assertThat(shutdown.isAbandoned()).isTrue();
        shutdown.onProbe();
        assertThat(shutdown.isAbandoned()).as("a coordinator is back").isFalse();
    }

    @Test
    void toleratesOneMissedProbeWithLongProbeInterval() {
        advanceClock(Duration.ofSeconds(40));
        shutdown.onProbe();
        advanceClock(Duration.ofSeconds(79));
        assertThat(shutdown.isAbandoned()).isFalse();
        advanceClock(Duration.ofSeconds(1));
        assertThat(shutdown.isAbandoned()).isTrue();
    }

    /** The time between the start of the shutdown and that probe is not a real probe interval. */
    @Test
    void probeRightAfterShutdownStartDoesNotShortenTimeout() throws InterruptedException {
        advanceClock(Duration.ofSeconds(10));
        shutdown.onProbe();
        Thread stopping =
                Thread.ofVirtual().start(() -> shutdown.begin(() -> true, Duration.ofMinutes(1)));
        await().atMost(TIMEOUT).until(shutdown::begun);
        shutdown.onProbe();
        advanceClock(Duration.ofSeconds(10));
        assertThat(stopping.join(Duration.ofMillis(300)))
                .as("another probe may still arrive")
                .isFalse();
        advanceClock(Duration.ofSeconds(10));
        assertThat(stopping.join(Duration.ofMinutes(1))).as("the probes have stopped").isTrue();
    }

    private void advanceClock(Duration time) {
        now.addAndGet(time.toNanos());
    }
}
