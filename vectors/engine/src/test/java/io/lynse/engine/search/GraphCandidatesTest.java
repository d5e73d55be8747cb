package io.lynse.engine.search;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GraphCandidatesTest {

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a short scan is exact,                   10,  64,  15000,   60000, true",
        "half of a small graph,                   10,  64,  30000,   60000, false",
        "a tenth of a large graph,                10, 250, 100000, 1000000, false",
        "a hundredth of a very large graph,       10, 250,  70000, 7000000, true",
        "a large k keeps the whole beam,         100, 200,  50000,  500000, true",
        "a large k and a filter that keeps most, 100, 200, 400000,  500000, false"
    })
    void choosesTheFasterSearch(
            String when, int k, int width, int selected, int rows, boolean scans) {
        assertThat(GraphCandidates.isScanFaster(k, width, selected, rows))
                .as(when)
                .isEqualTo(scans);
    }
}
