package io.lynse.query.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lynse.query.api.QueryException;
import io.lynse.query.expression.Row;
import io.lynse.query.stage.RowStage;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

class RowStageTest {
    private static List<RowStage> compile(String query) {
        return QueryParser.parse(query).stages().stream().map(stage -> (RowStage) stage).toList();
    }

    /** Returns an empty map if the row is dropped. */
    private static Map<String, Object> run(String query, Map<String, Object> fields) {
        Row row = new Row().reset(fields);
        return compile(query).stream().allMatch(each -> each.compile().test(row))
                ? row.toMap()
                : Map.of();
    }

    private static boolean matches(String search) {
        return !run(
                        search,
                        Map.of(
                                "_raw",
                                "OAuth2 ÉCHEC from 10.0.0.12 at 5\u212A",
                                "host",
                                "Web-1",
                                "n",
                                "9",
                                "d",
                                1.5))
                .isEmpty();
    }

    @Test
    void searchesTheLine() {
        assertThat(
                        List.of(
                                "auth",
                                "échec",
                                "auth*from",
                                "TERM(oauth2)",
                                "TERM(oa*)",
                                "TERM(10.0.0.12)",
                                "*"))
                .allMatch(RowStageTest::matches);
        assertThat(List.of("from*auth", "TERM(auth)", "TERM(auth*)", "TERM(10.0.0.1)", "5k"))
                .noneMatch(RowStageTest::matches);
    }

    @Test
    void searchesFields() {
        assertThat(
                        List.of(
                                "host=WEB-1",
                                "host=w*-*",
                                "host IN (a, web*)",
                                "n<10",
                                "d=1.50",
                                "NOT x=1",
                                "host!=web"))
                .allMatch(RowStageTest::matches);
        assertThat(List.of("host=web", "host=web-*-1", "x!=1", "x=*", "host>1"))
                .noneMatch(RowStageTest::matches);
    }

    @Test
    void changesFields() {
        assertThat(
                        run(
                                "| eval b=a+1, c=b*2 | rename a as d | fields - b | fillnull"
                                        + " value=0 c, e",
                                Map.of("a", 1L)))
                .isEqualTo(Map.of("c", 4L, "d", 1L, "e", 0L));
        assertThat(run("| table source, b", Map.of("_source", "s", "a", 1L)))
                .isEqualTo(Map.of("source", "s"));
    }

    @Test
    void rexKeepsRowsWithoutAMatch() {
        String query = "| rex field=m \"id (?<id>\\d+)(?<unit>s)?\" | fields - m";
        assertThat(run(query, Map.of("m", "an id 42"))).isEqualTo(Map.of("id", "42"));
        assertThat(run(query, Map.of("m", "none", "id", 1L))).isEqualTo(Map.of("id", 1L));
    }

    @Test
    void parsesJsonAndLogfmt() {
        assertThat(
                        run(
                                "| parse json(m) as p | fields - m",
                                Map.of("m", "{\"a\":{\"b\":1},\"_c\":true}")))
                .isEqualTo(Map.of("p.a.b", 1L, "p._c", true));
        assertThat(run("| parse logfmt(m) | fields - m", Map.of("m", "a=1 index=x b=\"c d\"")))
                .isEqualTo(Map.of("a", "1", "b", "c d"));
    }

    @Test
    void parsesAccessLogs() {
        String query = "| parse combined(m) | fields - m";
        String start = "::1 - bob [10/Feb/2026:08:12:03 +0000] ";
        assertThat(
                        run(
                                query,
                                Map.of(
                                        "m",
                                        start + "\"GET /a HTTP/1.1\" 200 5 \"-\" \"curl 8\" 0.1")))
                .isEqualTo(
                        Map.of(
                                "client_ip",
                                "::1",
                                "user",
                                "bob",
                                "method",
                                "GET",
                                "uri",
                                "/a",
                                "protocol",
                                "HTTP/1.1",
                                "status",
                                200L,
                                "bytes",
                                5L,
                                "referer",
                                "-",
                                "user_agent",
                                "curl 8"));
        assertThat(run(query, Map.of("m", start + "\"" + "\\x16".repeat(50_000) + "\" 400 -")))
                .isEqualTo(Map.of("client_ip", "::1", "user", "bob", "status", 400L));
    }

    @Test
    void describesItsEffectOnColumns() {
        RowStage rename = compile("| rename a as c").getFirst();
        assertThat(rename.columnsAfter(List.of("a", "b"))).containsExactly("c", "b");
        assertThat(List.of("a", "b", "c")).filteredOn(rename::mayChange).containsExactly("a", "c");
        RowStage parse = compile("| parse json(m)").getFirst();
        assertThat(List.of("_time", "index", "_source", "a"))
                .filteredOn(parse::mayChange)
                .containsExactly("_source", "a");
    }

    @Test
    void parseKeepsNamesWithAnUnderscoreUnlessTheyAreBuiltIn() {
        String json = "{\"_PID\":7,\"_time\":1,\"_raw\":2,\"_source\":3,\"index\":4}";
        assertThat(run("| parse json(m) | fields - m", Map.of("m", json)))
                .isEqualTo(Map.of("_PID", 7L));
    }

    @Test
    void limitsTheCostOfOneTextSearch() {
        Map<String, Object> row = Map.of("_raw", "a".repeat(1 << 20), "p", "a".repeat(5_000));
        for (String query :
                List.of("| where _raw like p", "| where contains(_raw, p)", "b".repeat(5_000))) {
            assertThat(assertThrows(QueryException.class, () -> run(query, row)).code())
                    .isEqualTo(QueryException.Code.QUERY_TOO_LARGE);
        }
    }

    @Test
    void limitsComputedText() {
        for (String query :
                List.of(
                        "| eval s=s" + ", s=s+s".repeat(60),
                        "| eval s=s" + ", s=s+s".repeat(20) + ", t=s".repeat(9))) {
            assertThat(
                            assertThrows(QueryException.class, () -> run(query, Map.of("s", "x")))
                                    .code())
                    .isEqualTo(QueryException.Code.QUERY_MEMORY_EXCEEDED);
        }
    }
}
