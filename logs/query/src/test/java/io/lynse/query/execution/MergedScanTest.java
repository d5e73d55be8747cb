package io.lynse.query.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.request.Deadline;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.QueryShard;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/** Counts the requests and the transferred rows for the last 1,000 events of 12 shards. */
class MergedScanTest {
    private static final int SHARDS = 12;
    private static final int EVENTS = 12_000;
    private static final String NEWEST = "| reverse | head 1000";

    private final ShardQueryExecutor executor =
            new ShardQueryExecutor(new ShardQuerySettings(1, 16, 64 << 20, 0));
    private final AtomicInteger requests = new AtomicInteger();
    private final AtomicInteger transferredRows = new AtomicInteger();

    @AfterEach
    void stop() {
        executor.close();
    }

    private void assertLastEvents(String text, IntUnaryOperator shardOfEvent) {
        List<QueryShard> shards =
                IntStream.range(0, SHARDS).mapToObj(each -> shard(each, shardOfEvent)).toList();
        var rows = new ArrayList<String>();
        new DistributedQueries(() -> shards, 64 << 20)
                .run(
                        LogQuery.of(text),
                        0,
                        Long.MAX_VALUE,
                        row -> rows.add(String.valueOf(row.get("n"))),
                        TwoShards.minute());
        assertThat(rows)
                .isEqualTo(
                        IntStream.rangeClosed(1, 1000)
                                .mapToObj(n -> String.valueOf(EVENTS - n))
                                .toList());
    }

    private QueryShard shard(int number, IntUnaryOperator shardOfEvent) {
        var shard = new InMemoryShard("s" + number, executor);
        shard.append(
                "main",
                IntStream.range(0, EVENTS)
                        .filter(n -> shardOfEvent.applyAsInt(n) == number)
                        .mapToObj(n -> InMemoryShard.event(n, "n", n))
                        .toList());
        return new QueryShard() {
            @Override
            public String name() {
                return shard.name();
            }

            @Override
            public byte[] execute(byte[] request, Deadline deadline) {
                requests.incrementAndGet();
                byte[] response = shard.execute(request, deadline);
                for (var page = new ResultPage(ShardResponse.open(response));
                        page.hasNext();
                        page.next()) transferredRows.incrementAndGet();
                return response;
            }
        };
    }

    @Test
    void evenlySpreadRowsTakeOneSmallPagePerShard() {
        assertLastEvents(NEWEST, n -> n % SHARDS);

        assertThat(requests).hasValue(SHARDS);
        assertThat(transferredRows).hasValueLessThan(2200);
    }

    @Test
    void aShardWithAllRowsGetsOneMoreRequest() {
        assertLastEvents(NEWEST, n -> n / 1000);

        assertThat(requests).hasValue(SHARDS + 1);
    }

    @Test
    void shardsWithConsecutiveRunsOfRowsNeedFewMoreRequests() {
        assertLastEvents(NEWEST, n -> n / 250 % SHARDS);

        assertThat(requests).hasValueLessThanOrEqualTo(SHARDS + 5);
        assertThat(transferredRows).hasValueLessThan(4000);
    }

    @Test
    void aSortByAnotherKeyScansEachShardOnce() {
        assertLastEvents("| sort -n | head 1000", n -> n / 1000);

        assertThat(requests).hasValue(SHARDS);
    }
}
