package io.lynse.query.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.lynse.events.model.LogEvent;
import io.lynse.events.query.QueryArgument;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.QueryException;
import io.lynse.query.codec.ValueInput;
import io.lynse.query.logql.LogEntry;
import io.lynse.query.logql.LogQl;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Templates in queries: their output, their errors, their cost and their protocol version. */
@Timeout(120)
class LogQlTemplatesIT {
    private static final String LINE = "{\"user\":{\"id\":12345678},\"tags\":[\"a\",null,true]}";
    private static final long TIME_NANOS = 1_709_978_707_120_000_000L;
    private static final String ERROR = "TemplateFormatErr";

    /** Each result is that of Loki 3.6. */
    private static final String OUTPUTS =
            """
            {{.app}}/{{.absent}}/{{index . "app"}}/{{$.n}} → shop//shop/42
            a {{- /* note */ -}} b {{- 3 -}} c {{-3}} → ab3c -3
            {{.app | upper | printf "%s-%s" (lower "A")}} → a-SHOP
            {{$x := 1}}{{if .app}}{{$x := 2}}{{$x}}{{end}}{{$x}}{{if .app}}{{$x = 3}}{{end}}{{$x}} → 213
            {{if .absent}}a{{else if eq .n "7" "42"}}b{{else}}c{{end}} → b
            {{with .absent}}a{{else with .n}}{{.}}{{$.app}}{{end}} → 42shop
            {{range 6}}{{if eq . 1}}{{continue}}{{else if eq . 4}}{{break}}{{end}}{{.}}{{end}} → 023
            {{range 0}}a{{else}}none{{end}} → none
            {{and 1 0 (div 1 0)}} {{or "" "x" (div 1 0)}} {{not .absent}} {{5 | and 1}} → 0 x true 5
            {{lt "a" "b"}} {{ge (int .n) 42}} {{gt (add 1 1) 1}} {{ne 1.5 1.5}} {{le (float64 .n) 41.5}} → true true true false false
            {{eq .n 42}} → TemplateFormatErr
            {{lt 1 1.5}} → TemplateFormatErr
            {{.app.name}} → TemplateFormatErr
            {{upper}} → TemplateFormatErr
            {{upper 1}} → TemplateFormatErr
            {{repeat (add 1 1) "x"}} → TemplateFormatErr
            {{repeat (int (add 1 1)) "x"}}{{repeat 2.0 "y"}} → xxyy
            {{0x1F}} {{017}} {{1_000}} {{'a'}} {{2.0}} {{1e6}} {{123456.5}} {{0.00001}} {{5e-324}} {{"\\u00e9\\x41"}} → 31 15 1000 97 2 1e+06 123456.5 1e-05 5e-324 éA
            {{fromJson __line__}} → map[tags:[a <nil> true] user:map[id:1.2345678e+07]]
            {{range $k, $v := fromJson __line__}}{{$k}}:{{printf "%T" $v}};{{end}} → tags:[]interface {};user:map[string]interface {};
            {{$j := fromJson __line__}}{{$j.user.id}} {{$j.other}} {{index $j "tags" 1}} {{len $j.tags}} {{slice $j.tags 1}} → 1.2345678e+07 <no value> <no value> 3 [<nil> true]
            {{(fromJson __line__).other.id}} → TemplateFormatErr
            {{fromJson "[1,]"}} {{(fromJson "x").a.b}} {{fromJson "\\"\\\\ud83d\\\\ude00\\\\ud800\\""}} {{fromJson "[1e999]"}} → <no value> <no value> 😀� [<nil>]
            {{len .word}} {{trunc 3 .word}} {{trunc -3 .word}} {{substr 2 4 .word}} {{slice .word 0 2}} {{index .word 0}} → 7 gr� ße ü gr 103
            {{trunc 3 .word}}{{substr 3 -1 .word}} → grüße
            {{substr 9 20 .word}} → TemplateFormatErr
            <{{alignLeft 3 .word}}|{{alignLeft 6 .word}}|{{alignRight 3 .word}}|{{alignRight 6 .word}}> → <grü|grüße |üße| grüße>
            {{upper .word}} {{title "one_a two-b"}} <{{trim "\\u00a0 a\\t"}}> {{trimAll "/." "./a/b/"}} {{TrimLeft "aab" "a"}} → GRÜßE One_a Two-B <a> a/b b
            {{trimPrefix "sh" .app}} {{TrimSuffix .app "op"}} {{contains "ho" .app}} {{hasPrefix "x" .app}} {{hasSuffix "p" .app}} → op sh true false true
            {{replace "" "-" .app}} {{Replace "aaa" "a" "b" 2}} {{"a\\nb" | nindent 2 | printf "%q"}} → -s-h-o-p- bba "\\n  a\\n  b"
            {{.absent | default "-"}} {{default 5 0}} {{default "-" .n}} → - 5 42
            {{b64enc .word}} {{b64dec "/w==" | b64enc}} {{b64dec "abc"}} → Z3LDvMOfZQ== /w== illegal base64 data at input byte 0
            {{urlencode "a b/ü~"}} {{urldecode "a+%C3%BC"}} {{html "<a&'>"}} {{js "a='b'"}} → a+b%2F%C3%BC~ a ü &lt;a&amp;&#39;&gt; a\\u003D\\'b\\'
            {{urldecode "100%"}} → TemplateFormatErr
            {{regexReplaceAll "(?P<first>s)(h)" .app "${2}$first $2x$$"}} {{regexReplaceAllLiteral "h" .app "$0"}} → hs $op s$0op
            {{regexReplaceAll "h*" .app "-"}} {{count "" .word}} {{count (lower "[HO]") .app}} → -s-o-p- 6 2
            {{count "(" .app}} → TemplateFormatErr
            {{add .n 1 "x"}} {{sub "2.0" "2.5"}} {{mul 2.9 "0x10"}} {{div -7 2}} {{mod -7 2}} {{max 1 "010"}} {{min 3 2}} → 43 2 32 -3 -1 8 2
            {{div 1 .absent}} → TemplateFormatErr
            {{addf 0.1 0.2}} {{subf 1 0.9}} {{mulf 1.1 3}} {{divf 2 3}} {{maxf 1 "2.5"}} {{minf 1 -0.5}} → 0.3 0.1 3.3 0.6666666666666667 2.5 -0.5
            {{ceil 1.2}} {{floor -1.2}} {{round 2.346 2}} {{round -2.341 2}} {{round 2.31 1 0.05}} {{round 1250 -2}} → 2 -2 2.35 -2.35 2.4 1300
            {{duration "1m1.5s"}} {{duration_seconds "250ms"}} {{bytes "1.5 KiB"}} {{bytes "2MB"}} → 61.5 0.25 1536 2e+06
            {{duration "2d"}} → TemplateFormatErr
            <{{printf "%5d|%-5d|%05d|%+d|%#x|%o|%b|%c|%U" 42 42 -42 42 255 8 5 252 252}}> → <   42|42   |-0042|+42|0xff|10|101|ü|U+00FC>
            {{printf "%.2f|%8.3e|%g|%.3g|%08.2f|%#g" 2.675 1234.5 1e21 0.00012345 -1.5 1.0}} → 2.67|1.234e+03|1e+21|0.000123|-0001.50|1.00000
            <{{printf "%6s|%-6.2s|%q|%+q|% x|%t|%v" .word .word .word .word "ab" true nil}}> → < grüße|gr    |"grüße"|"gr\\u00fc\\u00dfe"|61 62|true|<nil>>
            {{printf "%[2]d %[1]d" 1 2}} {{printf "%*d" 3 1}} {{printf "%d %s" .n}} {{printf "%d" 1 2}} {{printf "%"}} → 2 1   1 %!d(string=42) %!s(MISSING) 1%!(EXTRA int=2) %!(NOVERB)
            {{print 1 2 "a" 3}} {{println "a" 1 | printf "%q"}} → 1 2a3 "a 1\\n"
            {{__timestamp__}} → 2024-03-09 10:05:07.12 +0000 UTC
            {{__timestamp__ | date "Mon Jan _2 3:04:05.000 PM 06 002 Z07:00"}} {{unixEpochMillis __timestamp__}} → Sat Mar  9 10:05:07.120 AM 24 069 Z 1709978707120
            {{with __timestamp__}}{{.Year}} {{.Month}} {{int .Month}} {{.Weekday}} {{.UnixNano}} {{.UTC.Format "15h"}}{{end}} → 2024 March 3 Saturday 1709978707120000000 10h
            {{with __timestamp__}}{{.AddDate 0 -1 30}}, {{.Truncate 3600e9}}, {{(.Add 90.5e9).Sub .}}{{end}} → 2024-03-10 10:05:07.12 +0000 UTC, 2024-03-09 10:00:00 +0000 UTC, 1m30.5s
            {{toDate "02/Jan/2006:15:04:05 -0700" "09/Mar/2024:10:00:00.25 +0530"}} → 2024-03-09 10:00:00.25 +0530 +0530
            {{toDate "2006-01-02" "2023-02-29"}} → 0001-01-01 00:00:00 +0000 UTC
            {{toDateInZone "2006-01-02 15:04" "Europe/Berlin" "2024-03-31 02:30"}} → 2024-03-31 03:30:00 +0200 CEST
            {{toDateInZone "2006" "ROC" "2024"}}, {{toDateInZone "2006" "GMT-0" "2024"}} → 2024-01-01 00:00:00 +0800 CST, 2024-01-01 00:00:00 +0000 GMT
            {{toDateInZone "2006" "America/Sao_Paulo" "2024"}}, {{toDateInZone "2006" "Nowhere" "2024"}} → 2024-01-01 00:00:00 -0300 -03, 2024-01-01 00:00:00 +0000 UTC
            {{unixToTime "19791" | unixEpoch}} {{unixToTime "1709978400123" | date "05.999"}} {{date "2006" 1700000000000000000}} → 1709942400 00.123 53870857431
            {{unixToTime .n}} → TemplateFormatErr
            """;

