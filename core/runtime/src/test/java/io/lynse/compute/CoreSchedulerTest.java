package io.lynse.compute;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.QueryControl;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Objects;

class CoreSchedulerTest {

    private static final long SLICE_NANOS = 10;

    private final CoreScheduler scheduler = new CoreScheduler(1, 100, 2, SLICE_NANOS);

    @Test
    void favorsTheQueryWithTheLeastCpuTime() {
        Task running = task(0, null);
        Task medium = task(2, null);
        List.of(running, task(9, null), medium, task(5, null)).forEach(scheduler::submit);

        assertThat(scheduler.finish(running)).isSameAs(medium);
    }

    @Test
    void smallQueriesDoNotStarveALongOne() {
        Task running = task(0, null);
        Task expensive = task(1_000, null);
        List.of(running, expensive).forEach(scheduler::submit);

        for (int i = 0; i < 4 && running != expensive; i++) {
            scheduler.submit(task(0, null));
            running = Objects.requireNonNull(scheduler.finish(running));
        }

        assertThat(running).isSameAs(expensive);
    }

    @Test
    void startsNoTaskBeyondTheThreadLimit() {
        Task first = task(9, null);
        Task second = task(5, null);
        Task third = task(0, null);
        List.of(first, second).forEach(scheduler::submit);
        assertThat(scheduler.pause(first)).isSameAs(second);
        scheduler.submit(third);

        assertThat(scheduler.pause(second)).isNull();
        assertThat(third.isStarted).isFalse();
        scheduler.finish(second);
        scheduler.finish(first);
        assertThat(third.hasCore).isTrue();
    }

    @Test
    void aBatchDoesNotPauseForTheNextBatch() {
        Task running = task(9, "vectors");
        Task other = task(0, "other vectors");
        List.of(running, task(0, "vectors")).forEach(scheduler::submit);

        assertThat(scheduler.pause(running)).isNull();
        assertThat(running.hasCore).isTrue();

        scheduler.submit(other);
        assertThat(scheduler.pause(running)).isSameAs(other);
    }

    private record Work(QueryControl query, @Nullable Object batchKey) implements PooledWork {
        @Override
        public void run() {}

        @Override
        public boolean isAbandoned() {
            return false;
        }
    }

    private static Task task(int usedSlices, @Nullable Object batchKey) {
        var work = new Work(new QueryControl(), batchKey);
        work.query().addCpuNanos(usedSlices * SLICE_NANOS);
        return new Task(work, work, false);
    }
}
