package io.lynse.engine.flush;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.time.Duration;
import java.util.List;

class FlushThresholdsTest {

    // 20,000 changes, 1,000 bytes, 300 scanned rows.
    static final FlushThresholds THRESHOLDS =
            new FlushThresholds(20_000, 1_000, 300, Duration.ofSeconds(5));

    static final List<Arguments> TABLE =
            List.of(
                    arguments("empty memtable", 0, 0, 500, true, false),
                    arguments("below all thresholds", 10, 10, 299, false, false),
                    arguments("row threshold reached", 20_000, 10, 0, false, true),
                    arguments("lower row threshold with a graph", 1_000, 10, 0, true, true),
                    arguments("just below the graph row threshold", 999, 10, 0, true, false),
                    arguments("byte threshold reached with one row", 1, 1_000, 0, false, true),
                    arguments("scan threshold reached", 1, 10, 300, false, true));

    @ParameterizedTest(name = "{0}")
    @FieldSource("TABLE")
    void decidesWhenFlushIsDue(
            String when, int rows, long bytes, long scanned, boolean graph, boolean due) {
        assertThat(THRESHOLDS.isFlushDue(rows, bytes, scanned, graph)).isEqualTo(due);
    }
}
