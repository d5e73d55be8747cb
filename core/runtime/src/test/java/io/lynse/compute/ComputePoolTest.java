package io.lynse.compute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.MemoryBudget;
import io.lynse.memory.RequestMemory;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.QueryControl;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

@Timeout(120)
class ComputePoolTest {

    private static final RequestMemory MEMORY = RequestMemory.unbounded();

    private final AtomicLong nanos = new AtomicLong();
    private final ComputePool pool =
            new ComputePool("lynse-compute-", new CoreScheduler(1), 4, nanos::get, nanos::get);

    @AfterEach
    void close() {
        pool.close();
    }

    @Test
    void runsAShortTaskOnTheCallingThread() {
        assertThat(invokeShort(Thread::currentThread)).isSameAs(Thread.currentThread());
        assertThat(invokeShort(pool::idleCores)).isZero();
        assertThat(pool.idleCores()).isOne();
    }

    @Test
    void aProfiledTaskRunsOnThePoolSoThatItNeverRestarts() {
        var query = new QueryControl();
        query.startProfile();
        Deadline deadline = Deadline.after(Duration.ofMinutes(2)).controlledBy(query);

        assertThat(pool.invokeShort(MEMORY, deadline, Thread::currentThread).getName())
                .startsWith("lynse-compute-");
    }

    @Test
    void usesThePoolWhenAsManyCallersComputeAsItHasThreads() {
        Thread second = invokeShort(() -> invokeShort(Thread::currentThread));

        assertThat(second.getName()).startsWith("lynse-compute-");
    }

    @Test
    void anOccasionalSlowTaskSendsNoOtherToThePool() {
        for (int round = 0; round < 20; round++) {
            invokeShort(() -> nanos.addAndGet(ComputePool.SHORT_TIME_MAX.toNanos() + 1));
            for (int i = 0; i < 9; i++) {
                assertThat(invokeShort(Thread::currentThread)).isSameAs(Thread.currentThread());
            }
        }
    }

    @Test
    void usesThePoolForAWhileAfterManySlowShortTasks() {
        for (int i = 0; i < 20; i++) {
            invokeShort(() -> nanos.addAndGet(ComputePool.SHORT_TIME_MAX.toNanos() + 1));
        }

        for (int i = 0; i < ComputePool.SLOW_SCORE_LIMIT; i++) {
            assertThat(invokeShort(Thread::currentThread)).isNotSameAs(Thread.currentThread());
        }
        assertThat(invokeShort(Thread::currentThread)).isSameAs(Thread.currentThread());
    }

    @Test
    void aFailedShortTaskReturnsItsPermit() {
        assertThatThrownBy(() ->
                        invokeShort(() -> {
                            throw new IOException("unreadable");
                        }))
                .isInstanceOf(UncheckedIOException.class);

        assertThat(invokeShort(Thread::currentThread)).isSameAs(Thread.currentThread());
    }

    @Test
    void aClosedPoolRefusesShortTasks() {
        pool.close();

        assertThatThrownBy(() -> invokeShort(() -> 1)).isInstanceOf(LynseException.class);
    }

    @Test
    void aShortTaskThatTurnsOutLongRestartsOnThePool() {
        Thread finisher =
                invokeShort(() -> {
                    nanos.addAndGet(ComputePool.SHORT_TIME_MAX.toNanos() + 1);
                    ComputePool.checkpoint();
                    return Thread.currentThread();
                });

        assertThat(finisher.getName()).startsWith("lynse-compute-");
    }

    @Test
    void aQueryOfManyShortTasksMovesToThePool() {
        Deadline query = newQuery();
        Callable<Thread> step =
                () -> {
                    nanos.addAndGet(ComputePool.SHORT_TIME_MAX.toNanos());
                    return Thread.currentThread();
                };

        // Each step is charged 3 ms, because a busy machine may have caused the rest of its time.
        for (int i = 0; i < 4; i++)
            assertThat(pool.invokeShort(MEMORY, query, step)).isSameAs(Thread.currentThread());
        assertThat(pool.invokeShort(MEMORY, query, step)).isNotSameAs(Thread.currentThread());
    }

