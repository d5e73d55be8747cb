package io.lynse.qdrant.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.compute.ComputePool;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.QueryControl;
import io.lynse.model.request.ReadContext;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

@Timeout(120)
class ComputationsTest {

    private final QueryControl query = new QueryControl();
    private final Call call =
            new Call(
                    "db",
                    RequestMemory.unbounded(),
                    ReadContext.defaults(),
                    Deadline.after(Duration.ofHours(1)).controlledBy(query),
                    Computations.newPool());

    @AfterEach
    void closePool() {
        call.pool().close();
    }

    @Test
    void endlessWorkLeavesTheRequestThreadAndStopsWhenItIsCancelled() {
        Thread request = Thread.currentThread();

        assertThatThrownBy(() ->
                        Computations.run(
                                call,
                                () -> {
                                    while (true) {
                                        ComputePool.checkpoint();
                                        if (Thread.currentThread() != request)
                                            query.cancel(
                                                    new LynseError.DeadlineExceeded("cancelled"));
                                    }
                                }))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        stopped ->
                                assertThat(stopped.error())
                                        .isInstanceOf(LynseError.DeadlineExceeded.class));
    }

    @Test
    void eachItemIsVisitedOnceWhenTheWorkMovesToThePool() {
        var visited = new ArrayList<Integer>();
        var threads = new ArrayList<Thread>();

        Computations.forEach(
                call,
                List.of(1, 2, 3),
                item -> {
                    visited.add(item);
                    threads.add(Thread.currentThread());
                    Deadline busy = Deadline.after(Duration.ofMillis(26));
                    while (!busy.passed()) Thread.onSpinWait();
                });

        assertThat(visited).containsExactly(1, 2, 3);
        assertThat(threads.getLast().getName()).startsWith("lynse-qdrant-");
    }
}
