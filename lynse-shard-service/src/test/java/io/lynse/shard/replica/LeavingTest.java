package io.lynse.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LeavingTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final AtomicLong now = new AtomicLong(Long.MAX_VALUE - 1_000);
    private final Leaving leaving = new Leaving(now::get);

    @Test
    void aNodeIsAbandonedWhenNoCoordinatorComesForLongerThanOneTakesToRestart() {
        passes(Duration.ofSeconds(29));
        assertThat(leaving.isAbandoned()).as("just started and not probed yet").isFalse();
        leaving.probed();
        leaving.probed();
        passes(Duration.ofSeconds(29));
        assertThat(leaving.isAbandoned()).isFalse();
        passes(Duration.ofSeconds(1));
        assertThat(leaving.isAbandoned()).isTrue();
        leaving.probed();
        assertThat(leaving.isAbandoned()).as("a coordinator is back").isFalse();
    }

    @Test
    void whereCoordinatorsComeSeldomOneMissedProbeTellsNothing() {
        passes(Duration.ofSeconds(40));
        leaving.probed();
        passes(Duration.ofSeconds(79));
        assertThat(leaving.isAbandoned()).isFalse();
        passes(Duration.ofSeconds(1));
        assertThat(leaving.isAbandoned()).isTrue();
    }

    /** The time between the start of the shutdown and that probe is not a real probe interval. */
    @Test
    void aProbeRightAfterTheStopDoesNotShortenTheWaitForTheNext() throws InterruptedException {
        passes(Duration.ofSeconds(10));
        leaving.probed();
        Thread stopping = Thread.ofVirtual().start(() -> leaving.begin(() -> true, Duration.ofMinutes(1)));
        await().atMost(TIMEOUT).until(leaving::begun);
        leaving.probed();
        passes(Duration.ofSeconds(10));
        assertThat(stopping.join(Duration.ofMillis(300))).as("another probe may still arrive").isFalse();
        passes(Duration.ofSeconds(10));
        assertThat(stopping.join(Duration.ofMinutes(1))).as("the probes have stopped").isTrue();
    }

    private void passes(Duration time) {
        now.addAndGet(time.toNanos());
    }
}