    private final TwoShards shards =
            new TwoShards(new ShardQuerySettings(2, 16, 64 << 20, 1 << 20), 64 << 20);

    LogQlTemplatesIT() {
        shards.a.append("main", List.of(event()));
    }

    @AfterEach
    void allMemoryIsReleased() {
        assertThat(shards.queries.memoryBytes()).isZero();
        assertThat(shards.executor.stats().memoryBytes()).isZero();
        shards.close();
    }

    private static LogEvent event() {
        byte[] bytes = LINE.getBytes(StandardCharsets.UTF_8);
        return InMemoryShard.event(
                        0, "app", "shop", "n", "42", "word", "grüße", "_labels", "app,n,word")
                .setRaw(bytes, 0, bytes.length)
                .setTime(TIME_NANOS);
    }

    private static String lineFormat(String template) {
        return "| line_format `" + template + "`";
    }

    private static String nativeQuery(String pipeline) {
        return "| logql entries " + QueryArgument.string("{} " + pipeline).text();
    }

    private LogEntry entry(String pipeline) {
        return LogEntry.of(shards.run(nativeQuery(pipeline)).rows().getFirst());
    }

    private QueryException failure(String pipeline) {
        return catchThrowableOfType(QueryException.class, () -> entry(pipeline));
    }

