package io.lynse.coordinator.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.error.LynseError;
import io.lynse.model.Epoch;
import io.lynse.model.ShardGroupId;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PausesTest {

    private static final LynseError NOT_YET = new LynseError.NotPrimary(new ShardGroupId("sg0"), "the assignment of epoch 2 has not arrived yet");

    private static final Epoch FIRST = new Epoch(1);

    private final Pauses pauses = new Pauses();

    @Test
    void aPrimaryThatHasNotHeardOfItIsAskedAgainSoonAndThenLessOften() {
        assertThat(Stream.generate(() -> pauses.after(NOT_YET, FIRST)).limit(6).map(Duration::toMillis)).isEqualTo(List.of(10L, 20L, 40L, 80L, 100L, 100L));
        assertThat(pauses.after(NOT_YET, FIRST.next())).as("a new primary resets the backoff").isEqualTo(Duration.ofMillis(10));
    }

    @Test
    void everybodyElseIsGivenTime() {
        assertThat(pauses.after(new LynseError.Unavailable("connection refused", Duration.ofSeconds(1)), FIRST)).isEqualTo(Pauses.LONGEST);
        assertThat(pauses.after(new LynseError.Overloaded("too many writes", Duration.ofSeconds(1)), FIRST)).isEqualTo(Pauses.LONGEST);
    }
}
