package io.lynse.storage.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CheckpointBacklogTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "no writes,                    0,    0,    500, 0,     false",
        "a small store,                1,    0,    1,   32,    true",
        "a trickle into a large store, 10,   5,    1,   1700,  false",
        "the same after 54 intervals,  540,  270,  54,  1700,  true",
        "as much log as fixed cost,    1700, 5,    1,   1700,  true",
        "a slow entry,                 1,    3000, 1,   1700,  true",
        "a huge store,                 1,    0,    119, 20000, false",
        "the same after an hour,       1,    0,    120, 20000, true"
    })
    void decides(String load, long kib, long millis, int intervals, long fixedKib, boolean due) {
        var backlog = CheckpointBacklog.EMPTY.plusEntry(kib << 10, millis * 1_000_000);
        for (int i = 0; i < intervals; i++) backlog = backlog.plusInterval();

        assertThat(backlog.isDue(fixedKib << 10)).as(load).isEqualTo(due);
    }

    @ParameterizedTest
    @ValueSource(longs = {1 << 20, 10 << 20})
    void theCheckpointsOfADayCostAboutAsMuchAsItsLog(long fixedBytes) {
        long logged = 0;
        long written = 0;
        var backlog = CheckpointBacklog.EMPTY;
        for (int interval = 0; interval < 2880; interval++) {
            logged += 100_000;
            backlog = backlog.plusEntry(100_000, 0).plusInterval();
            if (!backlog.isDue(fixedBytes)) continue;
            written += fixedBytes;
            backlog = CheckpointBacklog.EMPTY;
        }

        assertThat(written).isBetween(logged / 2, logged);
    }
}
