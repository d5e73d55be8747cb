package io.lynse.query.execution;

import static io.lynse.query.execution.InMemoryShard.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.memory.MemoryBudget;
import io.lynse.memory.RequestMemory;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.QueryException;
import io.lynse.query.api.QueryShard;
import io.lynse.query.budget.QueryBudget;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

class ResponseMemoryTest {
    private static final int MIB = 1 << 20;
    private static final String BY_TEXT = "| stats count by text";

    /** Adds events whose aggregation by text has a response of about 400 KB. */
    private static InMemoryShard withLargeKeys(InMemoryShard shard) {
        shard.append(
                "main",
                IntStream.range(0, 40)
                        .mapToObj(n -> event(n, "text", n + "x".repeat(10_000)))
                        .toList());
        return shard;
    }

    private static void assertFails(Runnable call, QueryException.Code code) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        QueryException.class,
                        failure -> assertThat(failure.code()).isEqualTo(code));
    }

    @Test
    void aResponseCountsBesideTheMergedGroups() {
        try (var shards = new TwoShards(new ShardQuerySettings(1, 16, 64 * MIB, 0), MIB)) {
            withLargeKeys(shards.a);

            assertFails(() -> shards.run(BY_TEXT), QueryException.Code.QUERY_MEMORY_EXCEEDED);
            assertThat(shards.queries.memoryBytes()).isZero();
        }
    }

    @Test
    void largeResponsesNeedNotFitTogether() {
        try (var executor = new ShardQueryExecutor(new ShardQuerySettings(1, 16, 64 * MIB, 0))) {
            List<QueryShard> shards =
                    IntStream.range(0, 12)
                            .<QueryShard>mapToObj(
                                    n -> withLargeKeys(new InMemoryShard("s" + n, executor)))
                            .toList();
            var queries = new DistributedQueries(() -> shards, 3 * MIB / 2);
            var counts = new ArrayList<Object>();

            queries.run(
                    LogQuery.of(BY_TEXT),
                    0,
                    Long.MAX_VALUE,
                    row -> counts.add(Objects.requireNonNull(row.get("count"))),
                    TwoShards.minute());

            assertThat(counts).hasSize(40).containsOnly(12L);
        }
    }

    @Test
    void aResponseAfterTheEndOfTheQueryReservesNothing() {
        var shared = new MemoryBudget("", MIB);
        var memory = new ReplyMemory(new QueryBudget(shared, TwoShards.minute()), 2);
        memory.reserve("a", 500_000);
        memory.reserve("a", 600_000);
        assertThat(shared.usedBytes()).as("a retry replaces the reservation").isEqualTo(600_000);

        memory.close();

        assertFails(() -> memory.reserve("b", 1), QueryException.Code.QUERY_TIMEOUT);
        assertThat(shared.usedBytes()).isZero();
    }

    @Test
    void aShardHoldsCachedResponsesInItsBudgetUntilTheyAreSent() {
        try (var executor = new ShardQueryExecutor(new ShardQuerySettings(1, 16, MIB, 8 * MIB))) {
            InMemoryShard shard = withLargeKeys(new InMemoryShard("a", executor));
            byte[] request =
                    new ShardRequest.Aggregate(
                                    new ShardRequest.Scope(BY_TEXT, Long.MIN_VALUE, Long.MAX_VALUE))
                            .encode();
            // A large response is cached at its second request.
            executor.execute(request, shard, TwoShards.minute());
            try (RequestMemory sending = executor.newResponseMemory()) {
                Runnable respond =
                        () ->
                                ShardResponse.open(
                                        executor.execute(
                                                request, shard, sending, TwoShards.minute()));
                respond.run();
                respond.run();

                assertFails(respond, QueryException.Code.TOO_MANY_REQUESTS);
                assertThat(executor.stats().cacheHits()).isEqualTo(2);
            }
            assertThat(executor.stats().memoryBytes()).isZero();
        }
    }
}
