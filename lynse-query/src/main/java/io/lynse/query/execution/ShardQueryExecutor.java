package io.lynse.query.execution;

import io.lynse.model.Deadline;
import io.lynse.query.source.EventSource;

/** Runs the shard side of log queries. One instance serves all replicas of a process. */
public final class ShardQueryExecutor implements AutoCloseable {
    public ShardQueryExecutor(ShardQuerySettings settings) {}

    public byte[] execute(byte[] request, EventSource source, Deadline deadline) {
        throw new UnsupportedOperationException();
    }

    public ShardQueryStats stats() {
        return new ShardQueryStats(0, 0, 0, 0, 0, 0, 0, 0);
    }

    @Override
    public void close() {}
}
