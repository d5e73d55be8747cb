package io.lynse.query.execution;

import io.lynse.query.aggregate.Aggregation;
import io.lynse.query.aggregate.GroupPage;
import io.lynse.query.aggregate.GroupSource;
import io.lynse.query.aggregate.GroupTable;
import io.lynse.query.aggregate.PageBounds;
import io.lynse.query.api.QueryException;
import io.lynse.query.api.QueryShard;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.codec.ValueInput;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Merges the shards' groups of one aggregation on the coordinator.
 *
 * <p>Groups that do not fit into memory are read in pages of consecutive keys, so later commands
 * receive the same rows in the same order. A shard keeps nothing between pages. It scans its events
 * again, up to the sequence number of its first response, so any replica can serve any page.
 */
final class MergedGroups implements GroupSource {
    /** If this many ever smaller pages exceed a limit, the cause is one group or one row. */
    private static final int OVERSIZED_PAGES_MAX = 3;

    /** Below this fraction of the budget, waiting for memory is cheaper than more scans. */
    private static final int SMALLEST_PAGE_DIVISOR = 128;

    /** Other queries' memory delays a page by at most this many pauses between two attempts. */
    private static final int PAUSES_MAX = 20;

    private final Aggregation aggregation;
    private final ShardCalls calls;
    private final ShardRequest.Scope scope;
    private final QueryBudget budget;

    /** The last event of each shard that takes part. It is null until a read has succeeded. */
    private @Nullable Map<String, Long> lastSequences;

    private @Nullable QueryException refusal;
    private long scanned;

    MergedGroups(
            Aggregation aggregation,
            ShardCalls calls,
            ShardRequest.Scope scope,
            QueryBudget budget) {
        this.aggregation = aggregation;
        this.calls = calls;
        this.scope = scope;
        this.budget = budget;
    }

    ShardCalls calls() {
        return calls;
    }

    /** Returns the number of events that the first successful read has considered. */
    long scanned() {
        return scanned;
    }

    /** Returns the error for a query that cannot use pages. */
    QueryException refusal() {
        if (refusal == null)
            refusal = QueryBudget.exceeded(budget.bytesMax() + " bytes of memory on one node");
        return refusal;
    }

    @Override
    public @Nullable Pages tryReadAll() {
        var read = new Read(null);
        try {
            calls.callAll(new ShardRequest.Aggregate(scope), read::merge);
            read.complete();
            return read;
        } catch (QueryException failure) {
            read.close();
            fallBack(failure);
            return null;
        }
    }

    /** Records why the query needs pages. Throws the failure if pages cannot avoid it. */
    void fallBack(QueryException failure) {
        requireRetryable(failure);
        refusal = failure;
    }

    private void requireRetryable(QueryException failure) {
        boolean isDivisible =
                failure.code() == QueryException.Code.QUERY_MEMORY_EXCEEDED
                        && !aggregation.keys().isEmpty();
        if (!isDivisible && !QueryBudget.isContention(failure)) throw failure;
    }

    @Override
    public Pages readPages(int leadingKey, long bytesMax, long minTimeNanos, long maxTimeNanos) {
        return new Pager(
                leadingKey,
                Math.min(bytesMax, GroupPage.BYTES_MAX),
                scope.between(minTimeNanos, maxTimeNanos));
    }

    /** The responses to one round of requests. */
    private final class Read implements Pages {
        private final QueryBudget memory = budget.newPart();
        private final Map<String, Long> sequences = new HashMap<>();
        private final boolean isPage;
        private final GroupTable table;
        private long events;
        private boolean returned;

        Read(@Nullable GroupPage page) {
            isPage = page != null;
            table =
                    new GroupTable(
                            aggregation,
                            memory,
                            page == null ? null : new PageBounds(page, () -> 1));
        }

        void merge(QueryShard shard, ValueInput response) {
            events += response.readLong();
            if (isPage) table.endPageAt(response.readValues());
            table.merge(response);
            boolean hasSequence = response.position() < response.length();
            sequences.put(
                    shard.name(), hasSequence ? response.readLong() : ShardRequest.Groups.LATEST);
        }

        void complete() {
            if (lastSequences == null) {
                lastSequences = sequences;
                scanned = events;
            }
            for (String shard : lastSequences.keySet()) {
                if (sequences.containsKey(shard) || calls.failedShards().contains(shard)) continue;
                throw new QueryException(
                        QueryException.Code.SHARDS_UNAVAILABLE,
                        "The streams of shard " + shard + " disappeared during the query.",
                        "Retry later.");
            }
        }

        @Override
        public @Nullable GroupTable next() {
            if (returned) return null;
            returned = true;
            return table;
        }

        @Override
        public void close() {
            table.clear();
            memory.close();
        }
    }

    private final class Pager implements Pages {
        private final int leadingKey;
        private final ShardRequest.Scope range;
        private final long bytesMax;
        private long pageBytes;
        private @Nullable Read current;

        Pager(int leadingKey, long bytesMax, ShardRequest.Scope range) {
            this.bytesMax = bytesMax;
            pageBytes = bytesMax;
            this.leadingKey = leadingKey;
            this.range = range;
        }

        @Override
        public @Nullable GroupTable next() {
            List<@Nullable Object> after = current == null ? List.of() : current.table.pageEnd();
            close();
            if (current != null && after.isEmpty()) return null;
            int oversized = 0;
            int contended = 0;
            while (true) {
                budget.checkDeadline();
                GroupPage page = new GroupPage(leadingKey, after, pageBytes).fit(budget);
                try {
                    GroupTable table = read(page);
                    pageBytes = Math.min(bytesMax, pageBytes + pageBytes / 4);
                    return table;
                } catch (QueryException failure) {
                    close();
                    if (failure.equals(refusal)) throw failure;
                    requireRetryable(failure);
                    pageBytes =
                            Math.min(
                                    page.bytesMax(),
                                    Math.max(
                                            page.bytesMax() / 4,
                                            budget.bytesMax() / SMALLEST_PAGE_DIVISOR));
                    if (QueryBudget.isContention(failure)) {
                        contended = Math.min(contended + 1, PAUSES_MAX);
                        for (int i = 0; i < contended; i++) budget.backOff(failure);
                    } else if (++oversized == OVERSIZED_PAGES_MAX) {
                        throw failure;
                    }
                }
            }
        }

        private GroupTable read(GroupPage page) {
            var read = new Read(page);
            current = read;
            Map<String, Long> known = lastSequences;
            calls.callEach(
                    shard ->
                            (known == null || known.containsKey(shard.name()))
                                    && !calls.failedShards().contains(shard.name()),
                    shard ->
                            new ShardRequest.Groups(
                                    range,
                                    page,
                                    known == null
                                            ? ShardRequest.Groups.LATEST
                                            : Objects.requireNonNull(known.get(shard.name()))),
                    refusal(),
                    read::merge);
            read.complete();
            return read.table;
        }

        @Override
        public void close() {
            if (current != null) current.close();
        }
    }
}
