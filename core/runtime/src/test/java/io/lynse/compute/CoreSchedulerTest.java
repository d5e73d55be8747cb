package io.lynse.compute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.memory.RequestMemory;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.QueryControl;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

@Timeout(60)
class CoreSchedulerTest {
    private final AtomicLong clock = new AtomicLong();
    private final CoreScheduler scheduler = new CoreScheduler(1, clock::get);
    private final List<String> order = new CopyOnWriteArrayList<>();
    private final List<Thread> threads = new ArrayList<>();

    private CoreTicket running() {
        CoreTicket ticket = scheduler.newQuery(QueryControl.NONE);
        assertThat(scheduler.tryAcquire(ticket)).isTrue();
        return ticket;
    }

    private CoreTicket afterUnits(int count) {
        CoreTicket ticket = running();
        for (int unit = 0; unit < count; unit++) {
            clock.addAndGet(CoreScheduler.PRIORITY_UNIT_NANOS);
            scheduler.renew(ticket);
        }
        scheduler.release(ticket);
        return ticket;
    }

    private void enqueue(String name, CoreTicket ticket) {
        int before = scheduler.waitingCount();
        Runnable turn =
                () -> {
                    scheduler.acquire(ticket, () -> {});
                    order.add(name);
                    scheduler.release(ticket);
                };
        threads.add(Thread.ofPlatform().daemon().start(turn));
        while (scheduler.waitingCount() == before) LockSupport.parkNanos(100_000);
    }

    private List<String> finishedOrder() throws InterruptedException {
        for (Thread thread : threads) thread.join();
        return order;
    }

    @Test
    void theQueryWithTheLeastTimeRunsFirstAndTheNewestBreaksATie() throws InterruptedException {
        List<CoreTicket> tickets =
                List.of(afterUnits(9), afterUnits(2), afterUnits(0), afterUnits(0));
        CoreTicket holder = running();
        for (int i = 0; i < tickets.size(); i++) enqueue("q" + i, tickets.get(i));

        scheduler.release(holder);

        assertThat(finishedOrder()).containsExactly("q3", "q2", "q1", "q0");
    }

    @Test
    void aLongPauseOfTheProcessDoesNotMakeAShortQueryExpensive() throws InterruptedException {
        CoreTicket paused = running();
        clock.addAndGet(300 * CoreScheduler.SLICE_NANOS);
        scheduler.release(paused);
        CoreTicket expensive = afterUnits(3);
        CoreTicket holder = running();
        enqueue("expensive", expensive);
        enqueue("paused", paused);

        scheduler.release(holder);

        assertThat(finishedOrder()).containsExactly("paused", "expensive");
    }

    @Test
    void aThreadWhoseLeaseExpiresBeforeItWakesUpStillRuns() {
        CoreTicket holder = running();
        CoreTicket late = scheduler.newQuery(QueryControl.NONE);
        var checks = new AtomicLong();

        scheduler.acquire(
                late,
                () -> {
                    assertThat(checks.incrementAndGet()).as("checks while waiting").isOne();
                    scheduler.release(holder);
                    clock.addAndGet(2 * CoreScheduler.LEASE_NANOS);
                    CoreTicket next = scheduler.newQuery(QueryControl.NONE);
                    scheduler.acquire(next, () -> {});
                    scheduler.release(next);
                });

        assertThat(checks).hasValue(1);
        assertThat(scheduler.renew(late)).isTrue();
    }

    @Test
    void shortQueriesDoNotStarveALongOne() throws InterruptedException {
        CoreTicket longQuery = afterUnits(100);
        CoreTicket holder = running();
        enqueue("long", longQuery);
        for (int i = 0; i < 8; i++) enqueue("short", scheduler.newQuery(QueryControl.NONE));

        scheduler.release(holder);

        assertThat(finishedOrder().indexOf("long")).isEqualTo(3);
    }

    @Test
    void aThreadMustYieldAfterItsSliceOnlyIfAnotherWaits() throws InterruptedException {
        CoreTicket holder = running();
        clock.addAndGet(CoreScheduler.SLICE_NANOS);
        assertThat(scheduler.renew(holder)).isTrue();

        enqueue("other", scheduler.newQuery(QueryControl.NONE));

        assertThat(scheduler.renew(holder)).isFalse();
        scheduler.acquire(holder, () -> {});
        assertThat(finishedOrder()).containsExactly("other");
    }

    @Test
    void aBlockedThreadLosesItsCore() throws InterruptedException {
        CoreTicket blocked = running();
        enqueue("other", scheduler.newQuery(QueryControl.NONE));

        clock.addAndGet(CoreScheduler.LEASE_NANOS + 1);

        assertThat(finishedOrder()).containsExactly("other");
        assertThat(blocked.hasCore()).isFalse();
    }