    @Test
    void aSmallQueryOvertakesMoreLongQueriesThanTheQueueHolds() throws InterruptedException {
        var queries = new ArrayList<Deadline>();
        var results = new ArrayList<CompletableFuture<?>>();
        for (int i = 0; i < 30; i++) {
            queries.add(newQuery());
            results.add(startEndless(queries.getLast(), MEMORY, 0));
        }

        assertThat(pool.invoke(MEMORY, newQuery(), () -> "small")).isEqualTo("small");

        assertThat(results).noneMatch(CompletableFuture::isDone);
        queries.forEach(ComputePoolTest::cancel);
        results.forEach(result -> assertFails(result, LynseError.DeadlineExceeded.class));
    }

    @Test
    void aQueuedTaskFailsAtItsDeadlineWithoutRunning() {
        var blocker = new Semaphore(0);
        pool.execute(blocker::acquireUninterruptibly);
        Deadline query = newQuery();
        var result = async(() -> pool.invoke(MEMORY, query, () -> "ran"));

        cancel(query);

        assertFails(result, LynseError.DeadlineExceeded.class);
        assertThat(pool.queued()).isEmpty();
        blocker.release();
    }

    @Test
    void aPausedTaskFailsAtItsDeadlineWithoutACore() throws InterruptedException {
        Deadline query = newQuery();
        var result = startEndless(query, MEMORY, 0);
        var started = new Semaphore(0);
        var blocker = new Semaphore(0);
        pool.execute(() -> {
            started.release();
            blocker.acquireUninterruptibly();
        });
        started.acquire();

        cancel(query);

        assertFails(result, LynseError.DeadlineExceeded.class);
        blocker.release();
    }

    @Test
    void aPauseChargesWhatTheTaskHolds() throws InterruptedException {
        var budget = new MemoryBudget("heap", 100);
        var result = startEndless(newQuery(), new RequestMemory(budget, budget), 101);

        pool.invoke(MEMORY, newQuery(), () -> "small");

        assertFails(result, LynseError.PayloadTooLarge.class);
        assertThat(budget.usedBytes()).isZero();
    }

    @Test
    void aBlockedTaskLendsItsCore() {
        Callable<String> inner = () -> pool.invoke(MEMORY, newQuery(), () -> "inner");

        assertThat(pool.invoke(MEMORY, newQuery(), () -> ComputePool.whileBlocked(inner::call)))
                .isEqualTo("inner");
    }

    @Test
    void aFailedTaskStopsTheOtherTasksOfItsCall() {
        Callable<Object> failing =
                () -> {
                    throw new IOException("unreadable");
                };
        List<Callable<Object>> tasks = List.of(() -> spin(0), failing);

        assertThatThrownBy(() -> pool.invokeAll(MEMORY, newQuery(), tasks))
                .isInstanceOf(UncheckedIOException.class);
    }

    private <T> T invokeShort(Callable<T> task) {
        return pool.invokeShort(MEMORY, newQuery(), task);
    }

    /** Returns when a task that never finishes has started. */
    private CompletableFuture<?> startEndless(Deadline query, RequestMemory memory, long heldBytes)
            throws InterruptedException {
        var started = new CountDownLatch(1);
        var result =
                async(() ->
                        pool.invoke(
                                memory,
                                query,
                                () -> {
                                    started.countDown();
                                    return spin(heldBytes);
                                }));
        started.await();
        return result;
    }

    private Object spin(long heldBytes) {
        while (true) {
            nanos.addAndGet(ComputePool.TIME_SLICE.toNanos());
            ComputePool.checkpoint(() -> heldBytes);
        }
    }

    private static CompletableFuture<?> async(Supplier<?> call) {
        return CompletableFuture.supplyAsync(call, Thread::startVirtualThread);
    }

    private static Deadline newQuery() {
        return Deadline.after(Duration.ofHours(1)).controlledBy(new QueryControl());
    }

    private static void cancel(Deadline query) {
        query.control().cancel(new LynseError.DeadlineExceeded("cancelled"));
    }

    private static void assertFails(
            CompletableFuture<?> result, Class<? extends LynseError> error) {
        assertThatThrownBy(result::join)
                .cause()
                .isInstanceOfSatisfying(
                        LynseException.class,
                        failure -> assertThat(failure.error()).isInstanceOf(error));
    }
}
