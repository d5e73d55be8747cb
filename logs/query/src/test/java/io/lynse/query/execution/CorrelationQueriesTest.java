package io.lynse.query.execution;

import static io.lynse.query.api.QueryException.Code.INVALID_QUERY;
import static io.lynse.query.execution.InMemoryShard.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.query.api.QueryException;
import io.lynse.query.expression.Values;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Examples of the commands across events. In an expected table, a dash is null. */
class CorrelationQueriesTest {
    private final TwoShards shards = new TwoShards();

    @BeforeEach
    void addEvents() {
        shards.a.append(
                event(0, "user", "ann", "act", "login", "n", 1),
                event(20, "user", "ann", "act", "view", "n", 3),
                event(40, "user", "ann", "act", "logout", "n", 5),
                event(100, "user", "ann", "act", "login", "n", 7));
        shards.b.append(
                event(10, "user", "bob", "act", "login", "n", 2),
                event(30, "act", "ping", "n", 4),
                event(50, "user", "bob", "act", "logout", "n", 6));
        shards.b.append(
                "users",
                List.of(
                        event(1, "user", "ann", "team", "red", "n", 90),
                        event(15, "user", "ann", "team", "blue", "n", 91),
                        event(60, "user", "cy", "team", "red", "n", 92)));
    }

    @AfterEach
    void close() {
        shards.close();
    }

    private String values(String query, String columns) {
        return text(shards.run(query).rows(), List.of(columns.split(" ", -1)));
    }

    /** Returns the header and the rows. */
    private String table(String query) {
        TwoShards.Answer answer = shards.run(query);
        List<String> columns = answer.outcome().columns();
        return String.join("|", columns) + " => " + text(answer.rows(), columns);
    }

    private static String text(List<Map<String, Object>> rows, List<String> columns) {
        return rows.stream()
                .map(row ->
                        columns.stream()
                                .map(name -> Values.text(row.getOrDefault(name, "-")))
                                .collect(Collectors.joining(" ")))
                .collect(Collectors.joining("; "));
    }

    private static String csv(String... lines) {
        return "| makeresults format=csv data=\"" + String.join("\n", lines) + "\" ";
    }

    @Test
    void eventstatsSkipsRowsWithoutTheKey() {
        assertThat(values("| eventstats sum(n) as s, median(n) as m by user", "s m"))
                .isEqualTo("16 4; 8 4; 16 4; - -; 16 4; 8 4; 16 4");
    }

    @Test
    void aRowWithAMultivalueKeyCountsInEachGroup() {
        assertThat(
                        values(
                                csv("k", "a", "a b", "a")
                                        + "| eval k = split(k, \" \") | eventstats count by k",
                                "count"))
                .isEqualTo("3; [3,1]; 3");
    }

