package io.lynse.model.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.error.LynseError;
import io.lynse.memory.MemoryBudget;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

class QueryControlTest {

    private static final LynseError REASON = new LynseError.DeadlineExceeded("cancelled");

    private final QueryControl control = new QueryControl();

    @Test
    void sumsScansAndBoundsTheirLabels() {
        for (int i = 0; i < 20; i++)
            control.addUnindexedScans(
                    new UnindexedScans(5, List.of("field:" + i, "bm25:\n" + "x".repeat(500))));

        assertThat(control.unindexedScans().rows()).isEqualTo(100);
        assertThat(control.unindexedScans().missingIndexes())
                .hasSize(8)
                .startsWith("bm25:?" + "x".repeat(74), "field:0");
    }

    @Test
    void theSharedControlKeepsNoScans() {
        QueryControl.NONE.addUnindexedScans(new UnindexedScans(5, List.of("sparse")));

        assertThat(QueryControl.NONE.unindexedScans()).isEqualTo(UnindexedScans.NONE);
    }

    @Test
    void cancellationExpiresTheDeadlineAndThoseDerivedFromIt() {
        Deadline deadline = Deadline.after(Duration.ofHours(2), () -> 0).controlledBy(control);
        Deadline attempt = deadline.atMost(Duration.ofHours(1));
        assertThat(attempt.passed()).isFalse();

        control.cancel(REASON);

        assertThat(deadline.passed()).isTrue();
        assertThat(attempt.passed()).isTrue();
    }

    @Test
    void eachRegisteredListenerRunsOnceAndTheFirstReasonStays() {
        var calls = new ArrayList<String>();
        control.onCancel(() -> calls.add("before"));
        control.onCancel(() -> calls.add("removed")).close();

        assertThat(control.cancel(REASON)).isTrue();
        assertThat(control.cancel(new LynseError.Internal("second"))).isFalse();
        control.onCancel(() -> calls.add("after"));

        assertThat(calls).containsExactly("before", "after");
        assertThat(control.reason()).isEqualTo(REASON);
    }

    @Test
    void aPlainDeadlineCannotBeCancelled() {
        Deadline deadline = Deadline.after(Duration.ofHours(1), () -> 0);

        assertThat(deadline.control().cancel(REASON)).isFalse();
        assertThat(deadline.passed()).isFalse();
    }

    @Test
    void reportsTheMemoryOfTheTrackedShares() {
        var budget = new MemoryBudget("of the test", 1 << 20);
        try (var kept = budget.share();
                var removed = budget.share()) {
            control.track(kept);
            control.track(removed).close();
            kept.grow(100);
            removed.grow(50);

            assertThat(control.memoryBytes()).isEqualTo(100);
        }
    }
}
