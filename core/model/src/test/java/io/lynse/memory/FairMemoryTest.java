package io.lynse.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.request.QueryControl;

import org.junit.jupiter.api.Test;

class FairMemoryTest {

    private static final long MIB = 1 << 20;

    private final MemoryBudget budget = new MemoryBudget("of the test", 120 * MIB);

    /** Starts a query that releases its memory as soon as it is cancelled. */
    private QueryControl query(String key, long mebibytes) {
        var control = new QueryControl(key);
        MemoryBudget.Share share = budget.share();
        control.track(share);
        control.onCancel(share::close);
        share.grow(mebibytes * MIB);
        return control;
    }

    @Test
    void theKeyWithTheMostMemoryLosesOnlyItsLargestQuery() {
        QueryControl small = query("heavy", 30);
        QueryControl large = query("heavy", 45);
        QueryControl other = query("other", 42);

        assertThat(query("light", 20).memoryBytes()).isEqualTo(20 * MIB);

        assertThat(large.reason()).isInstanceOf(LynseError.Overloaded.class);
        assertThat(small.isCancelled()).isFalse();
        assertThat(other.isCancelled()).isFalse();
    }

    @Test
    void severalQueriesGiveWayUntilTheRequestFits() {
        for (int i = 0; i < 12; i++) query("heavy", 10);

        query("light", 55);

        assertThat(budget.usedBytes()).isEqualTo((60 + 55) * MIB);
    }

    @Test
    void aKeyGetsNeitherMoreThanAnEqualShareNorTheMemoryOfItsOwnQueries() {
        QueryControl running = query("heavy", 100);

        assertThatThrownBy(() -> query("light", 61)).isInstanceOf(LynseException.class);
        assertThatThrownBy(() -> query("heavy", 30)).isInstanceOf(LynseException.class);

        assertThat(running.isCancelled()).isFalse();
    }

    @Test
    void workWithoutAKeyNeitherTakesMemoryNorLosesIt() {
        QueryControl background = query("", 70);
        assertThatThrownBy(() -> query("light", 55)).isInstanceOf(LynseException.class);
        assertThat(background.isCancelled()).isFalse();
        background.cancel(new LynseError.DeadlineExceeded("ended"));

        QueryControl heavy = query("heavy", 100);
        assertThatThrownBy(() -> query("", 30)).isInstanceOf(LynseException.class);
        assertThat(heavy.isCancelled()).isFalse();
    }
}
