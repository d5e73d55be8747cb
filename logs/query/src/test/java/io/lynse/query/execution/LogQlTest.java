package io.lynse.query.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.events.model.LogEvent;
import io.lynse.events.query.QueryBuilder;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.QueryException;
import io.lynse.query.api.RowSink;
import io.lynse.query.api.TailSession;
import io.lynse.query.command.QueryParser;
import io.lynse.query.logql.LogEntry;
import io.lynse.query.logql.LogQl;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

class LogQlTest {
    private static final long SECOND = 1_000_000_000L;
    private static final TwoShards SHARDS = new TwoShards();
    private static final LogQl LOGQL = new LogQl(SHARDS.queries);

    @BeforeAll
    static void fill() {
        SHARDS.a.append(
                "web",
                List.of(
                        event(
                                1,
                                "GET /a status=200 took=1.5s size=1KiB ip=10.0.0.1",
                                "app",
                                "api",
                                "_labels",
                                "app,host",
                                "host",
                                "h1"),
                        event(
                                3,
                                "ERROR GET /b status=500 took=20ms size=2kB ip=10.0.1.9",
                                "app",
                                "api",
                                "_labels",
                                "app",
                                "trace",
                                "t1",
                                "_metadata",
                                "trace")));
        SHARDS.b.append(
                "web",
                List.of(
                        event(
                                2,
                                "get /debug/x status=none took=1m",
                                "app",
                                "API",
                                "_labels",
                                "app,host",
                                "host",
                                "h2"),
                        event(
                                4,
                                "{\"app\":\"x\",\"n\":4,\"a\":{\"b-c\":1.50,\"l\":[7,8]},\"z\":null}",
                                "app",
                                "db",
                                "_labels",
                                "app",
                                "level",
                                "WARNING",
                                "_metadata",
                                "level")));
        SHARDS.b.append(
                "otel",
                List.of(
                        event(
                                5,
                                "say \"a\\b\" -- ```x``` | head 0 é*",
                                "service.name",
                                "cart",
                                "code",
                                7),
                        event(
                                6,
                                "\033[31mfatal\033[0m from ::1",
                                "service_name",
                                "pay",
                                "_source",
                                "s")));
    }

    @AfterAll
    static void close() {
        SHARDS.close();
    }

    private static LogEvent event(long second, String line, Object... fields) {
        byte[] bytes = line.getBytes(StandardCharsets.UTF_8);
        return InMemoryShard.event(second, fields).setRaw(bytes, 0, bytes.length);
    }

    private static List<LogEntry> entries(
            LogQl logQl, String query, int limit, LogQl.Direction direction) {
        var entries = new ArrayList<LogEntry>();
        logQl.entries(query, 0, Long.MAX_VALUE, limit, direction, entries::add, TwoShards.minute());
        return entries;
    }

