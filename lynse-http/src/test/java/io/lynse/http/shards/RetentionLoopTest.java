package io.lynse.http.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.Deadline;
import io.lynse.query.api.QueryShard;
import io.lynse.query.source.StreamSummary;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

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
                        Duration.ofSeconds(5),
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
}