    static Stream<String> outputs() {
        return OUTPUTS.lines();
    }

    @ParameterizedTest
    @MethodSource("outputs")
    void printsWhatLokiPrints(String row) {
        String[] cells = row.split(" → ", 2);
        boolean fails = cells[1].equals(ERROR);

        LogEntry entry = entry(lineFormat(cells[0]));

        assertThat(entry.line()).isEqualTo(fails ? LINE : cells[1]);
        assertThat(entry.parsed().get("__error__")).isEqualTo(fails ? ERROR : null);
    }

    @Test
    void theDotHasTheLabelsThatAreLeft() {
        assertThat(
                        entry(
                                        "| keep app, n "
                                                + lineFormat(
                                                        "{{range $k, $v := .}}{{$k}}={{$v}};{{end}}"
                                                                + " {{.}}"))
                                .line())
                .isEqualTo("app=shop;n=42; map[app:shop n:42]");
    }

    @Test
    void aComputedNameReadsLabelsAndStoredFields() {
        shards.a.append("main", List.of(InMemoryShard.event(1, "disk.free", 7)));
        String template =
                "{{index . (print \"disk_\" \"free\")}} {{index . (lower \"INDEX\")}} <{{index ."
                        + " __line__}}>";

        assertThat(entry("| disk_free=`7` " + lineFormat(template)).line()).isEqualTo("7 main <>");
    }