    private static List<LogEntry> entries(String query) {
        return entries(LOGQL, query, 100, LogQl.Direction.FORWARD);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '→',
            textBlock =
                    """
                    {app="api"} → 13
                    {app=~"ap"} → ''
                    {app=~"(?i)a.*|db", host!="h2"} → 134
                    {app=~"(db|)"} → 456
                    {app!~"(api)|(db)"} → 256
                    {app=~`a\\.i|d\\|b`} → ''
                    {app=~`\\wb`} → 4
                    {} | app="db" or app="api" and host="h1" → 14
                    {} | app="db" or app="api" | host="h1" → 1
                    {app=""} → 56
                    {index="w*"} → ''
                    {index!~"w.*", source="s"} → 6
                    {service_name="cart"} → 5
                    {service_name=~"cart|pay"} → 56
                    {code="7"} → 5
                    {code="7.0"} → ''
                    {detected_level=~"error|warn|fatal"} → 346
                    {detected_level="unknown"} → 125
                    {} |= `` |= "GET" # a comment → 13
                    {} != "" → ''
                    {} |= "api" → ''
                    {} |= "/a" or "/b" → 13
                    {} != "GET" or "a" → ''
                    {} !~ "(?i)gEt|SAY" → 46
                    {} |~ `status=\\d+` → 13
                    {} |= "\\"a\\\\b\\" -- ```x``` | head 0 \\xc3\\xa9*" → 5
                    {} |> "<_> /<_> status=<_>" !> "GET /a<_>" → 23
                    {} |= ip("10.0.0.0/24") or ip("::1") → 16
                    {} | logfmt | ip != ip("10.0.0.1-10.0.0.255") → 3
                    {} | logfmt | status >= 500 → 23
                    {} | logfmt | status >= 500 | __error__="" → 3
                    {} | logfmt | took > 1s and took <= 1m → 12
                    {} | logfmt | size == 1024B or (size = 2KB, trace="t1") → 13
                    {} | json | __error__="" → 4
                    {} | logfmt | code="7" → 5
                    {} | logfmt code | code="7" → ''
                    {} | json != "a" → ''
                    {} | decolorize |= "fatal from" → 6
                    {} | line_format "{{.app}}" |= "api" → 13
                    {} | drop app="api" | app="" → 1356
                    {} | keep host | app!="" or host="h1" → 1
                    {} | regexp "(?P<code>none)" | code!="" → 2
                    """)
    void selectsEvents(String query, String seconds) {
        assertThat(
                        entries(query).stream()
                                .map(entry -> Long.toString(entry.timeNanos() / SECOND))
                                .collect(Collectors.joining()))
                .isEqualTo(seconds);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '→',
            textBlock =
                    """
                    json → {a_b_c=1.50, app_extracted=x, n=4}
                    json n, e="a.l[1]", l="a.l", q=`a["b-c"]`, m="a.x" → {e=8, l=[7,8], m=, n=4, q=1.50}
                    line_format `a=1 a=2 b="x \\"y" c= d =e f=g=h 1.k=v` | logfmt → {_1_k=v, a=1, b=x "y}
                    line_format `a= b c=1` | logfmt --keep-empty → {a=, b=, c=1}
                    line_format `a=1 b=2` | logfmt x="b", y → {x=2, y=}
                    line_format `a=1 =2 c=3` | logfmt --strict | drop __error_details__ → {__error__=LogfmtParserErr, a=1}
                    line_format `[a] b c d` | pattern `[<app>] <_> <rest>` → {app_extracted=a, rest=c d}
                    line_format `{"p":"1","_entry":"k=v"}` | unpack | logfmt → {k=v, p=1}
                    label_format name=app, text="< {{- .name }} {{.level -}} >" → {name=db, text=<db WARNING>}
                    label_format text="{{.app}}", name=app → {name=db, text=db}
                    """)
    void setsLabels(String pipeline, String labels) {
        assertThat(entries("{app=\"db\"} | " + pipeline).getFirst().parsed()).hasToString(labels);
    }

    private static List<LogEntry> entriesOf(LogEvent event, String query) {
        try (var shards = new TwoShards()) {
            shards.a.append("main", List.of(event));
            return entries(new LogQl(shards.queries), query, 1, LogQl.Direction.FORWARD);
        }
    }

    @Test
    void aListOfValuesCanExceedTheLimitOfRegularExpressions() {
        String query = "{host=~`" + "other\\.example|".repeat(1_000) + "web\\.1`}";

        assertThat(entriesOf(event(1, "x", "host", "web.1"), query)).hasSize(1);
        assertThat(entriesOf(event(1, "x", "host", "web-1"), query)).isEmpty();
    }

