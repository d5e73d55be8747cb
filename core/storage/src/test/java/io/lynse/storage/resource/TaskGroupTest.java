package io.lynse.storage.resource;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

class TaskGroupTest {
    @ParameterizedTest
    @CsvSource({"100, 200", "101, 200", "199, 200", "-130, -100"})
    void repeatedTasksAreDueTogether(long nowNanos, long dueNanos) {
        assertThat(TaskGroup.untilNextMultiple(Duration.ofNanos(100), nowNanos))
                .hasNanos(dueNanos - nowNanos);
    }

    @Test
    void anExceptionDoesNotEndARepeatedTask() throws InterruptedException {
        var runs = new CountDownLatch(3);
        try (TaskGroup tasks = TaskPool.fixed("test", 1).exclusiveGroup()) {
            tasks.repeat(
                    () -> {
                        runs.countDown();
                        if (runs.getCount() == 2) throw new IllegalStateException("first run");
                    },
                    Duration.ofMillis(1));

            assertThat(runs.await(1, TimeUnit.MINUTES)).isTrue();
        }
    }
}
