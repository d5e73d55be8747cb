package io.lynse.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.math.BigDecimal;

class DurationSyntaxTest {
    private static final DurationSyntax SYNTAX =
            new DurationSyntax("\\d+(?:\\.\\d+)?", "[nuµμm]?s|[mhdy]");

    @ParameterizedTest
    @CsvSource({
        "1.5ns, 1.5",
        "1us1µs1μs, 3e3",
        "1m1ms, 60001e6",
        "1h30m, 54e11",
        "1y1d, 316224e11"
    })
    void addsUpTheParts(String text, BigDecimal nanos) {
        assertThat(SYNTAX.sum(text, BigDecimal.ZERO, (sum, part) -> sum.add(part.nanos())))
                .isEqualByComparingTo(nanos);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1", "s", " 1s", "1s ", "1h 30m", "1h30", "-1s", "1w"})
    void rejectsTextOutsideTheCallersSyntax(String text) {
        assertThat(SYNTAX.sum(text, 0, (parts, _) -> parts + 1)).isNull();
    }
}
