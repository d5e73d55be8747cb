package io.lynse.query.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.query.api.QueryException;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SubsearchTest {
    private final TwoShards shards = new TwoShards().fill(200);

    @AfterEach
    void close() {
        shards.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '>',
            quoteCharacter = '`',
            textBlock =
                    """
                    [search n=4 | fields k] > 67
                    n<10 NOT [search n=4 | fields k] > 7
                    [search n<3 | fields n, k] > 3
                    [search n<3 | fields n, k | format] > 3
                    [search n=-1 | fields k] > 0
                    [search n=-1 | format] > 0
                    | stats count by _time | search [search n=-1 | format] > 0
                    NOT [search n=-1 | fields k] > 200
                    n IN [search n<50 | stats count by k | fields k] > 3
                    n NOT IN ([search n=1 | fields k]) > 199
                    [search k=2 | return 2 n] > 2
                    [search n=5 | return n=k] k=2 > 1
                    [search n=1 | eval search="n<7 OR n=9" | fields search] > 8
                    [search [search n=7 | fields k] n<10 | fields n] > 3
                    $low = n<10; $ones = from $low | where k=1 | fields n; [$ones] > 3
                    $counts = | stats count by k; from $counts count=67 > 2
                    """)
    void filtersByTheRowsOfTheSubsearch(String search, long expected) {
        assertThat(shards.run(search + " | stats count").column("count")).containsExactly(expected);
    }

    @Test
    void failsInsteadOfTruncating() {
        try (var large = new TwoShards().fill(SubsearchRows.WIDE_ROWS_MAX + 200)) {
            assertThat(large.run("[search * | fields n] | stats count").column("count"))
                    .containsExactly(SubsearchRows.WIDE_ROWS_MAX + 200L);
            assertThatThrownBy(() -> large.run("[search * | fields n, k] | stats count"))
                    .hasMessageContaining("subsearch at position 2 returns more than 10000");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[search a",
                "a [search b | stast]",
                "from $x",
                "$a = b; $a = c; d",
                "n IN [search * | fields n, k]"
            })
    void rejects(String query) {
        assertThatThrownBy(() -> shards.run(query))
                .isInstanceOf(QueryException.class)
                .hasMessageContaining("position");
    }

    @Test
    void aLiveTailRefusesSubsearches() {
        assertThatThrownBy(() -> shards.queries.tail("[search n=1 | fields k]", 1, 0))
                .hasMessageContaining("subsearch");
    }
}
