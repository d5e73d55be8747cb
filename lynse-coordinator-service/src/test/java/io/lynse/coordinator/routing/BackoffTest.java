package io.lynse.coordinator.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.error.LynseError;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

class BackoffTest {

    private static final LynseError NOT_YET =
            new LynseError.NotPrimary(
                    new ShardGroupId("sg0"), "the assignment of epoch 2 has not arrived yet");

    private static final Epoch FIRST = new Epoch(1);

    private final Backoff backoff = new Backoff();

    @Test
    void backsOffExponentiallyAfterNotPrimary() {
        assertThat(
                        Stream.generate(() -> backoff.nextDelay(NOT_YET, FIRST))
                                .limit(6)
                                .map(Duration::toMillis))
                .isEqualTo(List.of(10L, 20L, 40L, 80L, 100L, 100L));
        assertThat(backoff.nextDelay(NOT_YET, FIRST.next()))
                .as("a new primary resets the backoff")
                .isEqualTo(Duration.ofMillis(10));
    }

    @Test
    void usesTheMaximumDelayForOtherErrors() {
        assertThat(
                        backoff.nextDelay(
                                new LynseError.Unavailable(
                                        "connection refused", Duration.ofSeconds(1)),
                                FIRST))
                .isEqualTo(Backoff.MAX_DELAY);
        assertThat(
                        backoff.nextDelay(
                                new LynseError.Overloaded("too many writes", Duration.ofSeconds(1)),
                                FIRST))
                .isEqualTo(Backoff.MAX_DELAY);
    }
}
