package io.lynse.query.execution;

import io.lynse.model.request.Deadline;
import io.lynse.model.request.ReadContext;
import io.lynse.query.api.NamePatterns;
import io.lynse.query.api.QueryShard;

import java.util.function.LongConsumer;

/** A shard that appears to have only some of its streams, whichever thread calls it. */
record ScopedShard(QueryShard shard, NamePatterns streams) implements QueryShard {
    @Override
    public String name() {
        return shard.name();
    }

    @Override
    public QueryShard forQuery(ReadContext.From from) {
        return new ScopedShard(shard.forQuery(from), streams);
    }

    @Override
    public QueryShard readingSince(long minTimeNanos) {
        return new ScopedShard(shard.readingSince(minTimeNanos), streams);
    }

    @Override
    public byte[] execute(byte[] request, Deadline deadline) {
        return shard.execute(new ScopedRequest(streams, request).encode(), deadline);
    }

    @Override
    public byte[] execute(byte[] request, LongConsumer reserve, Deadline deadline) {
        return shard.execute(new ScopedRequest(streams, request).encode(), reserve, deadline);
    }
}
