package io.lynse.query.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.query.api.QueryException;
import io.lynse.query.command.QueryParser;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Examples of array paths, and of the aggregates that keep an order or have wildcards. */
class MultivalueQueriesTest {

    private final TwoShards shards = new TwoShards();

    @BeforeEach
    void addEvents() {
        shards.a.append(
                "main",
                List.of(
                        InMemoryShard.event(
                                1,
                                "n",
                                30,
                                "b_in",
                                1,
                                "items",
                                "[{\"id\":\"x\"},{\"id\":\"y\"}]",
                                "tags",
                                "[1,2]"),
                        InMemoryShard.event(3, "n", 20, "b_out", 5, "items", "[{\"id\":\"y\"}]")));
        shards.b.append(
                "main",
                List.of(
                        InMemoryShard.event(2, "n", 10, "b_in", 2, "items{}.id", "z"),
                        InMemoryShard.event(5, "n", 10, "items", "[{\"id\":\"X\"}]")));
    }

    @AfterEach
    void close() {
        shards.close();
    }

    private List<@Nullable Object> results(String aggregates) {
        return List.copyOf(shards.run(aggregates).rows().getFirst().values());
    }

    @Test
    void searchesArrayPaths() {
        assertThat(shards.run("items{}.id=x").column("n")).containsExactly(30L, 10L);
        assertThat(shards.run("items[*].id IN (z, y)").column("n")).containsExactly(30L, 20L);
        assertThat(shards.run("items{}.id IN (z, y)").column("n")).containsExactly(30L, 10L, 20L);
        assertThat(shards.run("items{}.id!=y NOT tags{}>1").column("n")).containsExactly(10L, 10L);
    }

    @Test
    void aPathFollowsItsArrayOnTheCoordinator() {
        assertThat(shards.run("| head 1 | table items{}.id").column("items{}.id"))
                .containsExactly(List.of("x", "y"));
        assertThat(shards.run("| head 1 | eval tags = \"[7]\" | table tags{}").column("tags{}"))
                .containsExactly(7L);
    }

    @Test
    void aNullThatIsAssignedToAPathHidesTheArray() {
        for (String next : List.of("", "| head 9", "| table items, items{}.id | head 9")) {
            String text = "| eval 'items{}.id' = mvfilter('items{}.id' = \"x\") " + next;
            assertThat(results(text + " | stats list(items{}.id)"))
                    .as(next)
                    .containsExactly(List.of("x"));
        }
    }

    @Test
    void groupsByEveryCombinationOfElements() {
        TwoShards.Answer answer = shards.run("n=30 | stats sum(tags{}) as s by items{}.id, tags{}");

        assertThat(answer.column("items{}.id")).containsExactly("x", "x", "y", "y");
        assertThat(answer.column("tags{}")).containsExactly(1L, 2L, 1L, 2L);
        assertThat(answer.column("s")).containsOnly(3L);
    }

    @Test
    void firstLastAndListFollowThePipeline() {
        assertThat(results("| stats first(n), last(n), list(n), list(items{}.id)"))
                .containsExactly(
                        30L, 10L, List.of(30L, 10L, 20L, 10L), List.of("x", "y", "z", "y", "X"));
        assertThat(results("| sort n | stats first(n), last(n), list(n), earliest(n)"))
                .containsExactly(10L, 30L, List.of(10L, 10L, 20L, 30L), 30L);
    }

    @Test
    void computesStatistics() {
        assertThat(
                        results(
                                "| stats c, count(*), mean(n), median(n), mode(n), sumsq(n),"
                                        + " distinct_count(n)"))
                .containsExactly(4L, 4L, 17.5, 15.0, 10L, 1500L, 3L);
        assertThat(results("| stats varp(b_in), stdevp(b_in), p87.5(n), percentile(n, 75)"))
                .containsExactly(0.25, 0.5, 26.25, 22.5);
        assertThat(results("| stats earliest_time(b_out), latest_time(n), rate(n)"))
                .containsExactly(3L, 5L, -5.0);
        assertThat(results("| timechart span=10s per_minute(n), per_second(eval(n > 10))"))
                .containsExactly(Instant.EPOCH, 420.0, 0.2);
    }

    @Test
    void exactPercentilesAndListsHaveNoLimit() {
        try (var many = new TwoShards().fill(10_200)) {
            TwoShards.Answer answer =
                    many.run(
                            "| stats exactperc99.9(n) as p, list(k) as all | eval all ="
                                    + " mvcount(all)");

            assertThat(answer.outcome().approximate()).isFalse();
            assertThat((Double) answer.rows().getFirst().get("p"))
                    .isBetween(10_188.8009, 10_188.8011);
            assertThat(answer.column("all")).containsExactly(10_200L);
        }
    }

    @Test
    void wildcardsGiveAColumnForEachField() {
        TwoShards.Answer answer = shards.run("| stats sum(b_*) as total_*, count, max(b*), by n");

        assertThat(answer.outcome().columns())
                .containsExactly("n", "total_in", "total_out", "count", "max(b_in)", "max(b_out)");
        assertThat(answer.column("total_in")).containsExactly(2L, null, 1L);
        assertThat(shards.run("| eval count = 9 | stats count, sum(*) as *").rows())
                .containsExactly(Map.of("count", 4L, "n", 70L, "b_in", 3L, "b_out", 5L));
    }

    @Test
    void refusesWhatItCannotCompute() {
        for (String command :
                List.of(
                        "stats per_second(n)",
                        "stats p100(n)",
                        "stats perc(n)",
                        "stats sum(b_*) as total",
                        "stats values(items{}.*)",
                        "stats min(b_*) as *, max(b_*) as *",
                        "stats min(b_*) as b_*, max(b*) as b*",
                        "timechart span=1h sum(b_*)")) {
            assertThatThrownBy(() -> shards.run("| " + command), "%s", command)
                    .isInstanceOfSatisfying(
                            QueryException.class,
                            error ->
                                    assertThat(error.code())
                                            .isEqualTo(QueryException.Code.INVALID_QUERY));
        }
    }

    @Test
    void newSyntaxNeedsTheThirdProtocolVersion() {
        for (String text :
                List.of(
                        "a{}=1",
                        "\"a[0]\" IN (1)",
                        "| where 'a{}' = 1",
                        "| table \"a{}\"",
                        "| eval x = a . b",
                        "| where true()",
                        "| eval x = tonumber(a, 2)",
                        "| stats median(a)",
                        "| stats p99.9(a)",
                        "| stats count(*)"))
            assertThat(QueryParser.parse(text).version()).as(text).isEqualTo(3);
        assertThat(QueryParser.parse("| where len(a.b) > 1 | stats p95(a)").version()).isEqualTo(1);
    }
}
