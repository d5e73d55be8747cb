package io.lynse.query.execution;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.events.model.LogEvent;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.QueryOutcome;
import io.lynse.query.api.QueryShard;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A coordinator with two shards that share one executor. */
final class TwoShards implements AutoCloseable {
    /** The rows and the outcome of a query. */
    record Answer(List<Map<String, Object>> rows, QueryOutcome outcome) {
        List<@Nullable Object> column(String name) {
            List<@Nullable Object> values = new ArrayList<>();
            rows.forEach(row -> values.add(row.get(name)));
            return values;
        }
    }

    final ShardQueryExecutor executor;
    final InMemoryShard a;
    final InMemoryShard b;
    final InMemoryLookups lookups = new InMemoryLookups();
    final KeywordEmbedder embedder = new KeywordEmbedder();
    final DistributedQueries queries;

    TwoShards() {
        this(new ShardQuerySettings(2, 16, 64 << 20, 0), 64 << 20);
    }

    TwoShards(ShardQuerySettings settings, long coordinatorBytes) {
        executor = new ShardQueryExecutor(settings);
        a = new InMemoryShard("a", executor);
        b = new InMemoryShard("b", executor);
        List<QueryShard> shards = List.of(a, b);
        queries = new DistributedQueries(() -> shards, coordinatorBytes, lookups, embedder);
    }

    static Deadline minute() {
        return Deadline.after(Duration.ofMinutes(1));
    }

    static Runnable failWith(LynseError error) {
        return () -> {
            throw new LynseException(error);
        };
    }

    /**
     * Adds the events with the times and the field {@code n} from 0 to before {@code count}, in
     * chunks of 100. Even events go to shard a. The field {@code k} is {@code n % 3}.
     */
    TwoShards fill(int count) {
        for (int start = 0; start < count; start += 200) {
            for (InMemoryShard shard : List.of(a, b)) {
                var events = new ArrayList<LogEvent>();
                for (int n = start + (shard.equals(a) ? 0 : 1); n < start + 200; n += 2)
                    events.add(InMemoryShard.event(n, "n", n, "k", n % 3));
                shard.append("main", events);
            }
        }
        return this;
    }

    Answer run(String text) {
        return run(LogQuery.of(text), 0, Long.MAX_VALUE);
    }

    Answer run(LogQuery query, long offset, long limit) {
        var rows = new ArrayList<Map<String, Object>>();
        return new Answer(rows, queries.run(query, offset, limit, rows::add, minute()));
    }

    int openedChunks() {
        return a.openedChunks.get() + b.openedChunks.get();
    }

    @Override
    public void close() {
        executor.close();
    }
}
