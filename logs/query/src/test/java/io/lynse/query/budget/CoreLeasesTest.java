package io.lynse.query.budget;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.model.QueryControl;
import io.lynse.query.api.QueryException;
import io.lynse.query.budget.CoreLeases.Ticket;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

@Timeout(60)
class CoreLeasesTest {
    private final AtomicLong clock = new AtomicLong();
    private final CoreLeases scheduler = new CoreLeases(1, clock::get);
    private final List<String> order = new CopyOnWriteArrayList<>();
    private final List<Thread> threads = new ArrayList<>();

    private Ticket running() {
        Ticket ticket = scheduler.newQuery(QueryControl.NONE);
        assertThat(scheduler.tryAcquire(ticket)).isTrue();
        return ticket;
    }

    private Ticket afterSlices(int count) {
        Ticket ticket = running();
        for (int slice = 0; slice < count; slice++) {
            clock.addAndGet(CoreLeases.SLICE_NANOS);
            scheduler.renew(ticket);
        }
        scheduler.release(ticket);
        return ticket;
    }

    private void enqueue(String name, Ticket ticket) {
        int before = scheduler.waitingThreads();
        Runnable turn =
                () -> {
                    scheduler.acquire(ticket, () -> {});
                    order.add(name);
                    scheduler.release(ticket);
                };
        threads.add(Thread.ofPlatform().daemon().start(turn));
        while (scheduler.waitingThreads() == before) LockSupport.parkNanos(100_000);
    }

    private List<String> finishedOrder() throws InterruptedException {
        for (Thread thread : threads) thread.join();
        return order;
    }

    @Test
    void theQueryWithTheLeastTimeRunsFirstAndTheNewestBreaksATie() throws InterruptedException {
        List<Ticket> tickets =
                List.of(afterSlices(9), afterSlices(2), afterSlices(0), afterSlices(0));
        Ticket holder = running();
        for (int i = 0; i < tickets.size(); i++) enqueue("q" + i, tickets.get(i));

        scheduler.release(holder);

        assertThat(finishedOrder()).containsExactly("q3", "q2", "q1", "q0");
    }

    @Test
    void aLongPauseOfTheProcessDoesNotMakeAShortQueryExpensive() throws InterruptedException {
        Ticket paused = running();
        clock.addAndGet(300 * CoreLeases.SLICE_NANOS);
        scheduler.release(paused);
        Ticket expensive = afterSlices(3);
        Ticket holder = running();
        enqueue("expensive", expensive);
        enqueue("paused", paused);

        scheduler.release(holder);

        assertThat(finishedOrder()).containsExactly("paused", "expensive");
    }

    @Test
    void aThreadWhoseLeaseExpiresBeforeItWakesUpStillRuns() {
        Ticket holder = running();
        Ticket late = scheduler.newQuery(QueryControl.NONE);
        var checks = new AtomicLong();

        scheduler.acquire(
                late,
                () -> {
                    assertThat(checks.incrementAndGet()).as("checks while waiting").isOne();
                    scheduler.release(holder);
                    clock.addAndGet(2 * CoreLeases.LEASE_NANOS);
                    Ticket next = scheduler.newQuery(QueryControl.NONE);
                    scheduler.acquire(next, () -> {});
                    scheduler.release(next);
                });

        assertThat(checks).hasValue(1);
        assertThat(scheduler.renew(late)).isTrue();
    }

    @Test
    void shortQueriesDoNotStarveALongOne() throws InterruptedException {
        Ticket longQuery = afterSlices(100);
        Ticket holder = running();
        enqueue("long", longQuery);
        for (int i = 0; i < 8; i++) enqueue("short", scheduler.newQuery(QueryControl.NONE));

        scheduler.release(holder);

        assertThat(finishedOrder().indexOf("long")).isEqualTo(3);
    }

    @Test
    void aThreadMustYieldAfterItsSliceOnlyIfAnotherWaits() throws InterruptedException {
        Ticket holder = running();
        clock.addAndGet(CoreLeases.SLICE_NANOS);
        assertThat(scheduler.renew(holder)).isTrue();

        enqueue("other", scheduler.newQuery(QueryControl.NONE));

        assertThat(scheduler.renew(holder)).isFalse();
        scheduler.acquire(holder, () -> {});
        assertThat(finishedOrder()).containsExactly("other");
    }

    @Test
    void aBlockedThreadLosesItsCore() throws InterruptedException {
        Ticket blocked = running();
        enqueue("other", scheduler.newQuery(QueryControl.NONE));

        clock.addAndGet(CoreLeases.LEASE_NANOS + 1);

        assertThat(finishedOrder()).containsExactly("other");
        assertThat(blocked.hasCore()).isFalse();
    }

    @Test
    void aWaitEndsWithItsQuery() {
        Ticket holder = running();
        Runnable timedOut =
                () -> {
                    throw QueryBudget.timeout();
                };

        assertThatThrownBy(() -> scheduler.acquire(scheduler.newQuery(QueryControl.NONE), timedOut))
                .isInstanceOf(QueryException.class);

        assertThat(scheduler.waitingThreads()).isZero();
        assertThat(holder.hasCore()).isTrue();
    }
}
