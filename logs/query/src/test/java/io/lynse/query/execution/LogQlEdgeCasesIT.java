package io.lynse.query.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.events.model.LogEvent;
import io.lynse.query.api.QueryException;
import io.lynse.query.command.QueryParser;
import io.lynse.query.logql.LogEntry;
import io.lynse.query.logql.LogQl;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The answers of Loki for unusual lines and queries. In the tables, ¶ separates lines. */
class LogQlEdgeCasesIT {
    private static final long SECOND = 1_000_000_000L;

    private static TwoShards store(String lines) {
        var shards = new TwoShards();
        long second = 0;
        for (String line : lines.split(" ¶ ", -1)) {
            byte[] bytes = line.getBytes(StandardCharsets.UTF_8);
            LogEvent event =
                    InMemoryShard.event(++second, "app", "shop", "_labels", "app")
                            .setRaw(bytes, 0, bytes.length);
            (second % 2 == 0 ? shards.a : shards.b).append("main", List.of(event));
        }
        return shards;
    }

    private static List<LogEntry> entries(String lines, String pipeline) {
        try (TwoShards shards = store(lines)) {
            var entries = new ArrayList<LogEntry>();
            new LogQl(shards.queries)
                    .entries(
                            "{} " + pipeline,
                            0,
                            Long.MAX_VALUE,
                            100,
                            LogQl.Direction.FORWARD,
                            entries::add,
                            TwoShards.minute());
            return entries;
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '→',
            textBlock =
                    """
                    v=x ¶ w=y → | logfmt | v=~"" → 12
                    v=x ¶ w=y → | logfmt | v=~"()" and w="y" → 2
                    v=x ¶ w=y → | logfmt | v!~"" → ''
                    v=x ¶ w=y → | logfmt | v!~".*" or w=~".+" → 2
                    v=x ¶ w=y → | app=~"" → 12
                    v=x ¶ w=y → | logfmt | drop v=~"" | v="x" → 1
                    v=up ¶ v=setup ¶ v=UPS → | logfmt | v=~"(?i)up.*" → 13
                    v="a\\nb" ¶ v=ab → | logfmt | v=~".*b" → 12
                    v="a\\nb" ¶ v=ab → | logfmt | v=~"a.*b" → 2
                    red ¶ blue → |= "red" or "" → 1
                    red ¶ blue → |= "" or "" → 12
                    red ¶ blue → != "red" or "" → ''
                    red ¶ blue → |~ "|red" → 1
                    red ¶ blue → !~ "(?i)(RED|)" → 2
                    red ¶ blue → !~ ".*" → ''
                    id=7 ¶ ID=7 ¶ id=x → |~ `id=\\d+|unused` → 1
                    p=1 ¶ p=1 r=1 ¶ r=1 → | logfmt | p="1", q="1" or r="1" → 2
                    p=1 ¶ p=1 r=1 ¶ r=1 → | logfmt | p="1" q="1" or r="1" → 2
                    p=1 ¶ p=1 r=1 ¶ r=1 → | logfmt | p="1" and q="1" or r="1" → 23
                    p=1 ¶ q=1 s=1 ¶ s=1 → | logfmt | p="1" or q="1", r="1" or s="1" → 12
                    n=NaN ¶ n=+Inf ¶ n=1_500 ¶ n=0x1p10 ¶ n=-inf ¶ n=1__0 → | logfmt | n > 999 | __error__="" → 234
                    n=NaN ¶ n=1 → | logfmt | n != 1 → 1
                    n=-999 ¶ n=-1001 → | logfmt | n > - 1_000 → 1
                    t=2d ¶ t=49h → | logfmt | t > 1d | __error__="" → 2
                    s=20EB ¶ s="2 kB " → | logfmt | s > 1kB | __error__="" → 2
                    p=2 n=x ¶ p=2 n=1 → | logfmt | (p="1" and n > 0) or p="2" | __error__="" → 2
                    text ¶ {"c":"10.0.0.1"} ¶ {"c":"11.0.0.1"} ¶ {"c":"11.0.0.1",x → | json | c=ip("10.0.0.0/8") → 124
                    c= ¶ d=1 → | logfmt --keep-empty | c!=ip("::1") → 1
                    {"o":{"n":NaN},"v":1} ¶ {"v":1} ¶ {"v":2} → | json | __error__!="" or v="2" → 13
                    {"o":{"n":NaN},"v":1} ¶ {"v":1} ¶ {"v":2} → | json | v!="1" → 13
                    job 1 done ¶ a job 2 done ¶ job 3 done twice → |> "job <_> done" → 12
                    {"v":1} ¶ v=1 ¶ {"v":1,x ¶ v=2 → | json | logfmt | v="1" | __error__!="" → 23
                    """)
    void selectsLines(String lines, String pipeline, String numbers) {
        assertThat(
                        entries(lines, pipeline).stream()
                                .map(entry -> Long.toString(entry.timeNanos() / SECOND))
                                .collect(Collectors.joining()))
                .isEqualTo(numbers);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '→',
            quoteCharacter = '§',
            textBlock =
                    """
                    {"p":007,"l":[x,],"q":true,} rest → json → {p=007, q=true}
                    {"p":"\\q","q":"\\u00e9\\ud83d\\ude00\\"","r":"a\\ufffdb"} → json → {p=, q=é😀", r=a b}
                    {"p":1,"q":NaN,"r":2} → json → {__error__=JSONParserErr, p=1}
                    {"p":1,"o":{"q":2,"r":"cut → json → {__error__=JSONParserErr, p=1}
                    {"":{"p":1},"o":{"":2," 3x ":3}} → json → {o=2, o_3x=3, p=1}
                    {"p":1,"q":2} → json | p="1" → {p=1, q=2}
                    {"o":{"q":2,"r":"cut → json v="o.q", w="z" → {v=2, w=}
                    {"o":{"q":2,"r":"cut → json v="o.r" → {__error__=JSONParserErr, v=}
                    {"n":NaN,"p":[1,{"q":null}]} → json v="p[1]" → {v={"q":null}}
                    {"p":1} → json v="p" | json v="q" → {v=1}
                    {"p":1} → json v="p", v="q" → {v=1}
                    [main] started → json v → {v=}
                    started → json v → {__error__=JSONParserErr}
                    p="it\\'s" q="\\z" r=1 → logfmt → {p=it's, r=1}
                    p=1 → logfmt v=`"p"` → {v=1}
                    a.b=1 p=1 p=2 → logfmt a_b, p → {a_b=1, p=2}
                    {"p":"1","p":"2","_entry":"x"} → unpack → {p=2}
                    p="cut → json | logfmt --strict → {__error__=LogfmtParserErr}
                    """)
    void extractsLabels(String line, String pipeline, String labels) {
        var parsed = new TreeMap<>(entries(line, "| " + pipeline).getFirst().parsed());
        parsed.remove("__error_details__");

        assertThat(parsed).hasToString(labels);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '→',
            textBlock =
                    """
                    {"v":1} ¶ text → sum(count_over_time({} | json [1m])) → {}2.0
                    {"v":1} ¶ text → sum(count_over_time({} | json v | v=~".*" [1m])) → {}2.0
                    {"v":1} ¶ "cut → sum(count_over_time({} | logfmt --strict | line_format "{{.v}}" [1m])) → {}2.0
                    {"_entry":"abc"} ¶ text → sum(bytes_over_time({} | unpack [1m])) → {}7.0
                    text → absent_over_time({} | json [1m]) → ''
                    {"v":1} ¶ text → sum by (app) (count_over_time({} | json [1m])) → JSONParserErr
                    {"v":1} ¶ text → count(count_over_time({} | json [1m])) → JSONParserErr
                    {"v":1} ¶ {"v":1,"w":"cut → sum by (v) (count_over_time({} | json [1m])) → {v=1}2.0
                    {"v":1} ¶ {"v":1,"w":"cut → sum by (v) (count_over_time({} | json | __error__="" [1m])) → {v=1}1.0
                    {"v":1} ¶ v=1 → sum by (v) (count_over_time({} | logfmt | json [1m])) → {v=1}2.0
                    {"v":1} ¶ text → sum(count_over_time({} | json | __error__!="" [1m])) → {}1.0
                    {"v":"x"} ¶ {"v":2} → sum(count_over_time({} | json | __error__="" | v > 1 [1m])) → {}1.0
                    {"v":"x"} → sum(count_over_time({} | json | __error__="" | v > 1 or v < 0 [1m])) → LabelFilterErr
                    text → 6 / on (v) vector(2) and on () group_left vector(1) → {}3.0
                    {"app":"a","o":{"p.q":"b"},"1":"c"} → sum by (app_extracted, o_p_q, _1) (count_over_time({} | json [1m])) → {_1=c, app_extracted=a, o_p_q=b}1.0
                    {"m":"v=1"} → sum by (v) (count_over_time({} | json | line_format "{{.m}}" | logfmt [1m])) → {v=1}1.0
                    v=1 → sum by (w) (count_over_time({} | logfmt | label_format w=v [1m])) → {w=1}1.0
                    v=1 g=a ¶ v=3 g=a h=1 ¶ v=2 → max by (g) (max_over_time({} | logfmt | unwrap v [1m])) → {g=a}3.0 {}2.0
                    v=1 ¶ v=3 → max by (v) (max_over_time({} | logfmt | unwrap v [1m])) → {}3.0
                    v=NaN ¶ v=2 ¶ v=-Inf → min_over_time({} | logfmt | unwrap v [1m]) by () → {}-Infinity
                    v=NaN ¶ v=2 ¶ v=-Inf → max_over_time({} | logfmt | unwrap v [1m]) by () → {}2.0
                    v=NaN → max_over_time({} | logfmt | unwrap v [1m]) by () → {}NaN
                    v=NaN ¶ v=2 → sum(sum_over_time({} | logfmt | unwrap v [1m])) → {}NaN
                    v=1 ¶ v=2 ¶ v=Inf ¶ v=4 ¶ v=5 → sum(sum_over_time({} | logfmt | unwrap v [1m])) → {}Infinity
                    v=1 ¶ v=-Inf ¶ v=3 → avg_over_time({} | logfmt | unwrap v [1m]) by () → {}-Infinity
                    v=Inf ¶ v=-Inf → sum(rate({} | logfmt | unwrap v [1m])) → {}NaN
                    v=Inf ¶ v=NaN → sum(sum_over_time({} | logfmt | unwrap v [1m])) → {}NaN
                    v=2 ¶ v=Inf → last_over_time({} | logfmt | unwrap v [1m]) by () → {}Infinity
                    v=1 ¶ v=NaN ¶ v=2 → quantile_over_time(0.5, {} | logfmt | unwrap v [1m]) by () → {}1.0
                    v=a1 ¶ v=a2 → sum by (v) (label_replace(count_over_time({} | logfmt [1m]), "v", "$1", "v", "(.).")) → {v=a}2.0
                    """)
    void evaluatesMetricQueries(String lines, String query, String result) {
        try (TwoShards shards = store(lines)) {
            assertThat(evaluate(shards, query)).isEqualTo(result);
        }
    }

    /** Returns the samples, or the name of the pipeline error. */
    private static String evaluate(TwoShards shards, String query) {
        try {
            return new LogQl(shards.queries)
                    .instant(query, 30 * SECOND, TwoShards.minute()).series().stream()
                            .map(series -> series.labels().toString() + series.value(0))
                            .collect(Collectors.joining(" "));
        } catch (QueryException failure) {
            return String.valueOf(failure.getMessage()).replaceAll(".*error: (\\w+Err) .*", "$1");
        }
    }

    @Test
    void aConditionCanHaveMoreCommasThanLevelsOfNesting() {
        assertThat(entries("v=1", "| logfmt | v=1" + ", v=1".repeat(200))).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '→',
            textBlock =
                    """
                    a=1, b=1 or c=1 → 3
                    a=1 or (b=1, c=1) → 3
                    a=1 or b=1, c=1 → 4
                    a > -1000 → 3
                    a > 1_000 → 4
                    """)
    void olderShardsRefuseOnlyNewSyntax(String filter, int version) {
        assertThat(QueryParser.parse("| logql entries \"{} | " + filter + "\"").version())
                .isEqualTo(version);
    }
}
