package io.lynse.engine.vector.kernels;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Duration;

class KernelWarmUpTest {

    @Test
    void runsOneRoundWithZeroBudget() {
        KernelWarmUp.Outcome outcome = KernelWarmUp.run(Duration.ZERO, () -> false);

        assertThat(outcome.rounds()).isEqualTo(1);
        assertThat(outcome.settled()).isFalse();
    }

    @Test
    void stopsWhenCancelled() {
        KernelWarmUp.Outcome outcome = KernelWarmUp.run(Duration.ofHours(1), () -> true);

        assertThat(outcome.rounds()).isEqualTo(1);
    }
}