    @ParameterizedTest
    @CsvSource(
            delimiterString = "=>",
            textBlock =
                    """
                    sum(n) as v                                     => 1; 3; 6; 10; 15; 21; 28
                    avg(n) as v window=2                            => 1; 1.5; 2.5; 3.5; 4.5; 5.5; 6.5
                    current=f last(n) as v by user                  => -; -; 1; -; 3; 2; 5
                    current=f count as v                            => 0; 1; 2; 3; 4; 5; 6
                    window=3 sum(n) as v by user                    => 1; 2; 4; -; 8; 6; 12
                    window=3 global=f sum(n) as v by user           => 1; 2; 4; -; 9; 8; 15
                    time_window=20s count as v                      => 1; 2; 2; 2; 2; 2; 1
                    window=2 list(n) as v                           => [1]; [1,2]; [2,3]; [3,4]; [4,5]; [5,6]; [6,7]
                    window=3 mode(act) as v                         => login; login; login; login; logout; logout; logout
                    window=3 first(n) as v                          => 1; 1; 1; 2; 3; 4; 5
                    count as v reset_after=(v=3)                    => 1; 2; 3; 1; 2; 3; 1
                    reset_before="("act==\\"logout\\"")" count as v => 1; 2; 3; 4; 1; 1; 2
                    count as v reset_after="(n>4)"                  => 1; 2; 3; 4; 5; 1; 1
                    count as v by user reset after act="logout"     => 1; 1; 2; -; 3; 1; 1
                    reset_on_change=t count as v by user            => 1; 1; 1; -; 2; 1; 1
                    """)
    void streamstats(String arguments, String expected) {
        assertThat(values("| streamstats " + arguments, "v")).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiterString = "=>",
            textBlock =
                    """
                    user                                                  => [1,3,5,7] 100 0; [2,6] 40 0
                    user maxspan=20s                                      => 1 0 0; 2 0 0; [3,5] 20 1; 6 0 1; 7 0 1
                    user maxpause=40s                                     => [1,3,5] 40 0; [2,6] 40 0; 7 0 1
                    user maxevents=3                                      => 1 0 0; [2,6] 40 0; [3,5,7] 80 1
                    maxpause=10s                                          => [1,2,3,4,5,6] 50 0; 7 0 1
                    user startswith="login" endswith="act=logout"         => [1,3,5] 40 1; [2,6] 40 1
                    startswith=(act=login n<2) user endswith=eval(n==5)   => [1,3,5] 40 1
                    user startswith=login endswith=logout keepevicted=t   => [1,3,5] 40 1; [2,6] 40 1; 7 0 0
                    user startswith=act="login"                           => [1,3,5] 40 1; [2,6] 40 1; 7 0 1
                    user startswith=login endswith=logout maxspan=39s     => ''
                    user startswith="not login"                           => ''
                    user startswith=login endswith=logout keeporphans=t   => [1,3,5] 40 1; [2,6] 40 1; 4 - -; 7 - -
                    """)
    void transaction(String arguments, String expected) {
        assertThat(values("| transaction " + arguments, "n duration closed_txn"))
                .isEqualTo(expected);
    }

    @Test
    void aTransactionCombinesTheFieldsOfItsEvents() {
        assertThat(values("user=ann | transaction user", "_time _raw user act eventcount"))
                .isEqualTo(
                        "1970-01-01T00:00:00Z event 0\nevent 20\nevent 40\nevent 100 ann"
                                + " [login,logout,view] 4");
        assertThat(values("n<5 | transaction mvlist=true nullstr=none", "user act"))
                .isEqualTo("[ann,bob,ann,none] [login,login,view,ping]");
    }

    @Test
    void anEventWithBothKeysLinksEventsWithOne() {
        String events = csv("_time,h,c", "1,a,", "2,a,x", "3,,x", "4,b,y");
        assertThat(values(events + "| transaction h c", "h c eventcount"))
                .isEqualTo("a x 3; b y 1");
        assertThat(
                        values(
                                csv("_time,h,c", "1,a,", "2,,x") + "| transaction h c connected=f",
                                "h c"))
                .isEqualTo("a x");
    }

    @ParameterizedTest
    @CsvSource(
            delimiterString = "=>",
            textBlock =
                    """
                    user [from users]                                => 90 red
                    user max=0 overwrite=f [from users]              => 1 red; 1 blue
                    type=left user [from users | fields user, team]  => 1 red; 2 -
                    type=outer user [from nothing]                   => 1 -; 2 -
                    [from users team=blue | fields user, team]       => 1 blue
                    """)
    void join(String arguments, String expected) {
        assertThat(values("n<3 | join " + arguments, "n team")).isEqualTo(expected);
    }

    @Test
    void aliasesKeepTheFieldsOfBothSides() {
        assertThat(
                        table(
                                "| stats count by user | join left=L right=R where R.id=L.user"
                                    + " [from users | stats count by user | rename user as id]"))
                .isEqualTo("L.user|L.count|R.id|R.count => ann 4 ann 2");
    }

    @Test
    void rowsOfSubqueriesFollowOrMergeByTime() {
        assertThat(table("| stats count | append [from users | stats dc(team) as teams]"))
                .isEqualTo("count|teams => 7 -; - 2");
        assertThat(values("n<3 | union users", "n")).isEqualTo("1; 2; 90; 91; 92");
        assertThat(values("| union maxout=2 main, users", "n")).isEqualTo("1; 90; 2; 91");
        assertThat(values("| multisearch [from users] [search n>5]", "n"))
                .isEqualTo("90; 91; 6; 92; 7");
        assertThat(table("| multisearch [search n>5 | stats count] [from users | stats count]"))
                .isEqualTo("count => 2; 3");
        assertThat(table("| stats count | appendcols [from users | stats count as c by team]"))
                .isEqualTo("count|team|c => 7 blue 1; - red 2");
        assertThat(table("user=* | stats count by user | appendpipe [stats sum(count) as count]"))
                .isEqualTo("user|count => ann 4; bob 2; - 6");
    }

