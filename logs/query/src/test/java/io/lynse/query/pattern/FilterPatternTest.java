package io.lynse.query.pattern;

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
                "disk full | {\"msg\":\"disk full\"} | <_>:\"disk full\"}",
                "disk full | {\"disk\":1,\"msg\":\"disk full\",\"n\":2} | <_>:\"disk full\",<_>",
                "a=<*> b=ok | {\"b\":\"ok\",\"a\":7} | {\"b\":\"ok\",\"a\":<_>",
                "cron[<*>]: done | cron[71]: done | cron[<_>]: done",
                "in <init> now | in <init> now | in <_>init<_> now",
                "run `x` now | run `x` now | run <_>x<_> now",
                "磁盘<*>已满 | 磁盘7已满 | 磁盘<_>已满",
                "<*> | 42 | <_>"
            })
    void coversTheWholeExampleLine(String nativePattern, String example, String expected) {
        FilterPattern filter = FilterPattern.of(nativePattern, example);

        assertThat(filter.text()).isEqualTo(expected);
        assertThat(FilterPattern.of(nativePattern, filter.encode())).isEqualTo(filter);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "got -1 rows | got 1 rows | got <_> rows",
                "got rows | got  rows | got<_>rows",
                "got [] rows | got [1] rows | got [<_> rows"
            })
    void aMergedWildcardHasACharacterInBothLines(String first, String second, String expected) {
        assertThat(
                        FilterPattern.of("got rows", first)
                                .merge(FilterPattern.of("got rows", second))
                                .text())
                .isEqualTo(expected);
    }
}
