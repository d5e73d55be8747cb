package io.lynse.query.command;

import static io.lynse.query.api.QueryException.Code.INVALID_QUERY;
import static io.lynse.query.api.QueryException.Code.QUERY_TOO_LARGE;
import static io.lynse.query.api.QueryException.Code.UNSUPPORTED_COMMAND;
import static io.lynse.query.syntax.ComparisonOperator.EQUAL;
import static io.lynse.query.syntax.ComparisonOperator.NOT_EQUAL;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lynse.query.aggregate.Aggregation;
import io.lynse.query.api.QueryException;
import io.lynse.query.stage.SortKey;
import io.lynse.query.stage.Stage;
import io.lynse.query.syntax.AggregateCall;
import io.lynse.query.syntax.SearchCondition;
import io.lynse.query.syntax.SearchCondition.All;
import io.lynse.query.syntax.SearchCondition.Any;
import io.lynse.query.syntax.SearchCondition.FieldIn;
import io.lynse.query.syntax.SearchCondition.FieldTest;
import io.lynse.query.syntax.SearchCondition.Not;
import io.lynse.query.syntax.SearchCondition.Text;
import io.lynse.query.syntax.Span;

import org.junit.jupiter.api.Test;

import java.util.List;

class QueryParserTest {
    private static Stage stage(String query) {
        return QueryParser.parse(query).stages().getLast();
    }

    private static SearchCondition search(String query) {
        return ((Search) stage(query)).condition();
    }

    private static QueryException failure(String query) {
        return assertThrows(QueryException.class, () -> QueryParser.parse(query), query);
    }

    @Test
    void readsSources() {
        assertThat(QueryParser.parse(" ").main())
                .isEqualTo(new Pipeline(List.of(), List.of(), List.of(), List.of(), List.of()));
        assertThat(QueryParser.parse("| head").main().sourcesOrDefault()).containsExactly("main");
        assertThat(QueryParser.parse("FROM a,b-1, audit_* x").main().sources())
                .containsExactly("a", "b-1", "audit_*");
        assertThat(QueryParser.parse("index=\"web\" x").main().sources()).containsExactly("web");
        assertThat(search("from=alice")).isEqualTo(new FieldTest("from", EQUAL, "alice"));
        assertThat(search("search x")).isEqualTo(new Text("x"));
    }

    @Test
    void readsWordsWithPunctuationAndKeywords() {
        for (String word :
                "10.0.0.1 /api/v1 a@b.c 5xx -22:15 18:01:47,978 err* [x] stop! in from stats by été it's"
                        .split(" ", 0))
            assertThat(search("| search " + word)).isEqualTo(new Text(word));
        assertThat(search("\"a \\\"b\\\" \\\\ \\d |\"")).isEqualTo(new Text("a \"b\" \\ \\d |"));
    }

    @Test
    void readsFieldTests() {
        assertThat(search("uri=/a?b=c,d")).isEqualTo(new FieldTest("uri", EQUAL, "/a?b=c,d"));
        assertThat(search("@a.b-c!=or")).isEqualTo(new FieldTest("@a.b-c", NOT_EQUAL, "or"));
        assertThat(search("not = 1")).isEqualTo(new FieldTest("not", EQUAL, "1"));
        assertThat(search("\"a b\" in (1,2, \"3,4\")"))
                .isEqualTo(new FieldIn("a b", List.of("1", "2", "3,4")));
    }

    @Test
    void orBindsTighterThanAndInASearch() {
        var either = new Any(List.of(new Text("b"), new Not(new Text("c"))));
        assertThat(search("a b or NOT c AND (d)"))
                .isEqualTo(new All(List.of(new Text("a"), either, new Text("d"))));
    }

    @Test
    void namesAggregates() {
        var stats =
                (Stats)
                        stage(
                                "| STATS count, AVG(a-b) p95(x), count(eval((a-1)>0)), dc('a b') as"
                                        + " by by user-agent, 5xx");
        assertThat(stats.aggregates())
                .extracting(AggregateCall::name)
                .containsExactly("count", "avg(a-b)", "p95(x)", "count(eval((a-1)>0))", "by");
        assertThat(stats.aggregates().get(2).percentile()).isEqualTo(95);
        assertThat(stats.by()).containsExactly("user-agent", "5xx");
    }

