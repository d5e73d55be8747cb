package io.lynse.query.execution;

import static io.lynse.query.execution.InMemoryShard.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.QueryException;
import io.lynse.query.api.RowSink;
import io.lynse.query.api.TailSession;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

class LiveTailTest {
    private final TwoShards shards = new TwoShards();
    private final List<@Nullable Object> received = new ArrayList<>();
    private final RowSink sink = row -> received.add(row.get("n"));

    @AfterEach
    void close() {
        shards.close();
    }

    private TailSession start(String text, int count, long fromNanos) {
        TailSession session = shards.queries.tail(text, count, fromNanos);
        session.catchUp(sink, TwoShards.minute());
        return session;
    }

    private void pollUntil(TailSession session, int rows) {
        Deadline deadline = TwoShards.minute();
        while (received.size() < rows && !deadline.passed())
            assertThat(session.poll(sink, Duration.ofSeconds(1))).isTrue();
    }

    @Test
    void deliversTheNewestStoredMatchesAndThenLateEvents() {
        shards.fill(400);
        try (TailSession session = start("k=0", 3, 0)) {
            assertThat(received).containsExactly(393L, 396L, 399L);
            shards.a.append(event(-50, "k", 0, "n", 1), event(500, "k", 1, "n", 2));
            pollUntil(session, 4);
            shards.b.append(event(-60, "k", 0, "n", 3));
            pollUntil(session, 5);
            assertThat(received).containsExactly(393L, 396L, 399L, 1L, 3L);
        }
    }

    @Test
    void emptyTextCoversStreamsAndShardsThatHadNoEvents() {
        shards.a.append("old", List.of(event(1, "n", 1), event(9, "n", 9)));
        try (TailSession session = start("", 100, 5_000_000_000L)) {
            shards.b.append("other", List.of(event(2, "n", 2)));
            pollUntil(session, 2);
            assertThat(received).containsExactly(9L, 2L);
        }
    }

    @Test
    void aBacklogAndAnOutageCauseNoGapsOrRepeats() {
        shards.a.append(event(0, "n", -1));
        try (TailSession session = start("from main", 0, 0)) {
            shards.a.beforeCall =
                    () -> {
                        if (shards.a.calls.get() == 3)
                            throw new LynseException(
                                    new LynseError.Unavailable("failover", Duration.ZERO));
                    };
            List<Long> numbers = LongStream.range(0, 5000).boxed().toList();
            shards.a.append("main", numbers.stream().map(n -> event(-n, "n", n)).toList());
            pollUntil(session, 5000);
            assertThat(received).isEqualTo(numbers);
        }
    }

    @Test
    void anIdleSessionKeepsOneCallPerShardAndNoView() {
        shards.fill(200);
        try (TailSession session = start("from main", 0, 0)) {
            for (int i = 0; i < 100; i++) assertThat(session.poll(sink, Duration.ZERO)).isTrue();
            assertThat(shards.a.calls).hasValueLessThanOrEqualTo(2);
            assertThat(shards.a.openViews).hasValue(0);
            assertThat(shards.executor.stats().activeRequests()).isZero();
        }
    }

    @Test
    void headEndsTheSession() {
        shards.a.append(event(1, "n", 1));
        try (TailSession session = start("| head 2 | eval n=n*10", 10, 0)) {
            shards.a.append(event(2, "n", 2), event(3, "n", 3));
            assertThat(session.poll(sink, Duration.ofMinutes(1))).isFalse();
            assertThat(received).containsExactly(10L, 20L);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"| stats count", "| sort n", "| dedup n", "| tail 1", "| head 5 | top n"})
    void refusesCommandsThatNeedAllRows(String text) {
        assertThatThrownBy(() -> shards.queries.tail(text, 0, 0))
                .isInstanceOfSatisfying(
                        QueryException.class,
                        failure ->
                                assertThat(failure.code())
                                        .isEqualTo(QueryException.Code.UNSUPPORTED_COMMAND));
    }
}
