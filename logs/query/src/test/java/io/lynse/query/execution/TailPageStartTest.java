package io.lynse.query.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.query.codec.ValueOutput;
import io.lynse.query.plan.RowPosition;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

class TailPageStartTest {
    private static TailPageStart page(boolean hasMore, long... seconds) {
        var position = new RowPosition(List.of(), 1, 1);
        List<ResultPage.EncodedRow> rows =
                Arrays.stream(seconds)
                        .mapToObj(each ->
                                Map.<String, Object>of("_time", Instant.ofEpochSecond(each)))
                        .map(row -> ResultPage.encodeRow(position, row, null, new ValueOutput()))
                        .toList();
        return TailPageStart.of(ResultPage.encode(new ResultPage.Header(1, 0, 0, hasMore), rows));
    }

    @Test
    void pagesAreOrderedByTheirFirstRows() {
        assertThat(
                        Stream.of(page(false, 5, 1), page(false, 3, 9), page(false))
                                .sorted(TailPageStart.OLDEST_FIRST))
                .extracting(TailPageStart::time)
                .containsExactly(null, Instant.ofEpochSecond(3), Instant.ofEpochSecond(5));
    }

    @Test
    void onlyTheLastPageWithRowsWaits() {
        assertThat(page(false, 1).waitsForOthers()).isTrue();
        assertThat(page(true, 1).waitsForOthers()).isFalse();
        assertThat(page(false).waitsForOthers()).isFalse();
        assertThat(TailPageStart.of(new byte[0]).waitsForOthers()).isFalse();
    }
}
