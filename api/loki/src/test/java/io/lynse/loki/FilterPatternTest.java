package io.lynse.loki;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FilterPatternTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "user <*> logged in | user bob logged in | user <_> logged in",
                "<*> <*> disk full | 1 2 3 disk full | <_> disk full",
                "disk full | {\"msg\":\"disk full\"} | <_>disk full<_>",
                "in <init> now | in <init> now | in<_>init<_>now",
                "<*> | 42 | <_>"
            })
    void coversTheWholeExampleLine(String nativePattern, String example, String expected) {
        assertThat(FilterPattern.of(nativePattern, example)).isEqualTo(expected);
    }
}
