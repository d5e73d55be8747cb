package io.lynse.compute;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.request.QueryControl;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

class TaskQueueTest {

    private final List<Task> started = new ArrayList<>();
    private final TaskQueue queue = new TaskQueue(new CoreScheduler(1), 100, 2, started::add);

    @Test
    void favorsTheQueryWithTheLeastCpuTime() {
        Task running = task(0, null);
        Task medium = task(2, null);
        List.of(running, task(9, null), medium, task(5, null)).forEach(queue::submit);

        assertThat(queue.finish(running)).isSameAs(medium);
    }

    @Test
    void smallQueriesDoNotStarveALongOne() {
        Task running = task(0, null);
        Task expensive = task(1_000, null);
        List.of(running, expensive).forEach(queue::submit);

        for (int i = 0; i < 4 && running != expensive; i++) {
            queue.submit(task(0, null));
            running = Objects.requireNonNull(queue.finish(running));
        }

        assertThat(running).isSameAs(expensive);
    }

    @Test
    void startsNoTaskBeyondTheThreadLimit() {
        Task first = task(9, null);
        Task second = task(5, null);
        Task third = task(0, null);
        List.of(first, second).forEach(queue::submit);
        queue.pause(first);
        assertThat(started).containsExactly(first, second);
        queue.submit(third);

        queue.pause(second);
        assertThat(started).containsExactly(first, second);
        assertThat(third.isStarted).isFalse();
        queue.finish(second);
        queue.finish(first);
        assertThat(third.hasCore).isTrue();
    }

    @Test
    void aBatchDoesNotPauseForTheNextBatch() {
        Task running = task(9, "vectors");
        Task other = task(0, "other vectors");
        List.of(running, task(0, "vectors")).forEach(queue::submit);

        queue.pause(running);
        assertThat(started).containsExactly(running);
        assertThat(running.hasCore).isTrue();

        queue.submit(other);
        queue.pause(running);
        assertThat(started).containsExactly(running, other);
    }

    private record Work(QueryControl query, @Nullable Object batchKey) implements PooledWork {
        @Override
        public void run() {}

        @Override
        public boolean isAbandoned() {
            return false;
        }
    }

    private Task task(int usedUnits, @Nullable Object batchKey) {
        var work = new Work(new QueryControl(), batchKey);
        work.query().addCpuNanos(usedUnits * CoreScheduler.PRIORITY_UNIT_NANOS);
        return new Task(queue, work, work, false);
    }
}
