package io.lynse.model.version;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FormatLevelTest {
    @Test
    void numbersAreConsecutiveAndEndAtCurrent() {
        assertThat(FormatLevel.values())
                .allSatisfy(level -> assertThat(level.number()).isEqualTo(level.ordinal()))
                .endsWith(FormatLevel.CURRENT);
    }

    @ParameterizedTest
    @CsvSource({
        "0.1.0, 0, 0",
        "0.2.0, 1, 2",
        "0.3.0, 3, 6",
        "0.4.0, 7, 9",
        "0.5.0, 10, 11",
        "0.6.0, 12, 14",
        "0.7.0, 15, 18"
    })
    void releasedNumbersKeepTheirRelease(String release, int first, int last) {
        assertThat(FormatLevel.releases()).containsOnlyOnce(release);
        for (int number = first; number <= last; number++)
            assertThat(FormatLevel.oldestRelease(number)).isEqualTo(release);
    }
}
