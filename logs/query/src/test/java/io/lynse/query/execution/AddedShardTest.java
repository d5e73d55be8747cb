package io.lynse.query.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.query.api.LogQueries;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.QueryOutcome;
import io.lynse.query.api.QueryShard;
import io.lynse.query.api.TailSession;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The coordinator has old metadata, and learns of the second shard during a call to the first. */
class AddedShardTest {
    private static final int EVENTS = 400;

    @AutoClose private final TwoShards cluster = new TwoShards().fill(EVENTS);
    private volatile List<QueryShard> known = List.of(cluster.a);
    private final DistributedQueries queries = new DistributedQueries(() -> known, 64 << 20);
    private final List<Map<String, Object>> rows = new ArrayList<>();

    AddedShardTest() {
        cluster.a.beforeCall = () -> known = List.of(cluster.a, cluster.b);
    }

    private QueryOutcome run(String text) {
        return queries.run(LogQuery.of(text), 0, Long.MAX_VALUE, rows::add, TwoShards.minute());
    }

    @Test
    void anAggregationCountsIt() {
        assertThat(run("| stats count").shardCount()).isEqualTo(2);
        assertThat(rows).containsExactly(Map.of("count", (long) EVENTS));
    }

    @Test
    void aScanReturnsItsEvents() {
        run("*");
        assertThat(rows).hasSize(EVENTS);
    }

    @Test
    void theCatchUpOfATailReturnsItsEvents() {
        try (TailSession tail = queries.tail("*", EVENTS, Long.MIN_VALUE, null)) {
            tail.catchUp(rows::add, TwoShards.minute());
        }
        assertThat(rows).hasSize(EVENTS);
    }

    @Test
    void aDeletionFindsItsEvents() {
        var deletion = LogQuery.of("from main | where n >= 0 | delete");

        assertThat(queries.delete(deletion, null, TwoShards.minute()).events()).isEqualTo(EVENTS);
    }

    @Test
    void theListOfStreamsIncludesIt() {
        assertThat(queries.streams(TwoShards.minute()))
                .extracting(LogQueries.ShardStreams::shard)
                .containsExactly("a", "b");
    }
}
