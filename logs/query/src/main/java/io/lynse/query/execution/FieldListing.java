package io.lynse.query.execution;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.LogQueries;
import io.lynse.query.api.QueryShard;
import io.lynse.query.budget.QueryBudget;

import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Lists the stored fields in bounded memory. If there are too many names, the first request only
 * selects the frequent ones, and a second request counts them exactly.
 */
final class FieldListing {
    private FieldListing() {}

    static LogQueries.StoredFields run(Supplier<List<QueryShard>> shards, QueryBudget budget) {
        var calls = new ShardCalls(new QueryShards(shards, CompatibleShard::new), false, budget);
        FieldCounts counts = count(calls, List.of(), budget);
        // A table that has evicted a name, here or on a shard, still exceeds this limit.
        boolean truncated = counts.size() > LogQueries.FIELD_NAMES_MAX;
        if (truncated)
            counts = count(calls, counts.mostFrequent(LogQueries.FIELD_NAMES_MAX), budget);
        return new LogQueries.StoredFields(counts.toList(), truncated);
    }

    private static FieldCounts count(ShardCalls calls, List<String> names, QueryBudget budget) {
        FieldCounts counts = FieldCounts.bounded(names, budget);
        calls.callAll(
                new ShardRequest.FrequentFields(names), (_, response) -> counts.merge(response));
        return counts;
    }

    /**
     * Requests all fields from a shard of release 0.5.0 or older. Both responses have one format.
     */
    private record CompatibleShard(QueryShard shard) implements QueryShard {
        @Override
        public String name() {
            return shard.name();
        }

        @Override
        public QueryShard readingSince(long minTimeNanos) {
            return new CompatibleShard(shard.readingSince(minTimeNanos));
        }

        @Override
        public byte[] execute(byte[] request, Deadline deadline) {
            return execute(request, _ -> {}, deadline);
        }

        @Override
        public byte[] execute(byte[] request, LongConsumer reserve, Deadline deadline) {
            try {
                return shard.execute(request, reserve, deadline);
            } catch (LynseException failure) {
                if (!(failure.error() instanceof LynseError.InvalidArgument)) throw failure;
                return shard.execute(new ShardRequest.Fields().encode(), reserve, deadline);
            }
        }
    }
}
