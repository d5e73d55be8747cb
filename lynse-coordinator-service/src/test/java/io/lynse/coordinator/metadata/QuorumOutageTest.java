package io.lynse.coordinator.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.coordinator.metadata.QuorumOutage.Change;

import org.junit.jupiter.api.Test;

import java.time.Duration;

class QuorumOutageTest {
    private final QuorumOutage outage = new QuorumOutage();

    @Test
    void handoversAreNotReported() {
        for (long start = 0; start < 30_000; start += 10_000) {
            assertThat(poll(false, start)).isEqualTo(Change.NONE);
            assertThat(poll(false, start + 300)).isEqualTo(Change.NONE);
            assertThat(poll(true, start + 400)).isEqualTo(Change.NONE);
        }
    }

    @Test
    void aLastingLossAndItsEndAreEachReportedOnce() {
        poll(false, 0);
        assertThat(poll(false, 2000)).isEqualTo(Change.LOST);
        assertThat(poll(false, 9000)).isEqualTo(Change.NONE);
        assertThat(poll(true, 9100)).isEqualTo(Change.RESTORED);
        assertThat(poll(true, 9200)).isEqualTo(Change.NONE);
    }

    private Change poll(boolean hasQuorum, long millis) {
        return outage.observe(hasQuorum, Duration.ofMillis(millis).toNanos());
    }
}
