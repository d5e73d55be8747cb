package io.lynse.backend.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.events.model.StreamLimit;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.stream.Collectors;

class StreamProblemsTest {

    @ParameterizedTest
    @CsvSource({
        "16, 799, ''",
        "16, 800, info",
        "16, 1000, warning",
        "17, 7999, ''",
        "17, 8000, warning",
        "17, 10000, warning"
    })
    void theProblemStartsAtEightyPercentOfTheLimit(int level, int streams, String severity) {
        HealthReport report =
                StreamProblems.addTo(
                        HealthReport.of(false, List.of()),
                        "sg0",
                        streams,
                        StreamLimit.atLevel(level));

        assertThat(
                        report.problems().stream()
                                .map(each -> each.severity().toString())
                                .collect(Collectors.joining()))
                .isEqualTo(severity);
        assertThat(report.problems())
                .allMatch(each -> each.action().contains("finalize-upgrade") == level < 17);
    }
}
