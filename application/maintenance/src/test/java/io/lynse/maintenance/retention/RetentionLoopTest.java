package io.lynse.maintenance.retention;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.backend.status.StreamSizes;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.QueryShard;
import io.lynse.query.source.StreamSummary;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

class RetentionLoopTest {
    private static final long NOW_MILLIS = 100_000;

    private static final class RecordingShard implements RetentionLoop.Target, QueryShard {
        final List<Long> cutoffs = new ArrayList<>();

        @Override
        public String name() {
            return "g0";
        }

        @Override
        public byte[] execute(byte[] request, Deadline deadline) {
            return new byte[0];
        }

        @Override
        public List<QueryShard> shardsToExpire() {
            return List.of(this);
        }

        @Override
        public void expire(QueryShard shard, long arrivedBeforeMillis, Deadline deadline) {
            cutoffs.add(arrivedBeforeMillis);
        }
    }

    private static List<Long> cutoffsFor(long oldestArrivalMillis) {
        var shard = new RecordingShard();
        var stream = new StreamSummary("main", 1, 0, 0, 0, 1, 1, 0, 0, oldestArrivalMillis);
        try (var loop =
                new RetentionLoop(
                        shard,
                        (_, _) -> List.of(stream),
                        () -> Duration.ofSeconds(5),
                        () -> NOW_MILLIS - 5_000,
                        () -> NOW_MILLIS)) {
            loop.check(shard);
        }
        return shard.cutoffs;
    }

    @Test
    void aGroupWithAnExpiredBlockGetsOneEntry() {
        assertThat(cutoffsFor(94_999)).containsExactly(95_000L);
    }

    @Test
    void nothingIsWrittenIfNoBlockHasExpired() {
        assertThat(cutoffsFor(95_000)).isEmpty();
        assertThat(cutoffsFor(Long.MAX_VALUE)).isEmpty();
    }

    @Test
    void aGroupThatCannotBeReadGetsEntriesAtALimitedRate() {
        var shard = new RecordingShard();
        var clock = new AtomicLong();
        var suspended =
                new LynseException(new LynseError.Unavailable("disk full", Duration.ofSeconds(1)));
        StreamSizes unreadable =
                (_, _) -> {
                    throw suspended;
                };
        try (var loop =
                new RetentionLoop(
                        shard,
                        unreadable,
                        () -> Duration.ofSeconds(5),
                        () -> clock.get() - 5_000,
                        clock::get)) {
            for (long nowMillis : List.of(100_000L, 101_000L, 129_999L, 130_000L)) {
                clock.set(nowMillis);
                assertThatThrownBy(() -> loop.check(shard)).isSameAs(suspended);
            }
        }
        assertThat(shard.cutoffs).containsExactly(95_000L, 125_000L);
    }
}
