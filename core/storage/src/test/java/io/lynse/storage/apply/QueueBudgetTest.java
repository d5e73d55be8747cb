package io.lynse.storage.apply;

import static org.assertj.core.api.Assertions.assertThat;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

class QueueBudgetTest {

    private static final int KIB = 1024;
    private static final Duration NO_WAIT = Duration.ZERO;
    private static final Duration LONG_WAIT = Duration.ofMinutes(1);

    private final QueueBudget budget = new QueueBudget(100 * KIB);

    @Test
    void admitsEntriesThatFit() throws InterruptedException {
        assertThat(budget.acquire(60 * KIB, NO_WAIT)).isTrue();
        assertThat(budget.acquire(40 * KIB, NO_WAIT)).isTrue();
        assertThat(budget.acquire(1 * KIB, NO_WAIT)).isFalse();
        budget.release(40 * KIB);
        assertThat(budget.acquire(1 * KIB, NO_WAIT)).isTrue();
    }

    @Test
    void admitsOversizedEntryWhenQueueIsEmpty() throws InterruptedException {
        assertThat(budget.acquire(1 * KIB, NO_WAIT)).isTrue();
        assertThat(budget.acquire(500 * KIB, NO_WAIT)).isFalse();
        budget.release(1 * KIB);
        assertThat(budget.acquire(500 * KIB, NO_WAIT)).isTrue();
        assertThat(budget.acquire(1 * KIB, NO_WAIT)).isFalse();
    }

    @Test
    void waiterAcquiresReleasedCapacity() throws Exception {
        assertThat(budget.acquire(100 * KIB, NO_WAIT)).isTrue();
        CompletableFuture<Boolean> waiting =
                CompletableFuture.supplyAsync(() -> {
                    try {
                        return budget.acquire(100 * KIB, LONG_WAIT);
                    } catch (InterruptedException interrupted) {
                        return false;
                    }
                });
        budget.release(100 * KIB);
        assertThat(waiting.get()).isTrue();
    }

    @Test
    void largeEntryIsNotStarved() throws Exception {
        assertThat(budget.acquire(50 * KIB, NO_WAIT)).isTrue();
        CompletableFuture<Boolean> large =
                CompletableFuture.supplyAsync(() -> {
                    try {
                        return budget.acquire(500 * KIB, LONG_WAIT);
                    } catch (InterruptedException interrupted) {
                        return false;
                    }
                });
        Awaitility.await()
                .atMost(LONG_WAIT)
                .until(() -> {
                    boolean overtook = budget.acquire(KIB, NO_WAIT);
                    if (overtook) budget.release(KIB);
                    return !overtook;
                });
        budget.release(50 * KIB);
        assertThat(large.get()).isTrue();
    }
}
