package io.lynse.coordinator.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.coordinator.routing.ReadKind.Workload;
import io.lynse.error.LynseError;
import io.lynse.metadata.MemberImage;
import io.lynse.model.request.QueryControl;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/** A call becomes late only when it advances the virtual clock. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class HedgesTest {
    private static final long DELAY = 1_000;
    private static final ReadOutcome<String> FIRST = success("first");
    private static final ReadOutcome<String> SECOND = success("second");
    private static final LynseError ERROR = new LynseError.DeadlineExceeded("cancelled");

    private final AtomicLong now = new AtomicLong();
    private final ReadCounts counts = new ReadCounts();
    private final Hedges hedges = new Hedges(now::get, counts);
    private final QueryControl query = new QueryControl();
    private final CompletableFuture<Boolean> secondStarted = new CompletableFuture<>();

    @Test
    void aPunctualReadIsNotHedged() {
        for (int i = 0; i < 100; i++) assertThat(run(_ -> FIRST, _ -> SECOND)).isEqualTo(FIRST);
        assertThat(counts.hedges()).isZero();
    }

    @Test
    void theHedgeAnswersForAHungMember() {
        ReadOutcome<String> outcome =
                run(
                        control -> {
                            now.addAndGet(DELAY);
                            return hang(control);
                        },
                        _ -> SECOND);
        assertThat(outcome).isEqualTo(SECOND);
        assertThat(counts.hedges()).isEqualTo(1);
        assertThat(query.isCancelled()).isFalse();
    }

    /** The request frees its memory when the read returns. */
    @Test
    void theLosingHedgeHasEndedWhenTheReadReturns() {
        var ended = new AtomicBoolean();
        ReadOutcome<String> outcome =
                run(
                        _ -> afterHedgeStarts(FIRST),
                        control -> {
                            secondStarted.complete(true);
                            ReadOutcome<String> cancelled = hang(control);
                            ended.set(true);
                            return cancelled;
                        });
        assertThat(outcome).isEqualTo(FIRST);
        assertThat(ended).isTrue();
    }

    @Test
    void aFailedHedgeDoesNotEndTheFirstCall() {
        ReadOutcome<String> outcome =
                run(
                        control -> {
                            ReadOutcome<String> late = afterHedgeStarts(FIRST);
                            return control.isCancelled() ? new ReadOutcome.Failed<>(ERROR) : late;
                        },
                        _ -> {
                            secondStarted.complete(true);
                            return new ReadOutcome.Failed<>(ERROR);
                        });
        assertThat(outcome).isEqualTo(FIRST);
    }

    @Test
    void cancellingTheQueryEndsBothCalls() {
        ReadOutcome<String> outcome =
                run(
                        control -> {
                            now.addAndGet(DELAY);
                            return hang(control);
                        },
                        control -> {
                            query.cancel(ERROR);
                            return hang(control);
                        });
        assertThat(outcome).isEqualTo(new ReadOutcome.Failed<>(ERROR));
    }

    @Test
    void theBudgetAllowsABurstAndThenFivePercent() {
        assertThat(hedgesOfLateReads(0)).isBetween(500L, 500 + HedgeBudget.BURST_HEDGES);
    }

    @Test
    void aLongHedgeCountsSeveralTimes() {
        assertThat(hedgesOfLateReads(9 * DELAY)).isBetween(50L, 53L);
    }

    private static long hedgesOfLateReads(long hedgeNanos) {
        var budget = new HedgeBudget();
        long started = 0;
        for (int read = 0; read < 10_000; read++) {
            budget.onRead();
            if (!budget.tryAcquire()) continue;
            started++;
            budget.onHedgeEnded(hedgeNanos, DELAY);
        }
        return started;
    }

    private ReadOutcome<String> afterHedgeStarts(ReadOutcome<String> outcome) {
        now.addAndGet(DELAY);
        secondStarted.join();
        return outcome;
    }

    private static ReadOutcome<String> hang(QueryControl control) {
        var cancelled = new CompletableFuture<ReadOutcome<String>>();
        try (var _ = control.onCancel(() -> cancelled.complete(new ReadOutcome.Failed<>(ERROR)))) {
            return cancelled.join();
        }
    }

    private ReadOutcome<String> run(
            Function<QueryControl, ReadOutcome<String>> first,
            Function<QueryControl, ReadOutcome<String>> second) {
        return hedges.run(Workload.SEARCH, DELAY, query, first, second);
    }

    private static ReadOutcome<String> success(String name) {
        return new ReadOutcome.Succeeded<>(name, new MemberImage("http://" + name + ":1", null));
    }
}
