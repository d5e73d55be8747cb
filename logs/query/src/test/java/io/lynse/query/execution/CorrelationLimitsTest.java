package io.lynse.query.execution;

import static io.lynse.query.api.QueryException.Code.QUERY_MEMORY_EXCEEDED;
import static io.lynse.query.api.QueryException.Code.QUERY_TIMEOUT;
import static io.lynse.query.api.QueryException.Code.SHARDS_UNAVAILABLE;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.lynse.error.LynseError;
import io.lynse.memory.MemoryBudget;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.QueryException;
import io.lynse.query.budget.CommandMemory;
import io.lynse.query.budget.QueryBudget;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;

/** The commands across events stay within the memory and the time of their query. */
class CorrelationLimitsTest {
    private static final int BUDGET_BYTES = 1 << 20;
    private static final String ENDLESS =
            "| makeresults count=2000000000 | streamstats count as n ";

    private final TwoShards shards =
            new TwoShards(new ShardQuerySettings(2, 16, 64 << 20, 0), BUDGET_BYTES);

    @AfterEach
    void close() {
        assertThat(shards.queries.memoryBytes()).isZero();
        shards.close();
    }

    private QueryException failure(String query) {
        return catchThrowableOfType(QueryException.class, () -> shards.run(query));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "eventstats count",
                "transaction n",
                "join n [" + ENDLESS + "]",
                "join [| makeresults]",
                "appendcols [" + ENDLESS + "]",
                "appendpipe [eval m = n]",
                "streamstats count by n",
                "streamstats window=1000000 max(n)",
                "streamstats p50(n)",
                "streamstats dc(n)",
                "xyseries n n n",
                "transpose 0",
                "delta n p=100000000"
            })
    void aCommandThatExceedsTheBudgetFailsByName(String command) {
        QueryException error = failure(ENDLESS + "| " + command + " | stats count");
        assertThat(error.code()).isEqualTo(QUERY_MEMORY_EXCEEDED);
        assertThat(error).hasMessageContaining(command.split(" ", 2)[0]);
        assertThat(error.suggestion()).isNotBlank();
    }

    @Test
    void aCommandLeavesMemoryForOtherQueries() {
        var memory = new MemoryBudget("", 1_000);
        try (var greedy = new QueryBudget(memory, TwoShards.minute());
                var other = new QueryBudget(memory, TwoShards.minute())) {
            var join = new CommandMemory(greedy, "join", "");
            join.reserve(750);
            other.reserve(250);
            assertThat(catchThrowableOfType(QueryException.class, () -> join.reserve(1)).code())
                    .isEqualTo(QUERY_MEMORY_EXCEEDED);
        }
    }

    /** Without releasing, each of these would need several times the budget. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "streamstats window=50 avg(n) max(n) p50(n) dc(n) mode(n) last(n) list(n)",
                "streamstats window=50 count by n",
                "streamstats dc(n) reset_after=(n % 100 = 0)",
                "join type=left n [| makeresults | eval n = 1]",
                "delta n | filldown | accum n"
            })
    void aStreamingCommandHoldsOnlyItsWindow(String command) {
        String rows = "| makeresults count=12000 | streamstats count as n | ";
        assertThat(shards.run(rows + command + " | stats count").column("count"))
                .containsExactly(12_000L);
    }

    @Test
    void consecutiveCommandsReuseTheMemory() {
        String each = "[| makeresults count=4000 | eventstats count | transaction | fields count]";
        assertThat(shards.run("| makeresults" + ("| append " + each).repeat(4)).rows()).hasSize(5);
    }

    @Test
    void aTransactionHasNoLimitOfItsOwn() {
        assertThat(shards.run("| makeresults count=1001 | transaction").column("eventcount"))
                .containsExactly(1_001L);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ENDLESS + "| join type=left n [| makeresults]",
                ENDLESS + "| appendpipe [stats count] | addcoltotals | untable n k v",
                "| makeresults | append [" + ENDLESS + "]",
                "| multisearch [" + ENDLESS + "] [" + ENDLESS + "]"
            })
    void headStopsTheInput(String query) {
        assertThat(shards.run(query + " | head 3").rows()).hasSize(3);
    }

    @Test
    void aMergeEndsAtTheDeadline() {
        var query = LogQuery.of("| multisearch [" + ENDLESS + "] [" + ENDLESS + "] | stats count");
        Deadline deadline = Deadline.after(Duration.ofMillis(50));
        assertThat(
                        catchThrowableOfType(
                                        QueryException.class,
                                        () -> shards.queries.run(query, 0, 1, _ -> {}, deadline))
                                .code())
                .isEqualTo(QUERY_TIMEOUT);
    }

    @Test
    void aMergeKeepsNoRowsAndReportsTheFailureOfASubquery() {
        shards.fill(3_000);
        assertThat(
                        shards.run(
                                        "| multisearch [search k=0] [search k!=0] | delta n as step"
                                                + " | stats count(eval(step = 1)) as steps")
                                .column("steps"))
                .containsExactly(2_999L);
        shards.b.beforeCall = TwoShards.failWith(new LynseError.NotFound("group", "b"));
        assertThat(failure("| multisearch [" + ENDLESS + "] [search k=0]").code())
                .isEqualTo(SHARDS_UNAVAILABLE);
    }
}
