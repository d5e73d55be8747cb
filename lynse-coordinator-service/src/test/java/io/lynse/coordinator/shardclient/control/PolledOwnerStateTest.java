package io.lynse.coordinator.shardclient.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.wire.v1.OwnerReport;

import org.junit.jupiter.api.Test;

import java.time.Duration;

class PolledOwnerStateTest {
    private static final OwnerState STATE =
            OwnerClient.state(OwnerReport.newBuilder().setNodeId("a").build());

    private final PolledOwnerState polled = new PolledOwnerState(0);

    @Test
    void stateExpiresSoonAfterTheNextPollIsDue() {
        polled.record(STATE, 0);

        assertThat(polled.get(Duration.ofMillis(1000).toNanos())).isPresent();
        assertThat(polled.get(Duration.ofMillis(1100).toNanos())).isEmpty();
    }

    @Test
    void pollThatStartedBeforeADirectCallIsIgnored() {
        polled.record(STATE, 1);
        polled.discard(3);
        polled.record(STATE, 2);

        assertThat(polled.get(4)).isEmpty();
    }
}