    @Test
    void chartMergesTheStatesOfOtherSeries() {
        assertThat(table("| chart count by user")).isEqualTo("user|count => ann 4; bob 2");
        assertThat(table("| chart count over act by user"))
                .isEqualTo("act|ann|bob|NULL => login 2 1 0; logout 1 1 0; ping 0 0 1; view 1 0 0");
        assertThat(table("| chart avg(n) by user act limit=1"))
                .isEqualTo("user|logout|OTHER => ann 5 " + 11.0 / 3 + "; bob 6 2");
        assertThat(table("| chart count, max(n) as m by user, act limit=1 useother=f"))
                .isEqualTo("user|count: login|m: login => ann 2 7; bob 1 2");
        assertThat(table("| chart count over n span=5 by user usenull=f"))
                .isEqualTo("n|ann|bob => 0 2 1; 5 2 1");
        assertThat(table("| chart count over user by n span=5"))
                .isEqualTo("user|0|5 => ann 2 2; bob 1 1");
        assertThat(table("| chart span=1m count by _time"))
                .isEqualTo("_time|count => 1970-01-01T00:00:00Z 6; 1970-01-01T00:01:00Z 1");
    }

    @Test
    void tablesChangeTheirShape() {
        String counts = "user=* | stats count, sum(n) as total by user ";
        assertThat(table(counts + "| untable user k v"))
                .isEqualTo("user|k|v => ann count 4; ann total 16; bob count 2; bob total 8");
        assertThat(table(counts + "| untable user k v | xyseries user k v"))
                .isEqualTo(table(counts));
        assertThat(table(counts + "| transpose 1"))
                .isEqualTo("column|row 1 => user ann; count 4; total 16");
        assertThat(table(counts + "| transpose header_field=user column_name=k"))
                .isEqualTo("k|ann|bob => count 4 2; total 16 8");
        assertThat(table(counts + "| addcoltotals labelfield=user"))
                .isEqualTo("user|count|total => ann 4 16; bob 2 8; Total 6 24");
    }

    @Test
    void commandsReadEarlierRows() {
        assertThat(
                        values(
                                "n<5 | accum n as t | delta _time | autoregress n p=1-2 | filldown"
                                        + " u*",
                                "t delta(_time) n_p1 n_p2 user"))
                .isEqualTo("1 - - - ann; 3 10 1 - bob; 6 10 2 1 ann; 10 10 3 2 ann");
    }

    @Test
    void makeresultsReadsNoEvents() {
        assertThat(values("| makeresults count=2 | streamstats count", "count")).isEqualTo("1; 2");
        assertThat(values(csv("a, b", "007,\\\"x,\\\"\\\"y\\\"", ",2"), "a b"))
                .isEqualTo("007 x,\"y; - 2");
        assertThat(values("| makeresults format=json data=\"[{\\\"a\\\":{\\\"b\\\":1}}]\"", "a.b"))
                .isEqualTo("1");
        assertThat(shards.a.calls).hasValue(0);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "| eventstats allnum=t sum(n)",
                "| streamstats count reset_after=\"n >\"",
                "| sort act | streamstats time_window=1m count",
                "| table user | transaction user",
                "| transaction user unifyends=t",
                "| transaction user maxevents=0",
                "| transaction user startswith=(a",
                "| join type=full user [from users]",
                "| join usetime=t user [from users]",
                "| join [from users | fields team]",
                "| join user",
                "| chart count by a, b, c",
                "| chart count by a where count > 1",
                "| chart sum(n) by n span=5",
                "| eval k = \"user\" | xyseries user k n",
                "| transpose header_field=user",
                "| autoregress n as m p=1-2",
                "| makeresults format=csv",
                "error | makeresults"
            })
    void unsupportedUsesAreRefused(String query) {
        assertThatThrownBy(() -> shards.run(query))
                .isInstanceOfSatisfying(
                        QueryException.class, e -> assertThat(e.code()).isEqualTo(INVALID_QUERY));
    }
}
