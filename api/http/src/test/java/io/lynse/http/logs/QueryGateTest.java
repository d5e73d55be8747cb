package io.lynse.http.logs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.error.LynseError;
import io.lynse.http.error.HttpRejection;
import io.lynse.http.running.TestQueries;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.QueryException;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

class QueryGateTest {
    @Test
    void aDeletionThatLosesItsMemoryIsRetryableAndReportsItsProgress() {
        var gate = new QueryGate(4, Duration.ofMinutes(5), new SimpleMeterRegistry());
        Function<Deadline, String> deletion =
                deadline -> {
                    deadline.control().cancel(new LynseError.Overloaded("yielded", Duration.ZERO));
                    throw new QueryException(
                            QueryException.Code.TOO_MANY_REQUESTS, "7 deleted", null);
                };

        assertThatThrownBy(() -> TestQueries.runAs("key", () -> gate.runWrite(deletion)))
                .isInstanceOfSatisfying(
                        HttpRejection.class,
                        rejection -> {
                            assertThat(rejection.status()).isEqualTo(429);
                            assertThat(rejection.reason()).contains("7 deleted");
                        });
    }

    @Test
    void aBurstWaitsInABoundedQueueAndLeavesPermitsForOtherQueries() throws Exception {
        var gate = new QueryGate(4, Duration.ofMinutes(5), new SimpleMeterRegistry());
        var result = new CompletableFuture<String>();
        var burst = new ExecutorCompletionService<String>(Thread::startVirtualThread);
        int admitted = 2 + QueryGate.QUEUED_MAX;
        for (int i = 0; i <= admitted; i++) {
            var _ =
                    burst.submit(() ->
                            TestQueries.runAs("key", () -> gate.runQueued(_ -> result.join())));
        }

        Future<String> excess = burst.take();
        assertThat(((QueryException) excess.exceptionNow()).code())
                .isEqualTo(QueryException.Code.TOO_MANY_REQUESTS);
        int active = TestQueries.runAs("key", () -> gate.run(_ -> gate.active()));
        assertThat(active).isLessThanOrEqualTo(3);

        result.complete("done");
        for (int i = 0; i < admitted; i++) assertThat(burst.take().get()).isEqualTo("done");
        assertThat(gate.active()).isZero();
    }

    @Test
    void aQueuedQueryWaitsUntilItsOwnDeadline() throws Exception {
        assertThat(queueFor(Duration.ofMinutes(1)).get()).isEqualTo("done");
        assertThatThrownBy(queueFor(Duration.ofMinutes(5))::get)
                .cause()
                .isInstanceOfSatisfying(
                        QueryException.class,
                        failure ->
                                assertThat(failure.code())
                                        .isEqualTo(QueryException.Code.TOO_MANY_REQUESTS));
    }

    /** Queues a query behind another one. Each reading of the clock advances it by the tick. */
    private static Future<String> queueFor(Duration tick) {
        var nanos = new AtomicLong();
        var gate =
                new QueryGate(
                        1,
                        Duration.ofMinutes(5),
                        new SimpleMeterRegistry(),
                        () -> nanos.addAndGet(tick.toNanos()));
        var queued =
                new FutureTask<String>(
                        () -> TestQueries.runAs("key", () -> gate.runQueued(_ -> "done")));
        Function<Deadline, Future<String>> holdSlot =
                _ -> {
                    Thread waiter = Thread.ofPlatform().start(queued);
                    while (waiter.isAlive() && waiter.getState() != Thread.State.TIMED_WAITING)
                        LockSupport.parkNanos(1_000_000);
                    return queued;
                };
        return TestQueries.runAs("key", () -> gate.runQueued(holdSlot));
    }
}
