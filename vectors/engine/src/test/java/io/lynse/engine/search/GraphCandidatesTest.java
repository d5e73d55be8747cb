package io.lynse.engine.search;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GraphCandidatesTest {

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a short scan is exact,                    64,  15000,   60000, true",
        "half of a small graph,                    64,  30000,   60000, false",
        "a tenth of a large graph,                250, 100000, 1000000, false",
        "a hundredth of a very large graph,       250,  70000, 7000000, true",
        "a tenth of a medium graph,               200,  50000,  500000, true",
        "a filter that keeps most rows,           200, 400000,  500000, false"
    })
    void choosesTheFasterSearch(String when, int width, int selected, int rows, boolean scans) {
        assertThat(GraphCandidates.isScanFaster(width, selected, rows)).as(when).isEqualTo(scans);
    }
}
