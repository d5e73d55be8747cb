package io.lynse.query.execution;

import io.lynse.query.api.QueryShard;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The current shards of one query. Each shard is adapted only once, so all calls of the query share
 * its state. Thread-safe.
 */
final class QueryShards implements Supplier<List<QueryShard>> {
    private final Supplier<List<QueryShard>> source;
    private final UnaryOperator<QueryShard> adapter;
    private final List<QueryShard> known = new ArrayList<>();

    /**
     * @param source returns lists that differ only by shards at their end
     */
    QueryShards(Supplier<List<QueryShard>> source, UnaryOperator<QueryShard> adapter) {
        this.source = source;
        this.adapter = adapter;
    }

    @Override
    public synchronized List<QueryShard> get() {
        source.get().stream().skip(known.size()).map(adapter).forEachOrdered(known::add);
        return List.copyOf(known);
    }
}
