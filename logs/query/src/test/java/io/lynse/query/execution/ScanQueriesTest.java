package io.lynse.query.execution;

import static io.lynse.query.execution.InMemoryShard.event;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.query.api.LogQuery;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;

class ScanQueriesTest {
    /** The small budget of the coordinator gives pages of 4 KiB. */
    private final TwoShards shards =
            new TwoShards(new ShardQuerySettings(2, 16, 64 << 20, 0), 128 << 10).fill(1000);

    @AfterEach
    void releasesEverything() {
        shards.close();
        assertThat(shards.executor.stats().memoryBytes()).isZero();
        assertThat(shards.queries.memoryBytes()).isZero();
    }

    private static List<Long> numbers(long from, long to) {
        return LongStream.range(from, to).boxed().toList();
    }

    @Test
    void mergesBoundedPagesByTime() {
        TwoShards.Answer answer = shards.run("from main");
        assertThat(answer.column("n")).isEqualTo(numbers(0, 1000));
        assertThat(answer.outcome().total()).isEqualTo(1000);
        assertThat(answer.outcome().scanned()).isEqualTo(1000);
        assertThat(shards.a.largestResponse).hasValueLessThan(4200);
    }

    @Test
    void pagesThroughEqualTimesWithoutGapsOrRepeats() {
        for (long chunk = 0; chunk < 3; chunk++)
            shards.a.append(
                    "ties",
                    numbers(chunk * 100, chunk * 100 + 100).stream()
                            .map(n -> event(7, "n", n))
                            .toList());
        assertThat(shards.run("from ties").column("n")).isEqualTo(numbers(0, 300));
        assertThat(shards.run("from ties | sort -_time").column("n")).isEqualTo(numbers(0, 300));
    }

    @Test
    void laterPagesIgnoreEventsThatArriveDuringTheQuery() {
        shards.a.beforeCall =
                () -> {
                    if (shards.a.calls.get() > 1) shards.a.append(event(900, "n", -1));
                };
        assertThat(shards.run("from main").column("n")).isEqualTo(numbers(0, 1000));
    }

    @Test
    void aRowThatIsLargerThanAPageIsStillReturned() {
        shards.a.append(
                "big", List.of(event(1, "x", "a".repeat(9000)), event(2, "x", "b".repeat(9000))));
        assertThat(shards.run("from big | eval n=len(x)").column("n"))
                .containsExactly(9000L, 9000L);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    from main;                               1 2 3;       1000
                    k=0;                                     3 6 9;       334
                    | eval m=n*2 | where m>=1000;            501 502 503; 500
                    | head 20;                               1 2 3;       20
                    | head 2;                                1;           2
                    | head 20 | where k=1;                   4 7 10;      7
                    | tail 5;                                996 997 998; 5
                    | sort -n;                               998 997 996; 1000
                    | sort -_time | head 7;                  998 997 996; 7
                    | sort -k | tail 4;                      993 996 999; 4
                    | sort k, -n | table n;                  996 993 990; 1000
                    | eval _time=0-n | sort _time;           998 997 996; 1000
                    | dedup k;                               1 2;         3
                    n<600 | dedup n;                         1 2 3;       600
                    | sort -n | dedup k;                     998 997;     3
                    | head 50 | tail 4;                      47 48 49;    4
                    | head 9 | sort -k;                      5 8 1;       9
                    | head 9 | stats max(n) as n by k;       7 8;         3
                    from m*, main;                           1 2 3;       1000
                    """)
    void appliesOffsetAndLimitAndCountsAllRows(String text, String expected, long total) {
        TwoShards.Answer answer = shards.run(LogQuery.of(text), 1, 3);
        assertThat(answer.column("n"))
                .isEqualTo(Arrays.stream(expected.split(" ")).map(Long::valueOf).toList());
        assertThat(answer.outcome().total()).isEqualTo(total);
    }

    @Test
    void sortsMoreRowsThanFitInMemory() {
        assertThat(shards.run("| sort -n").column("n")).isEqualTo(numbers(0, 1000).reversed());
    }

    @ParameterizedTest
    @ValueSource(strings = {"from main", "| sort -_time", "| tail 3", "n>=0 | head 3"})
    void aLimitedQueryReadsOnlyTheChunkWithItsRows(String text) {
        try (var serial =
                new TwoShards(new ShardQuerySettings(1, 16, 64 << 20, 0), 64 << 20).fill(1000)) {
            assertThat(serial.run(LogQuery.of(text), 0, 3).rows()).hasSize(3);
            assertThat(serial.a.calls).hasValue(1);
            // One pass selects the rows, and one reads their fields.
            assertThat(serial.a.openedChunks).hasValue(2);
        }
    }

    @Test
    void theTimeRangeExcludesItsEnd() {
        var range = new LogQuery("from main", 198_000_000_000L, 202_000_000_000L, false);
        assertThat(shards.run(range, 0, 10).column("n")).isEqualTo(numbers(198, 202));
        var empty = new LogQuery("from main", Long.MIN_VALUE, Long.MIN_VALUE, false);
        assertThat(shards.run(empty, 0, 10).outcome().total()).isZero();
        assertThat(shards.run("from unknown").rows()).isEmpty();
    }

    @Test
    void aLimitOfZeroOnlyCounts() {
        TwoShards.Answer answer = shards.run(LogQuery.of("k=1"), 0, 0);
        assertThat(answer.rows()).isEmpty();
        assertThat(answer.outcome().total()).isEqualTo(333);
    }
}
