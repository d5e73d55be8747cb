package io.lynse.query.syntax;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.query.api.QueryException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Instant;
import java.time.ZoneOffset;

class TimeFormatTest {
    /** A Sunday in the last ISO week of the year before. */
    private static final Instant TIME = Instant.parse("2023-01-01T15:04:05.012345678Z");

    @ParameterizedTest
    @CsvSource({
        "%y %C %G %g %b %h %B %e %j, 23 20 2022 22 Jan Jan January  1 001",
        "%a %A %u %w %U %W %V, Sun Sunday 7 0 01 00 52",
        "%k %I %l %p %P %s, 15 03  3 PM pm 1672585445",
        "%F %T %R %r %D, 2023-01-01 15:04:05 15:04 03:04:05 PM 01/01/23",
        "%c, Sun Jan  1 15:04:05 2023",
        "%x %X %z %:z %Z, 01/01/23 15:04:05 +0000 +00:00 UTC",
        "%-d %_m %0e %N %3N, 1  1 01 012345678 012",
        "%f %Q %6Q %% 5%, 012345 012 012345 % 5%"
    })
    void formatsEachDirective(String format, String expected) {
        assertThat(TimeFormat.format(TIME.atZone(ZoneOffset.UTC), format, 1000))
                .isEqualTo(expected);
    }

    @Test
    void anUnknownDirectiveInAComputedFormatFailsTheQuery() {
        assertThatThrownBy(() -> TimeFormat.format(TIME.atZone(ZoneOffset.UTC), "%Y %J", 1000))
                .isInstanceOfSatisfying(
                        QueryException.class,
                        failure ->
                                assertThat(failure.code())
                                        .isEqualTo(QueryException.Code.INVALID_QUERY));
    }
}
