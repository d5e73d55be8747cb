package io.lynse.query.execution;

import io.lynse.model.Deadline;
import io.lynse.query.api.LogQueries;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.QueryOutcome;
import io.lynse.query.api.QueryShard;
import io.lynse.query.api.RowSink;
import io.lynse.query.api.TailSession;
import io.lynse.query.source.FieldSummary;

import java.util.List;
import java.util.function.Supplier;

/** Runs the coordinator side of log queries. */
public final class DistributedQueries implements LogQueries {
    public DistributedQueries(Supplier<List<QueryShard>> shards, long memoryBytesMax) {}

    @Override
    public void validate(String text) {
        throw new UnsupportedOperationException();
    }

    @Override
    public QueryOutcome run(
            LogQuery query, long offset, long limit, RowSink sink, Deadline deadline) {
        throw new UnsupportedOperationException();
    }

    @Override
    public TailSession tail(String text, int catchUpCount, long catchUpFromNanos) {
        throw new UnsupportedOperationException();
    }

    @Override
    public List<ShardStreams> streams(Deadline deadline) {
        throw new UnsupportedOperationException();
    }

    @Override
    public List<FieldSummary> fields(Deadline deadline) {
        throw new UnsupportedOperationException();
    }
}