    @Test
    void readsTheArgumentsOfCommands() {
        assertThat(stage("| rare span by value field"))
                .isEqualTo(
                        new Top(
                                new Aggregation.Ranking(
                                        true,
                                        10,
                                        List.of("value", "field"),
                                        "count",
                                        "percent",
                                        null),
                                List.of("span")));
        assertThat(stage("| stats avg(x) by top | sort -avg(x),+top"))
                .isEqualTo(
                        new Sort(List.of(new SortKey("avg(x)", true), new SortKey("top", false))));
        assertThat(stage("| tail 3")).isEqualTo(new Tail(3, false));
        assertThat(stage("| bin _time span=1.5s as t"))
                .isEqualTo(new Bin("_time", new Span.Fixed(1_500_000_000L, 0), "t"));
        assertThat(stage("| fillnull value=-1 a")).isEqualTo(new FillNull(-1L, List.of("a")));
        assertThat(((Timechart) stage("| timechart span=1m count by a")).span())
                .isEqualTo(new Span.Fixed(60_000_000_000L, 0));
    }

    @Test
    void reportsThePositionAndASuggestion() {
        assertThat(failure("from a\n| stast count")).hasMessageContaining("position 10");
        assertThat(failure("| stast count").suggestion()).contains("'stats'");
        assertThat(failure("| eval a=lowr(b)").suggestion()).contains("'lower'");
        assertThat(failure("| stats cuont").suggestion()).contains("'count'");
        assertThat(failure("| timechart span=5x count").suggestion()).contains("span=");
    }

    @Test
    void rejectsInvalidQueries() {
        String queries =
                """
                from
                a |
                a || b
                "open
                (a
                a OR
                a=
                TERM(1.*)
                | where a)
                | where a <
                | eval a=1e999
                | eval a=if(b)
                | eval a=case(b, c, d)
                | where match(a, "(")
                | where match(a, "(?=b)")
                | rex "no group"
                | stats
                | stats sum
                | stats p100(a)
                | stats count, count
                | top count
                | timechart span=0s count
                | bin a span=500y
                | bin a span=999999999999d
                | head 99999999999
                | head -1
                | table ""
                | parse xml(a)
                """;
        queries.lines()
                .forEach(query ->
                        assertThat(failure(query).code()).as(query).isEqualTo(INVALID_QUERY));
    }

    @Test
    void rejectsPatternsThatTheRegexLibraryCannotFold() {
        for (String regex : List.of("(?i)ᲀ", "(?si:\\x{01c88})", "(?i)[\\x{100}-\\x{2000}]"))
            assertThat(failure("| where match(a, \"" + regex + "\")").code())
                    .isEqualTo(INVALID_QUERY);
        assertThat(stage("| where match(a, \"(?i)[а-я一-龥]a-一\")")).isInstanceOf(Where.class);
    }

    @Test
    void recognizesUnsupportedCommands() {
        assertThat(failure("a | tstats count").code()).isEqualTo(UNSUPPORTED_COMMAND);
        assertThat(failure("a | geostats count").code()).isEqualTo(UNSUPPORTED_COMMAND);
    }

    @Test
    void enforcesLimits() {
        for (String query :
                List.of(
                        "a".repeat(QueryParser.CHARS_MAX + 1),
                        "(".repeat(20_000),
                        "NOT ".repeat(10_000) + "a",
                        "| where " + "(".repeat(20_000),
                        "| where " + "-".repeat(20_000),
                        "| where " + "not ".repeat(10_000),
                        "| where " + "abs(".repeat(10_000),
                        "| head".repeat(PipelineBuilder.COMMANDS_MAX + 1),
                        "| rex \"" + "a".repeat(2_001) + "\"",
                        "| rex \"(?<a>((a{99}){99}){99})\"",
                        "| rex \"(?<a>(a{99}[)]){99})\"")) {
            assertThat(failure(query).code()).isEqualTo(QUERY_TOO_LARGE);
        }
    }

    @Test
    void acceptsQueriesWithinTheLimits() {
        int depth = 50;
        assertThat(search("(".repeat(depth) + "a" + ")".repeat(depth))).isEqualTo(new Text("a"));
        assertThat(stage("| rex \"(?<id>\\w{8}-\\w{4}-\\w{4}-\\w{4}-\\w{12}) (\\d{1,3}\\.){3}\""))
                .isInstanceOf(Rex.class);
    }
}