    @Test
    void readsResourceAttributesWithoutTheirPrefix() {
        String query = "{service_name=`cart`}";

        assertThat(entriesOf(event(1, "x", "resource.service.name", "cart"), query)).hasSize(1);
        assertThat(
                        entriesOf(
                                event(
                                        1,
                                        "x",
                                        "resource.service.name",
                                        "cart",
                                        "service.name",
                                        "pay"),
                                query))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    E0115 08:00:00.000000 1 sync.go:1] failed, 0, error
                    I0115 08:00:00.000000 1 sync.go:1] no error, 0, info
                    [08:00:00 INF] no error, 0, info
                    [08:00:00 ERR] failed, 0, error
                    err is nil, 25, unknown
                    no error, 16, warn
                    failed, 17, error
                    """)
    void detectsTheLevel(String line, int severity, String level) {
        assertThat(entriesOf(event(1, line, "severity_number", severity), "{}").getFirst().stream())
                .containsEntry("detected_level", level);
    }

    @Test
    void aParserReplacesADefaultLabelButNotAPushedLabel() {
        LogEvent pushed = event(1, "a b", "host", "h", "_source", "http", "_labels", "host");
        LogEvent other = event(1, "a b", "_source", "s");
        String query = "{} | pattern `<host> <source>`";

        assertThat(entriesOf(pushed, query).getFirst().parsed())
                .isEqualTo(Map.of("host_extracted", "a", "source", "b"));
        assertThat(entriesOf(other, query).getFirst().parsed())
                .isEqualTo(Map.of("host", "a", "source_extracted", "b"));
    }

    @Test
    void categorisesLabels() {
        LogEntry entry = entries("{} | trace=\"t1\" | logfmt status").getFirst();

        assertThat(entry.stream())
                .isEqualTo(Map.of("app", "api", "index", "web", "service_name", "api"));
        assertThat(entry.metadata()).isEqualTo(Map.of("trace", "t1", "detected_level", "error"));
        assertThat(entry.parsed()).isEqualTo(Map.of("status", "500"));
        assertThat(entries("{code=\"7\"}").getFirst().fields()).isEqualTo(Map.of("code", "7"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '→',
            textBlock =
                    """
                    vector(1)+vector(1) → {}2.0
                    1 + 2 * 2 ^ 3 ^ 2 -1 → {}1024.0
                    vector(1) / 0 → {}NaN
                    sum(count_over_time({}[5s])) → {}5.0
                    sum(count_over_time({}[5s] offset 4s)) → {}2.0
                    sum(rate(({} |= "GET")[10s])) → {}0.2
                    sum(bytes_over_time({}[1s] | line_format "é")) → {}2.0
                    count_over_time({} | trace="t1" [1m]) → {app=api, detected_level=error, index=web, service_name=api, trace=t1}1.0
                    sum by (level, detected_level) (count_over_time({app="db"} | drop __error__[1m])) → {detected_level=warn, level=WARNING}1.0
                    max(count_over_time({index="otel"}[1m])) by (service_name) → {service_name=cart}1.0 {service_name=pay}1.0
                    sum by (service_name, _time) (count_over_time({}[1m])) → {service_name=API}1.0 {service_name=api}2.0 {service_name=cart}1.0 {service_name=db}1.0 {service_name=pay}1.0
                    sum by (source) (count_over_time({}[1m])) → {source=s}1.0 {}5.0
                    sum without (detected_level, host, trace) (count_over_time({app="api"}[1m])) → {app=api, index=web, service_name=api}2.0
                    sum_over_time({} | logfmt | keep took | unwrap duration(took) [1m]) → {}61.52
                    max_over_time({} | logfmt | unwrap bytes(size) [1m]) by () → {}2000.0
                    avg_over_time({} | logfmt | unwrap status | __error__="" [1m]) by (app) → {app=api}350.0
                    sum by (__error__) (count_over_time({} | json [1m])) → {__error__=JSONParserErr}5.0 {}1.0
                    absent_over_time({app="none", host=~"h"}[1m]) → {app=none}1.0
                    absent_over_time({app="db"}[1m]) → ''
                    sort_desc(BY_INDEX) → {index=web}4.0 {index=otel}2.0
                    label_replace(BY_INDEX, "x", "${1}_$n$9$$", "index", "(.)e(?P<n>.)") → {index=otel}2.0 {index=web, x=w_b$}4.0
                    label_replace(vector(1), "x", "all", "", "") → {x=all}1.0
                    sum by (x) (label_replace(count_over_time({}[1m]), "x", "$1", "code", "(.+)")) → {x=7}1.0 {}5.0
                    bottomk(1, BY_INDEX) → {index=otel}2.0
                    stddev(BY_INDEX) + avg(BY_INDEX) * count(BY_INDEX) → {}7.0
                    3 < BY_INDEX → {index=web}4.0
                    BY_INDEX > bool 3 → {index=otel}0.0 {index=web}1.0
                    BY_INDEX unless BY_INDEX > 3 or vector(0) → {index=otel}2.0 {}0.0
                    BY_INDEX and on () vector(1) → {index=otel}2.0 {index=web}4.0
                    vector(8) / ignoring (index) group_right BY_INDEX → {index=otel}4.0 {index=web}2.0
                    vector(8) - on () group_left (index) topk(1, BY_INDEX) → {index=web}4.0
                    """)
    void evaluatesInstantQueries(String query, String samples) {
        String text = query.replace("BY_INDEX", "sum by (index) (count_over_time({}[1m]))");

        assertThat(
                        LOGQL.instant(text, 6 * SECOND, TwoShards.minute()).series().stream()
                                .map(series -> series.labels().toString() + series.value(0))
                                .collect(Collectors.joining(" ")))
                .isEqualTo(samples);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '→',
            textBlock =
                    """
                    {app="a" → INVALID_QUERY → position 9
                    {a.b="c"} → INVALID_QUERY → underscore
                    {a=~"("} → INVALID_QUERY → position 5
                    {} |~ "\\d" → INVALID_QUERY → position 8
                    {} |= ip("localhost") → INVALID_QUERY → ip()
                    {} | distinct a → UNSUPPORTED_COMMAND → distinct
                    {} | line_format "{{ .a | shuffle }}" → INVALID_QUERY → shuffle
                    {} | a="1" or b="2", → INVALID_QUERY → position 21
                    {} | a > "1" → INVALID_QUERY → position 10
                    {} | pattern "<a><b>" → INVALID_QUERY → position 14
                    {} | json a="b..c" → INVALID_QUERY → position 13
                    {} | unwrap a → INVALID_QUERY → unwrap
                    approx_topk(1, vector(1)) → UNSUPPORTED_COMMAND → approx_topk
                    rate({}[$__auto]) → INVALID_QUERY → $__auto
                    label_replace(vector(1), "a=b", "", "", "") → INVALID_QUERY → label name
                    label_replace(sum by (app) (rate({}[1m])), "app", "", "", "") → INVALID_QUERY → same labels
                    rate({}[0s]) → INVALID_QUERY → positive
                    rate({}[200y] offset 200y) → INVALID_QUERY → 1678
                    sum_over_time({}[1m]) → INVALID_QUERY → unwrap
                    rate({}[1m]) by (a) → INVALID_QUERY → grouping
                    rate({}[1m]) or 0 → INVALID_QUERY → vector(0)
                    rate({}[1m]) / on () vector(1) → INVALID_QUERY → several matches
                    sum by (n) (rate({} | json [1m])) → INVALID_QUERY → JSONParserErr
                    sum(rate({} | logfmt | unwrap status [1m])) → INVALID_QUERY → SampleExtractionErr
                    """)
    void refusesWithTheCause(String query, QueryException.Code code, String cause) {
        assertRefused(
                code,
                cause,
                () -> {
                    if (LogQl.kind(query) != LogQl.Kind.LOG)
                        LOGQL.instant(query, 6 * SECOND, TwoShards.minute());
                });
    }

    private static void assertRefused(QueryException.Code code, String cause, Runnable query) {
        assertThatThrownBy(query::run)
                .hasMessageContaining(cause)
                .isInstanceOfSatisfying(
                        QueryException.class, error -> assertThat(error.code()).isEqualTo(code));
    }

    @Test
    void refusesQueriesBeyondTheLimits() {
        var tooLarge = QueryException.Code.QUERY_TOO_LARGE;
        assertRefused(tooLarge, "nesting", () -> LogQl.kind("(".repeat(9_000)));
        assertRefused(tooLarge, "nesting", () -> LogQl.kind("{} | " + "(".repeat(9_000)));
        assertRefused(tooLarge, "operands", () -> LogQl.kind("vector(1)" + "+1".repeat(9_000)));
        assertRefused(
                tooLarge,
                "points",
                () -> LOGQL.range("vector(1)", 0, 11_001, 1, TwoShards.minute()));
        assertRefused(
                QueryException.Code.QUERY_MEMORY_EXCEEDED,
                "line",
                () -> entries("{}" + "| line_format `{{__line__}}{{__line__}}`".repeat(40)));
        assertThat(entries("{} |= \"" + "\\\\".repeat(14_000) + "\"")).isEmpty();
    }

    @Test
    void onlyTheResultHasALimitOfSeries() {
        try (var shards = new TwoShards().fill(2_200)) {
            var logQl = new LogQl(shards.queries);
            String query = "sum by (n) (rate({}[1h]))";

            assertRefused(
                    QueryException.Code.QUERY_TOO_LARGE,
                    "series",
                    () -> logQl.instant(query, 3_000 * SECOND, TwoShards.minute()));
            assertThat(
                            logQl.instant(
                                            "count(" + query + ")",
                                            3_000 * SECOND,
                                            TwoShards.minute())
                                    .series()
                                    .getFirst()
                                    .value(0))
                    .isEqualTo(2_200);
            assertThat(shards.queries.memoryBytes()).isZero();
        }
    }

    @Test
    void aLimitedQueryReadsOnlyTheNewestChunks() {
        try (var shards =
                new TwoShards(new ShardQuerySettings(1, 16, 64 << 20, 0), 64 << 20).fill(4_000)) {
            assertThat(entries(new LogQl(shards.queries), "{k=\"0\"}", 2, LogQl.Direction.BACKWARD))
                    .extracting(LogEntry::line)
                    .containsExactly("event 3999", "event 3996");
            assertThat(shards.openedChunks()).isLessThan(10);
        }
    }

    @Test
    void nativeCommandsReadLabels() {
        var rows = new ArrayList<Map<String, Object>>();
        LOGQL.aggregate(
                "{code=\"7\"} | line_format `abc`",
                List.of(LogQl.STREAM, LogQl.BYTES, "service_name"),
                QueryBuilder.command(
                        "stats sum(__bytes__) as bytes by __stream__, service_name, _raw"),
                0,
                Long.MAX_VALUE,
                rows::add,
                TwoShards.minute());

        assertThat(rows)
                .containsExactly(
                        Map.of(
                                "bytes",
                                3L,
                                "service_name",
                                "cart",
                                "_raw",
                                "abc",
                                LogQl.STREAM,
                                "{detected_level=\"unknown\", index=\"otel\","
                                        + " service_name=\"cart\"}"));
    }

    @Test
    void tailAppliesThePipelineToStoredAndNewEvents() {
        try (var shards = new TwoShards().fill(200);
                TailSession tail =
                        new LogQl(shards.queries).tail("{k=\"1\"} | line_format `{{.n}}`", 1, 0)) {
            var lines = new ArrayList<String>();
            RowSink sink = row -> lines.add(LogEntry.of(row).line());
            tail.catchUp(sink, TwoShards.minute());
            shards.a.append("other", List.of(event(1, "x", "k", 2), event(1, "y", "k", 1, "n", 7)));
            for (Deadline deadline = TwoShards.minute(); lines.size() < 2 && !deadline.passed(); )
                tail.poll(sink, Duration.ofSeconds(1));

            assertThat(lines).containsExactly("199", "7");
        }
    }

    @Test
    void olderShardsRefuseLogQl() {
        assertThat(QueryParser.parse("| logql entries \"{}\"").version()).isEqualTo(3);
    }
}