    @Test
    void queriesAndBuildsTakeTheirShareAtOnceAndTheBorrowerPauses() {
        for (boolean buildBorrows : List.of(true, false)) {
            var twoCores = new CoreScheduler(2, clock::get);
            CoreTicket build = twoCores.newBuildThread();
            CoreTicket query = twoCores.newQuery(QueryControl.NONE);
            CoreTicket first = buildBorrows ? build : query;
            CoreTicket late = buildBorrows ? query : build;
            CoreTicket borrower = first.sibling();
            assertThat(List.of(first, borrower, late)).allMatch(twoCores::tryAcquire);
            assertThat(twoCores.tryAcquire(late.sibling())).isFalse();

            clock.addAndGet(CoreScheduler.SLICE_NANOS);
            assertThat(twoCores.renew(late)).isTrue();
            assertThat(twoCores.renew(borrower)).isFalse();
            twoCores.release(borrower);
            assertThat(twoCores.renew(first)).isTrue();
            assertThat(twoCores.tryAcquire(borrower)).isFalse();

            twoCores.release(late);
            assertThat(twoCores.tryAcquire(borrower)).isTrue();
        }
    }

    @Test
    void aQueryOnTheOnlyCoreDoesNotBlockABuild() {
        running();

        assertThat(scheduler.tryAcquire(scheduler.newBuildThread())).isTrue();
    }

    @Test
    void poolsAndLogQueriesShareTheCoresAndPoolTasksWinATie() throws InterruptedException {
        try (var vectors = new ComputePool("vectors-", scheduler, 1);
                var qdrant = new ComputePool("qdrant-", scheduler, 1)) {
            var holder = new CompletableFuture<Boolean>();
            vectors.execute(holder::join);
            enqueue("log", scheduler.newQuery(QueryControl.NONE));
            vectors.execute(() -> order.add(Thread.currentThread().getName()));
            qdrant.execute(() -> order.add(Thread.currentThread().getName()));
            assertThat(scheduler.waitingCount()).isEqualTo(3);

            holder.complete(true);

            assertThat(finishedOrder()).containsExactly("vectors-0", "qdrant-0", "log");
        }
    }

    @Test
    void smallTasksDoNotWaitForALogQueryButForEachOther() {
        try (var pool = new ComputePool("vectors-", scheduler, 2)) {
            CoreTicket log = running();
            var first = new CompletableFuture<Boolean>();
            var second = new CompletableFuture<Boolean>();

            pool.execute(first::join);
            assertThat(scheduler.waitingCount()).isZero();
            pool.execute(() -> second.complete(log.hasCore()));
            assertThat(scheduler.waitingCount()).isOne();

            clock.addAndGet(CoreScheduler.SLICE_NANOS);
            assertThat(scheduler.renew(log)).as("the log query may continue").isFalse();
            first.complete(true);
            assertThat(second.join()).as("the log query still had its core").isTrue();
        }
    }

    @Test
    void aQueryThatWaitsForAPoolTaskLosesItsCoreToThatTask() {
        try (var pool = new ComputePool("vectors-", scheduler, 1)) {
            CoreTicket caller = running();
            var longQuery = new QueryControl();
            longQuery.addCpuNanos(CoreScheduler.PRIORITY_UNIT_NANOS);
            Deadline deadline = Deadline.after(Duration.ofSeconds(50)).controlledBy(longQuery);
            var callerHadCore =
                    CompletableFuture.supplyAsync(
                            () -> pool.invoke(RequestMemory.unbounded(), deadline, caller::hasCore),
                            Thread::startVirtualThread);
            while (scheduler.waitingCount() == 0) LockSupport.parkNanos(100_000);

            clock.addAndGet(CoreScheduler.LEASE_NANOS + 1);

            assertThat(callerHadCore.join()).isFalse();
        }
    }

    @Test
    void shortReadsAreExpectedForAWhileAfterTheLastOne() {
        try (var pool = new ComputePool("vectors-", scheduler, 1)) {
            assertThat(scheduler.hasShortReads()).isFalse();

            pool.invokeShort(
                    RequestMemory.unbounded(), Deadline.after(Duration.ofDays(1)), () -> 1);
            assertThat(scheduler.hasShortReads()).isTrue();

            clock.addAndGet(CoreScheduler.READS_EXPECTED_NANOS);
            assertThat(scheduler.hasShortReads()).isFalse();
        }
    }

    @Test
    void aWaitEndsWithItsQuery() {
        CoreTicket holder = running();
        Runnable timedOut =
                () -> {
                    throw new CancellationException();
                };

        assertThatThrownBy(() -> scheduler.acquire(scheduler.newQuery(QueryControl.NONE), timedOut))
                .isInstanceOf(CancellationException.class);

        assertThat(scheduler.waitingCount()).isZero();
        assertThat(holder.hasCore()).isTrue();
    }
}
