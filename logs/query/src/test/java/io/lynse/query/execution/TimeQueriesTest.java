package io.lynse.query.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.events.model.LogEvent;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.QueryException;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;

/** Time zones, spans and time functions, with answers that were worked out from a calendar. */
class TimeQueriesTest {
    private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");
    private static final Instant NOW = Instant.parse("2025-03-31T10:20:30Z");

    private final TwoShards shards = new TwoShards();

    @AfterEach
    void close() {
        shards.close();
    }

    /** Adds an event for each hour, alternating between the shards. */
    private void hourly(String start, int hours) {
        for (InMemoryShard shard : List.of(shards.a, shards.b)) {
            var events = new ArrayList<LogEvent>();
            for (int n = shard.equals(shards.a) ? 0 : 1; n < hours; n += 2) {
                long seconds = Instant.parse(start).getEpochSecond() + 3_600L * n;
                events.add(InMemoryShard.event(seconds, "n", n, "k", n % 2 == 0 ? 0 : n % 8));
            }
            shard.append("main", events);
        }
    }

    private TwoShards.Answer run(String text, @Nullable ZoneId zone) {
        var query = new LogQuery(text, Long.MIN_VALUE, Long.MAX_VALUE, false, NOW, false, zone);
        return shards.run(query, 0, Long.MAX_VALUE);
    }

    @Test
    void daysFollowTheClocks() {
        hourly("2025-03-28T23:00:00Z", 71);
        hourly("2025-10-25T22:00:00Z", 25);

        TwoShards.Answer days = run("| timechart count span=1d", BERLIN);

        assertThat(days.column("count")).containsExactly(24L, 23L, 24L, 25L);
        assertThat(days.column("_time").get(2)).isEqualTo(Instant.parse("2025-03-30T22:00:00Z"));
        assertThat(run("| bucket span=1d _time | stats count by _time", BERLIN).rows())
                .isEqualTo(days.rows());
        assertThat(run("| timechart span=1mon count", BERLIN).column("count"))
                .containsExactly(71L, 25L);
        assertThat(run("earliest=-1d@d latest=@d | stats count", BERLIN).column("count"))
                .containsExactly(23L);
        assertThat(run("earliest=-1d@d latest=@d | stats count", null).column("count"))
                .containsExactly(24L);
    }

    @Test
    void weeksStartOnThursdayOnlyWithoutAZone() {
        hourly("2025-01-15T12:00:00Z", 1);

        assertThat(run("| timechart span=1w count", null).column("_time"))
                .containsExactly(Instant.parse("2025-01-09T00:00:00Z"));
        assertThat(run("| timechart span=1w count", ZoneId.of("UTC")).column("_time"))
                .containsExactly(Instant.parse("2025-01-12T00:00:00Z"));
        assertThat(run("| timechart span=1w@w1 count", BERLIN).column("_time"))
                .containsExactly(Instant.parse("2025-01-12T23:00:00Z"));
    }

    @Test
    void theDefaultSpanFollowsTheRangeOfTheData() {
        hourly("2025-01-01T00:00:00Z", 240);

        assertThat(run("| timechart count", null).column("count")).hasSize(10).containsOnly(24L);
        assertThat(run("n<48 | timechart count", null).column("count")).hasSize(48);
        assertThat(run("| bin n bins=5 | stats count by n", null).column("n"))
                .containsExactly(0L, 100L, 200L);
        assertThat(run("n<0 | timechart count", null).rows()).isEmpty();
    }

    @Test
    void aLimitKeepsTheLargestSeries() {
        hourly("2025-01-01T00:00:00Z", 20);

        TwoShards.Answer limited = run("| timechart span=1d limit=2 count by k", null);

        assertThat(limited.column("k")).containsExactly(0L, 1L, "OTHER");
        assertThat(limited.column("count")).containsExactly(10L, 3L, 7L);
        assertThat(run("| timechart count by k limit=1 useother=f bins=2", null).column("count"))
                .containsExactly(10L);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '`',
            textBlock =
                    """
                    eval v=now(); 1743416430
                    eval v=strftime(now(), "%F %T %Z %z"); 2025-03-31 12:20:30 CEST +0200
                    eval v=strftime(_time, "%H %Z %:z"); 13 CET +01:00
                    eval v=now() - relative_time(now(), "-2d"); 169200
                    eval v=relative_time(_time, "@mon"); 1735686000
                    eval v=strptime("2025-01-15 13:00:00", "%F %T"); 1736942400
                    eval v=strptime("15/jan/2025:07:00:00 -0500", "%d/%b/%Y:%H:%M:%S %z"); 1736942400
                    eval v=strptime("2025-01-15T12:00:00.25Z", "%Y-%m-%dT%H:%M:%S.%3N%Z"); 1736942400.25
                    eval v=strptime("Jan  5 12:00 AM EST", "%b %e %I:%M %p %Z"); 1736053200
                    eval v=strptime("1736942400500", "%s%3N"); 1736942400.5
                    eval v=isnull(strptime("2025-02-30", "%F")); true
                    eval v=time_bucket(_time, "1d"); 2025-01-14T23:00:00Z
                    convert ctime(_time) as v; 01/15/2025 13:00:00
                    eval v="2025-01-16" | convert mktime(v) timeformat="%F"; 1736982000
                    eval v="1+02:03:04" | convert dur2sec(v); 93784
                    eval v="2m" | convert memk(v); 2048
                    eval v="1,234.5", w="x" | convert auto(*) none(w); 1234.5
                    eval v="12ms" | convert rmunit(v); 12
                    eval v="n/a" | convert num(v) | eval v=isnull(v); true
                    """)
    void computes(String commands, String expected) {
        hourly("2025-01-15T12:00:00Z", 1);

        assertThat(run("| " + commands + " | eval v=tostring(v)", BERLIN).column("v"))
                .containsExactly(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "eval v=strptime(a, \"%J\")",
                "eval v=relative_time(_time, \"soon\")",
                "timechart span=1.5mon count",
                "timechart span=1d@h count",
                "timechart span=1h span=2h count",
                "timechart count partial=f",
                "convert ctime(a*) as b"
            })
    void rejects(String command) {
        assertThatThrownBy(() -> run("| " + command, null))
                .isInstanceOf(QueryException.class)
                .hasMessageContaining("position");
    }
}
