package io.lynse.query.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.error.LynseError;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.QueryException;
import io.lynse.query.execution.TwoShards.Answer;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * The commands lookup, inputlookup and outputlookup. The events have n from 0 to 199, and k = n %
 * 3.
 */
class LookupQueriesTest {

    private final TwoShards cluster = new TwoShards().fill(200);
    private final InMemoryLookups tables =
            cluster.lookups.with(
                    "teams",
                    List.of(
                            List.of("k", "team", "cost"),
                            List.of("0", "shop", "1.50"),
                            List.of(1L, "data", 2L),
                            Arrays.asList(1L, "ops", null)));

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void lookupAddsTheOtherColumnsAndSeveralRowsGiveAMultivalue() {
        Answer answer = cluster.run("| stats count by k | sort k | lookup teams.csv k");
        assertThat(answer.outcome().columns()).containsExactly("k", "count", "team", "cost");
        assertThat(answer.column("team")).containsExactly("shop", List.of("data", "ops"), null);
        assertThat(answer.column("cost")).containsExactly("1.50", 2L, null);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "eval team=\"x\" | lookup teams k OUTPUT team                 ; [shop, [data, ops],"
                        + " null]",
                "eval team=if(n=1, \"x\", null()) | lookup teams k OUTPUTNEW team ; [shop, x,"
                        + " null]",
                "eval team=\"x\" | lookup teams on k                          ; [shop, [data, ops],"
                        + " x]",
                "eval team=\"x\" | lookup teams k AS absent OUTPUT team       ; [x, x, x]",
                "eval c=2 | lookup local=t teams k, cost as c output team      ; [null, data,"
                        + " null]",
                "eval c=1.5 | lookup teams cost AS c OUTPUT k AS team          ; [0, 0, 0]",
                "eval t=\"SHOP\" | lookup teams team AS t OUTPUT k AS team    ; [null, null, null]",
                "stats values(k) as k | lookup teams k                         ; [[shop, data,"
                        + " ops]]"
            })
    void lookupMatchesAndWrites(String commands, String teams) {
        assertThat(cluster.run("n<3 | " + commands).column("team")).hasToString(teams);
    }

    @Test
    void lookupOnJoinsAStreamIfThereIsNoTable() {
        cluster.a.append("owners", List.of(InMemoryShard.event(0, "k", 2, "owner", "Ada")));
        assertThat(cluster.run("n<3 | lookup owners on k").column("owner"))
                .containsExactly(null, null, "Ada");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '#',
            value = {
                "n<0 | lookup taems k                   ; no lookup table named 'taems'",
                "| lookup taems on k                    ; no lookup table named 'taems'",
                "| inputlookup taems.csv                ; no lookup table named 'taems'",
                "| lookup teams key                     ; no column 'key'",
                "| lookup teams k OUTPUT owner          ; no column 'owner'",
                "| lookup teams k OUTPUT team, cost as team ; two columns named 'team'",
                "n=1 | inputlookup teams                ; must start the query",
                "| outputlookup key_field=k teams       ; 'key_field=k'",
                "[search n=1 | outputlookup teams]      ; cannot contain outputlookup",
                "| appendpipe [outputlookup teams]      ; cannot contain outputlookup"
            })
    void anErrorNamesItsCause(String query, String cause) {
        assertThatThrownBy(() -> write(query))
                .isInstanceOf(QueryException.class)
                .hasMessageContaining(cause);
    }

    @Test
    void inputlookupSuppliesRows() {
        Answer all = cluster.run("| inputlookup append=t teams");
        assertThat(all.outcome().columns()).containsExactly("k", "team", "cost");
        assertThat(all.column("team")).containsExactly("shop", "data", "ops");
        assertThat(cluster.openedChunks()).isZero();
        assertThat(cluster.run("| inputlookup teams where cost>1.9 OR team=s*").column("team"))
                .containsExactly("shop", "data");
        assertThat(cluster.run("| inputlookup start=1 max=1 teams").column("team"))
                .containsExactly("data");
        assertThat(cluster.run("| inputlookup strict=false none").rows()).isEmpty();
        assertThat(cluster.run("n=5 | table n | inputlookup teams append=true where k=0").rows())
                .containsExactly(Map.of("n", 5L), Map.of("k", "0", "team", "shop", "cost", "1.50"));
    }

    @Test
    void inputlookupFiltersASearch() {
        assertThat(
                        cluster.run("NOT [| inputlookup teams | fields k] | stats count")
                                .column("count"))
                .containsExactly(66L);
        assertThat(
                        cluster.run("[inputlookup teams where team=shop | fields k] | stats count")
                                .column("count"))
                .containsExactly(67L);
    }

    @Test
    void outputlookupWritesAllRowsWhateverTheResultShows() {
        assertThat(write("| outputlookup all.csv | head 1")).hasSize(1);
        assertThat(cluster.run("| inputlookup all").rows())
                .isEqualTo(cluster.run("*").rows())
                .hasSize(200);
    }

    @Test
    void outputlookupAppendsRowsAndColumnsOnce() {
        write("n=2 | table _time, k, n | outputlookup teams append=true | timechart count");
        Answer stored = cluster.run("| inputlookup teams");
        assertThat(stored.outcome().columns()).containsExactly("k", "team", "cost", "_time", "n");
        assertThat(stored.column("n")).containsExactly(null, null, null, 2L);
    }

    @Test
    void aQueryCanReplaceTheTableThatItReads() {
        write(
                "| inputlookup teams | stats values(team) as team by k | sort k | outputlookup"
                        + " teams");
        assertThat(
                        cluster.run("n=4 | eval team=\"ops\" | lookup teams team OUTPUT k as found")
                                .column("found"))
                .containsExactly(1L);
    }

    @Test
    void anEmptyResultEmptiesKeepsOrDeletesTheTable() {
        write("n<0 | outputlookup teams override_if_empty=false");
        assertThat(cluster.run("| inputlookup teams").rows()).hasSize(3);
        write("n<0 | outputlookup teams");
        assertThat(cluster.run("| inputlookup teams").rows()).isEmpty();
        assertThat(cluster.run("n=0 | lookup teams k OUTPUT team").rows()).hasSize(1);
        write("n<0 | outputlookup teams create_empty=false");
        assertThat(tables.names(TwoShards.minute())).isEmpty();
    }

    @Test
    void nothingIsWrittenWithoutPermissionOrWithoutACompleteResult() {
        String query = "| outputlookup new";
        assertThatThrownBy(() -> cluster.run(query)).hasMessageContaining("outputlookup");
        assertThatThrownBy(() -> cluster.queries.tail(query, 0, 0))
                .hasMessageContaining("live tail");
        assertThatThrownBy(() -> write(query + " | append [| inputlookup none]"))
                .hasMessageContaining("'none'");
        cluster.b.beforeCall =
                TwoShards.failWith(new LynseError.Unavailable("down", Duration.ZERO));
        var partial = new LogQuery(query, Long.MIN_VALUE, Long.MAX_VALUE, true);
        assertThatThrownBy(() ->
                        cluster.queries.runAndWrite(partial, 0, 1, _ -> {}, TwoShards.minute()))
                .isInstanceOfSatisfying(
                        QueryException.class,
                        failure ->
                                assertThat(failure.code())
                                        .isEqualTo(QueryException.Code.SHARDS_UNAVAILABLE));
        assertThat(tables.names(TwoShards.minute())).containsExactly("teams");
    }

    @Test
    void aTableCountsAgainstTheQueryMemory() {
        try (var small = new TwoShards(new ShardQuerySettings(2, 16, 64 << 20, 0), 1 << 20)) {
            small.lookups.with("large", List.of(List.of("k"), List.of("x".repeat(1 << 20))));
            assertThatThrownBy(() -> small.run("| lookup large k"))
                    .isInstanceOfSatisfying(
                            QueryException.class,
                            failure ->
                                    assertThat(failure.code())
                                            .isEqualTo(QueryException.Code.QUERY_MEMORY_EXCEEDED));
            assertThat(small.queries.memoryBytes()).isZero();
        }
    }

    private List<Map<String, Object>> write(String text) {
        var rows = new ArrayList<Map<String, Object>>();
        cluster.queries.runAndWrite(LogQuery.of(text), 0, 10, rows::add, TwoShards.minute());
        return rows;
    }
}