    @Test
    void aFailedAssignmentKeepsItsLabelAndReplacesAnEarlierError() {
        LogEntry entry =
                entry(
                        "| label_format a=`1` | word > 1 | label_format a=`x{{div 1 0}}`, b=`{{.a}}"
                                + " {{.__error__}}`");

        assertThat(entry.parsed())
                .containsEntry("a", "1")
                .containsEntry("b", "1 LabelFilterErr")
                .containsEntry("__error__", ERROR)
                .containsEntry("__error_details__", "div: division by zero");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{{.id}}",
                "{{with .app}}{{$.id}}{{end}}",
                "{{index . \"id\"}}",
                "{{$all := .}}{{$all.id}}",
                "{{with $}}{{.id}}{{end}}",
                "{{range 0}}{{else}}{{.id}}{{end}}",
                "{{index . (print \"i\" \"d\")}}"
            })
    void aMetricQueryExtractsTheLabelsThatATemplateReads(String template) {
        String query =
                "sum by (x) (count_over_time({} | line_format `other=1 id=7` | logfmt |"
                        + " label_format x=`"
                        + template
                        + "` | x=`7` [1m]))";

        assertThat(
                        new LogQl(shards.queries)
                                .instant(query, TIME_NANOS, TwoShards.minute())
                                .series())
                .hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{{unixEpoch now}}", "{{date `5` .app}}"})
    void theCurrentTimeIsTheStartOfTheQueryOnEveryShardAndIsNotCached(String template) {
        shards.b.append("main", List.of(event()));
        String text = nativeQuery(lineFormat(template.replace('`', '"')));
        for (int second = 11; second <= 12; second++) {
            var query =
                    new LogQuery(
                            text, 0, Long.MAX_VALUE, false, Instant.ofEpochSecond(second), false);

            assertThat(shards.run(query, 0, 10).column(LogEvent.RAW))
                    .containsExactly("" + second, "" + second);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '→',
            textBlock =
                    """
                    | line_format `{{.a}} {{- __line__ }}` | label_format b=`{{ .a -}}` → 3
                    | line_format `{{.a | upper}}` → 4
                    | label_format a=`{{.a}}`, b=`{{/* note */}}` → 4
                    """)
    void onlyNewSyntaxNeedsUpgradedShards(String pipeline, long version) {
        var scope = new ShardRequest.Scope(nativeQuery(pipeline) + " | stats count", 0, 9);

        assertThat(new ValueInput(new ShardRequest.Aggregate(scope).encode()).readLong())
                .isEqualTo(version);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{{repeat 9223372036854775807 \"ab\"}}",
                "{{indent 4000000000 .app}}",
                "{{alignLeft 2147483647 .app}}",
                "{{alignRight 9223372036854775807 .app}}",
                "{{printf (repeat 100 \"%1000000[1]d\") 1}}",
                "{{printf (repeat 100 \"%.1000000[1]f\") 1.5}}",
                "{{$x := .app}}{{range 64}}{{$x = print $x $x}}{{end}}",
                "{{$x := repeat 10000 \"a\"}}{{replace \"\" $x $x}}",
                "{{$x := repeat 10000 \"a\"}}{{regexReplaceAll \".+\" $x (repeat 10000 \"$0\")}}",
                "{{$x := .word}}{{range 200}}{{$x = b64enc $x}}{{end}}",
                "{{$x := fromJson (print \"[\" (repeat 500000 \"1,\") \"1]\")}}",
                "{{range 100000}}{{__line__}}{{__line__}}{{end}}"
            })
    void tooMuchTextFailsTheQuery(String template) {
        assertThat(failure(lineFormat(template)).code())
                .isEqualTo(QueryException.Code.QUERY_MEMORY_EXCEEDED);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{{range 9223372036854775807}}{{end}}",
                "{{range 2000}}{{range 2000}}{{end}}{{end}}"
            })
    void tooManyIterationsFailTheQuery(String template) {
        assertThat(failure(lineFormat(template)).code())
                .isEqualTo(QueryException.Code.QUERY_TOO_LARGE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{{range 900000}}{{end}}",
                "{{range 1000}}{{$n := len $x}}{{end}}",
                "{{contains (print (trunc 50000 $x) \"b\") $x}}",
                "{{trimAll (print (repeat 100000 \"b\") \"a\") $x}}",
                "{{count \"a*b|a\" $x}}",
                "{{$n := regexReplaceAll \"(b)?\" $x (repeat 1000 \"$1\")}}",
                "{{range 1000}}{{$n := toDate $x $x}}{{end}}"
            })
    void aTemplateStopsAtTheDeadlineInsideOneLine(String template) {
        var query =
                LogQuery.of(nativeQuery(lineFormat("{{$x := repeat 100000 \"a\"}}" + template)));
        var onOneShard = new DistributedQueries(() -> List.of(shards.a), 64 << 20);
        Deadline afterChecks =
                Deadline.after(Duration.ofNanos(200), new AtomicLong()::getAndIncrement);

        QueryException error =
                catchThrowableOfType(
                        QueryException.class,
                        () -> onOneShard.run(query, 0, 1, _ -> {}, afterChecks));

        assertThat(error.code()).isEqualTo(QueryException.Code.QUERY_TIMEOUT);
    }

    @Test
    void deepJsonAndHugeDecimalsAreErrorsOfTheLine() {
        for (String template :
                List.of(
                        "{{fromJson (repeat 100000 \"[\")}}",
                        "{{divf 1" + " 1e-300".repeat(100) + "}}"))
            assertThat(entry(lineFormat(template)).parsed()).containsEntry("__error__", ERROR);
    }

    @Test
    void aVerbThatIsNotSupportedFailsTheQuery() {
        assertThat(failure(lineFormat("{{printf \"%x\" 1.5}}")).code())
                .isEqualTo(QueryException.Code.UNSUPPORTED_COMMAND);
    }
}
