package io.lynse.compute;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

class DeferrableWorkTest {
    private static final long MILLI = 1_000_000;

    private final List<Long> sleptMillis = new ArrayList<>();
    private long nanos;
    private long cpuNanos;
    private boolean mayWait = true;

    private final DeferrableWork work =
            new DeferrableWork(
                    () -> mayWait,
                    () -> nanos,
                    () -> cpuNanos,
                    sleep -> {
                        sleptMillis.add(sleep / MILLI);
                        nanos += sleep;
                    });

    private void slice(long cpuMillis, long waitMillis) {
        cpuNanos += cpuMillis * MILLI;
        nanos += (cpuMillis + waitMillis) * MILLI;
        for (int i = 0; i < DeferrableWork.CHECKPOINTS_PER_CLOCK_READ; i++)
            DeferrableWork.checkpoint();
    }

    @Test
    void sleepsOnlyAfterAWaitForACore() throws IOException {
        work.run(() -> {
            slice(20, 0);
            slice(1, 1);
            slice(1, 0);
            slice(1, 100);
        });

        assertThat(sleptMillis).containsExactly(4L, 10L);
    }

    @Test
    void urgentWorkDoesNotSleep() throws IOException {
        mayWait = false;

        work.run(() -> slice(2, 2));

        assertThat(sleptMillis).isEmpty();
    }

    @Test
    void theSleepsAreAtMostThreeTimesTheCpuTime() throws IOException {
        work.run(() -> {
            for (int i = 0; i < 5; i++) slice(1, 50);
        });

        assertThat(sleptMillis).containsExactly(3L, 3L, 3L, 3L, 3L);
    }

    @Test
    void aCheckpointOutsideTheWorkHasNoEffect() throws IOException {
        work.run(() -> {});

        slice(2, 2);

        assertThat(sleptMillis).isEmpty();
    }
}
