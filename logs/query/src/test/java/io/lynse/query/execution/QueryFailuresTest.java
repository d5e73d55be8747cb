package io.lynse.query.execution;

import static io.lynse.query.execution.InMemoryShard.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.QueryException;
import io.lynse.query.api.QueryOutcome;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.plan.RowPosition;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

class QueryFailuresTest {
    private static final LynseError DOWN = new LynseError.Unavailable("down", Duration.ZERO);

    private static void assertFails(TwoShards shards, String text, QueryException.Code code) {
        assertThatThrownBy(() -> shards.run(text))
                .isInstanceOfSatisfying(
                        QueryException.class,
                        failure -> assertThat(failure.code()).isEqualTo(code));
    }

    @Test
    void anUnreachableShardFailsTheQueryUnlessPartialResultsAreAllowed() {
        try (var shards = new TwoShards().fill(200)) {
            shards.b.beforeCall = TwoShards.failWith(DOWN);
            assertFails(shards, "| stats count", QueryException.Code.SHARDS_UNAVAILABLE);

            for (String text : List.of("| stats count by n", "from main")) {
                QueryOutcome outcome =
                        shards.run(new LogQuery(text, 0, Long.MAX_VALUE, true), 0, 5).outcome();
                assertThat(outcome.total()).isEqualTo(100);
                assertThat(outcome.failedShards()).containsExactly("b");
                assertThat(outcome.shardCount()).isEqualTo(2);
            }
        }
    }

    @Test
    void timeoutsAndOverloadKeepTheirMeaning() {
        try (var shards = new TwoShards().fill(200)) {
            shards.b.beforeCall = TwoShards.failWith(new LynseError.DeadlineExceeded("slow"));
            assertFails(shards, "from main", QueryException.Code.QUERY_TIMEOUT);
            shards.b.beforeCall =
                    TwoShards.failWith(new LynseError.Overloaded("busy", Duration.ZERO));
            assertFails(shards, "from main", QueryException.Code.TOO_MANY_REQUESTS);
        }
    }

    @Test
    void aShardLimitsItsMemoryAndReleasesItAfterTheFailure() {
        try (var shards = new TwoShards(new ShardQuerySettings(2, 16, 64 << 10, 0), 64 << 20)) {
            shards.a.append(
                    "main", IntStream.range(0, 1000).mapToObj(n -> event(n, "n", n)).toList());
            assertFails(
                    shards, "| stats list(n) by absent", QueryException.Code.QUERY_MEMORY_EXCEEDED);
            assertFails(shards, "| stats count by n", QueryException.Code.QUERY_MEMORY_EXCEEDED);
            assertThat(shards.run("| stats count by n | head 900").rows()).hasSize(900);
            assertThat(shards.executor.stats().memoryBytes()).isZero();
            assertThat(shards.a.openViews).hasValue(0);
            assertThat(shards.run("from main").rows()).hasSize(1000);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"| stats count by n", "| head 1000 | sort -n", "| tail 1000", "| dedup n"})
    void theCoordinatorLimitsItsMemory(String text) {
        try (var shards =
                new TwoShards(new ShardQuerySettings(2, 16, 64 << 20, 0), 64 << 10).fill(1000)) {
            assertFails(shards, text, QueryException.Code.QUERY_MEMORY_EXCEEDED);
            assertThat(shards.queries.memoryBytes()).isZero();
        }
    }

    @Test
    void aShardStopsBetweenChunksAtTheDeadline() {
        try (var shards =
                new TwoShards(new ShardQuerySettings(1, 16, 64 << 20, 0), 64 << 20).fill(1000)) {
            var clock = new AtomicLong();
            Deadline deadline = Deadline.after(Duration.ofNanos(2), clock::get);
            shards.a.beforeOpen = clock::incrementAndGet;
            byte[] request =
                    new ShardRequest.Aggregate(
                                    new ShardRequest.Scope(
                                            "| stats sum(n)", Long.MIN_VALUE, Long.MAX_VALUE))
                            .encode();

            assertThatThrownBy(() -> ShardResponse.open(shards.a.execute(request, deadline)))
                    .isInstanceOfSatisfying(
                            QueryException.class,
                            failure ->
                                    assertThat(failure.code())
                                            .isEqualTo(QueryException.Code.QUERY_TIMEOUT));
            assertThat(shards.a.openedChunks).hasValue(2);
        }
    }

    @Test
    void aFullQueueRejectsFurtherRequests() {
        try (var shards = new TwoShards(new ShardQuerySettings(1, 1, 64 << 20, 0), 64 << 20)) {
            shards.a.append(event(1, "n", 1));
            shards.a.beforeOpen =
                    () ->
                            assertFails(
                                    shards, "| stats count", QueryException.Code.TOO_MANY_REQUESTS);
            assertThat(shards.run("| stats sum(n) as s").column("s")).containsExactly(1L);
            assertThat(shards.executor.stats().rejectedRequests()).isEqualTo(1);
        }
    }

    @Test
    void aCorruptChunkOrAClosedExecutorMakesTheShardUnavailable() {
        TwoShards shards = new TwoShards().fill(200);
        shards.a.beforeOpen = TwoShards.failWith(DOWN);
        assertFails(shards, "| stats sum(n)", QueryException.Code.SHARDS_UNAVAILABLE);
        shards.close();
        assertFails(shards, "| stats count", QueryException.Code.SHARDS_UNAVAILABLE);
    }

    @Test
    void aReplicaThatLagsBehindTheFirstPageRefusesTheNextPage() {
        try (var shards = new TwoShards().fill(200)) {
            var page =
                    new ShardRequest.Page(
                            new ShardRequest.Scope("from main", Long.MIN_VALUE, Long.MAX_VALUE),
                            false,
                            new ShardRequest.PageSize(10, 1000),
                            0,
                            new RowPosition(List.of(), 0, 1),
                            101);
            assertRefused(shards, page.encode(), LynseError.Unavailable.class);
        }
    }

    @Test
    void refusesOtherProtocolVersionsAndTruncatedRequests() {
        try (var shards = new TwoShards().fill(200)) {
            byte[] future = new ValueOutput().writeLong(ShardRequest.PROTOCOL_VERSION + 1).take();
            assertRefused(shards, future, LynseError.Unavailable.class);
            byte[] valid =
                    new ShardRequest.Aggregate(new ShardRequest.Scope("| stats count", 0, 9))
                            .encode();
            for (int length = 0; length < valid.length; length++)
                assertRefused(
                        shards, Arrays.copyOf(valid, length), LynseError.InvalidArgument.class);
        }
    }

    private static void assertRefused(TwoShards shards, byte[] request, Class<?> error) {
        assertThatThrownBy(() -> shards.a.execute(request, Deadline.after(Duration.ZERO)))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        failure -> assertThat(failure.error()).isInstanceOf(error));
    }
}
