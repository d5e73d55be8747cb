package io.lynse.query.execution;

import io.lynse.query.api.QueryShard;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.codec.ValueInput;
import io.lynse.query.plan.RowOrder;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.Predicate;

/**
 * Merges the pages of all shards into one ordered sequence of rows. It holds one page per shard,
 * and fetches a shard's next page when the merge needs it. Not thread-safe.
 *
 * <p>If a shard can resume its scan cheaply, a page has twice the rows that the shard is expected
 * to contribute. The first page assumes equal shares, and later pages assume the share so far. A
 * shard that has all matches therefore gets one more request.
 */
final class MergedScan {
    /** Covers the variance of small shares. */
    private static final int SPARE_ROWS = 16;

    private final boolean resumesCheaply;
    private final ShardCalls calls;
    private final ShardRequest.Scope scope;
    private final boolean catchUp;
    private final QueryBudget budget;
    private final int pageBytesMax;
    private final PriorityQueue<Cursor> cursors;
    private final Map<String, Long> lastSequences = new HashMap<>();
    private long scanned;
    private long matches;

    /** The current page and row of one shard. */
    private static final class Cursor {
        final QueryShard shard;
        ResultPage page;
        ResultPage.Entry current;
        long mergedRows;

        Cursor(QueryShard shard, ResultPage page) {
            this.shard = shard;
            this.page = page;
            current = page.next();
        }
    }

    /**
     * @param resumesCheaply whether a later page skips the chunks of the earlier pages
     * @param memoryBytesMax the coordinator's budget, which the pages of several queries share
     */
    MergedScan(
            ShardCalls calls,
            ShardRequest.Scope scope,
            boolean catchUp,
            RowOrder order,
            boolean resumesCheaply,
            QueryBudget budget,
            long memoryBytesMax) {
        this.calls = calls;
        this.scope = scope;
        this.catchUp = catchUp;
        this.resumesCheaply = resumesCheaply;
        this.budget = budget;
        long share = memoryBytesMax / 16 / Math.max(1, calls.shards().size());
        pageBytesMax = Math.clamp(share, 1, ShardRequest.PageSize.BYTES_MAX);
        cursors =
                new PriorityQueue<>(
                        Comparator.comparing((Cursor cursor) -> cursor.current.position(), order)
                                .thenComparing(cursor -> cursor.shard.name()));
    }

    /**
     * Passes at most {@code rowsMax} rows to the consumer, until it returns false. Call this once.
     *
     * @param countMax each shard counts its matches at least up to this number
     */
    void run(long rowsMax, long countMax, Predicate<Map<String, Object>> consumer) {
        ShardRequest.PageSize first = pageSize(rowsMax, 1.0 / Math.max(1, calls.shards().size()));
        calls.callAll(
                new ShardRequest.Page(scope, catchUp, first, countMax, null, 0),
                this::addFirstPage);
        long remaining = rowsMax;
        while (remaining > 0 && !cursors.isEmpty()) {
            budget.checkDeadline(remaining);
            Cursor cursor = cursors.remove();
            if (!consumer.test(cursor.current.fields())) return;
            remaining--;
            cursor.mergedRows++;
            double share =
                    cursors.isEmpty() ? 1 : (double) cursor.mergedRows / (rowsMax - remaining);
            if (remaining > 0 && advance(cursor, remaining, share)) cursors.add(cursor);
        }
    }

    private void addFirstPage(QueryShard shard, ValueInput response) {
        var page = new ResultPage(response);
        scanned += page.header().scanned();
        matches += page.header().matches();
        lastSequences.put(shard.name(), page.header().lastSequence());
        if (!page.hasNext()) return;
        budget.reserve(page.encodedBytes());
        var cursor = new Cursor(shard, page);
        budget.reserve(cursor.current.chargedBytes());
        cursors.add(cursor);
    }

    /** Moves to the shard's next row. Returns false if there is none. */
    private boolean advance(Cursor cursor, long rowsMax, double share) {
        if (cursor.current.chargedBytes() > 0) budget.release(cursor.current.chargedBytes());
        if (!cursor.page.hasNext()) {
            budget.release(cursor.page.encodedBytes());
            if (!cursor.page.header().hasMore()) return false;
            budget.checkDeadline();
            var request =
                    new ShardRequest.Page(
                            scope,
                            catchUp,
                            pageSize(rowsMax, share),
                            0,
                            cursor.current.position(),
                            cursor.page.header().lastSequence());
            ValueInput response = calls.callAgain(cursor.shard, request);
            if (response == null) return false;
            cursor.page = new ResultPage(response);
            if (!cursor.page.hasNext()) return false;
            budget.reserve(cursor.page.encodedBytes());
        }
        cursor.current = cursor.page.next();
        if (cursor.current.chargedBytes() > 0) budget.reserve(cursor.current.chargedBytes());
        return true;
    }

    private ShardRequest.PageSize pageSize(long rowsMax, double share) {
        long rows =
                resumesCheaply
                        ? Math.min(rowsMax, (long) (2 * share * rowsMax + SPARE_ROWS))
                        : rowsMax;
        return new ShardRequest.PageSize(
                Math.clamp(rows, 0, ShardRequest.PageSize.ROWS_MAX), pageBytesMax);
    }

    long scanned() {
        return scanned;
    }

    long matches() {
        return matches;
    }

    /** Returns the last sequence number that the scan covers, by the name of the shard. */
    Map<String, Long> lastSequences() {
        return lastSequences;
    }
}
