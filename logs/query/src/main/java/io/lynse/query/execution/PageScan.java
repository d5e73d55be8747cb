package io.lynse.query.execution;

import io.lynse.query.aggregate.GroupValues;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.expression.Row;
import io.lynse.query.plan.QueryPlan;
import io.lynse.query.plan.RowOrder;
import io.lynse.query.plan.RowPosition;
import io.lynse.query.plan.ShardStep;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.ChunkTree;
import io.lynse.query.source.ChunkTree.Extent;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.EventView;
import io.lynse.query.source.StreamFilter;
import io.lynse.query.transform.EventSelection;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;

/**
 * Finds one page of rows on a shard. The first pass selects positions, and reads only the columns
 * that the filters and the order need. {@link PageRows} then reads the fields of the selected rows.
 *
 * <p>If the order follows the rank (the time or the sequence number), chunks are visited by their
 * first rank. Once the page is full, the remaining chunks are only counted, or skipped. The {@link
 * ChunkScan} does not open a segment that is skipped.
 */
final class PageScan implements ScanVisitor<PageScan> {
    /** The candidates that a thread collects before it takes the lock of the page. */
    private static final int BATCH_ROWS = 256;

    private final EventSelection selection;

    private final ShardStep.Scan scan;
    private final RowOrder order;
    private final EventRange range;
    private final @Nullable RowPosition after;
    private final ShardRequest.PageSize size;
    private final long countMax;
    private final boolean allowsPartial;
    private final QueryBudget budget;
    private final int direction;
    private final boolean transformsRows;
    private final PageCandidates candidates;
    private final AtomicLong scanned = new AtomicLong();
    private final AtomicLong matches = new AtomicLong();

    /**
     * @param countMax matches are counted at least up to this number
     * @param allowsPartial whether lost blocks are skipped. A segment is then opened before it is
     *     counted, so that the count excludes a missing one.
     */
    PageScan(
            QueryPlan plan,
            EventRange range,
            @Nullable RowPosition after,
            ShardRequest.PageSize size,
            long countMax,
            boolean allowsPartial,
            QueryBudget budget) {
        this.selection = plan.selection();

        this.scan = (ShardStep.Scan) plan.shardStep();
        this.order = scan.order();
        this.range = range;
        this.after = after;
        this.size = size;
        this.countMax = countMax;
        this.allowsPartial = allowsPartial;
        this.budget = budget;
        direction = order.rankDirection(selection);
        var keyFields = new ArrayList<>(scan.distinctFields());
        order.keys().forEach(key -> keyFields.add(key.field()));
        transformsRows = selection.needsTransforms(keyFields);
        candidates = new PageCandidates(order, size.rowsMax(), budget);
    }

    /** Returns the encoded page. */
    byte[] run(EventView view, StreamFilter streams, ScanThreads threads) {
        new ChunkScan<>(view, streams, range, selection, this).run(threads, budget);
        PageRows page = threads.call(budget, this::startPage);
        List<ResultPage.EncodedRow> rows = page.read(threads);
        boolean hasMore =
                page.selectedCount() == size.rowsMax() || rows.size() < page.selectedCount();
        return ResultPage.encode(
                new ResultPage.Header(range.lastSequence(), scanned.get(), matches.get(), hasMore),
                rows);
    }

    @Override
    public PageScan newWorker() {
        return this;
    }

    @Override
    public boolean mayStopEarly() {
        return direction != 0 && (countMax < Long.MAX_VALUE || selection.keepsAll());
    }

    @Override
    public boolean mayStopSoon() {
        return mayStopEarly() && matches.get() > 0;
    }

    @Override
    public boolean verifiesSegments() {
        return allowsPartial && after == null && selection.keepsAll() && matches.get() < countMax;
    }

    /** Without a direction, chunks are visited as they are stored, which suits remote reads. */
    @Override
    public int compare(Extent left, Extent right) {
        int byRank = compareRanks(firstRank(left), firstRank(right));
        return byRank != 0 ? byRank : Long.compare(left.firstSequence(), right.firstSequence());
    }

    /** Returns true, and counts the node's events, if the page needs none of its chunks. */
    @Override
    public boolean trySkip(String stream, ChunkTree node) {
        Extent extent = node.extent();
        if (isBeforePage(extent)) return true;
        if (mayAddRows(extent)) return false;
        if (after != null) return true;
        boolean counts = matches.get() < countMax;
        // A segment at the far end of the range is not opened only for the number of scanned
        // events.
        if (!range.contains(extent))
            return !counts && size.rowsMax() > 0 && node instanceof ChunkTree.Leaf;
        if (counts && (allowsPartial || !selection.keepsAll())) return false;
        scanned.addAndGet(extent.events());
        if (counts) matches.addAndGet(extent.events());
        return true;
    }

    @Override
    public void onPruned(String stream, ChunkTree node, ToLongFunction<EventRange> events) {
        if (after == null) scanned.addAndGet(events.applyAsLong(range));
    }

    @Override
    public List<ScanTask<PageScan>> plan(
            PageScan worker, String stream, ChunkTree.Leaf leaf, List<EventChunk> chunks) {
        var ordered = new ArrayList<>(chunks);
        ordered.removeIf(chunk -> isBeforePage(Extent.of(chunk)));
        if (direction != 0) ordered.sort(Comparator.comparing(Extent::of, this::compare));
        var tasks = new ArrayList<ScanTask<PageScan>>();
        for (EventChunk chunk : ordered)
            tasks.add(new ScanTask<>(List.of(chunk), _ -> visit(new StreamChunk(stream, chunk))));
        return tasks;
    }

    @Override
    public boolean needs(List<EventChunk> chunks) {
        EventChunk chunk = chunks.getFirst();
        return opens(chunk, mayAddRows(Extent.of(chunk)), matches.get() < countMax);
    }

    private boolean opens(EventChunk chunk, boolean collects, boolean counts) {
        if (collects) return true;
        if (after != null) return false;
        // A remote chunk is not fetched only for the number of scanned events.
        return range.contains(chunk)
                ? counts && !selection.keepsAll()
                : counts || size.rowsMax() == 0 || chunk.remote() == null;
    }

    private boolean isBeforePage(Extent extent) {
        return after != null && precedes(lastRank(extent), after.rank());
    }

    private boolean mayAddRows(Extent extent) {
        RowPosition bound = candidates.bound();
        return size.rowsMax() > 0 && (bound == null || !precedes(bound.rank(), firstRank(extent)));
    }

    private PageRows startPage() {
        return new PageRows(
                selection, scan.projection(), candidates.inOrder(), size.bytesMax(), budget);
    }

    long scanned() {
        return scanned.get();
    }

    private void visit(StreamChunk source) {
        EventChunk chunk = source.chunk();
        boolean collects = mayAddRows(Extent.of(chunk));
        boolean counts = matches.get() < countMax;
        if (!opens(chunk, collects, counts)) {
            if (after != null || !range.contains(chunk)) return;
            scanned.addAndGet(chunk.size());
            if (counts) matches.addAndGet(chunk.size());
            return;
        }
        if (range.contains(chunk) && selection.rulesOut(chunk)) {
            if (after == null) scanned.addAndGet(chunk.size());
            return;
        }
        try (ChunkReader reader = chunk.open()) {
            read(source, reader, collects, counts);
        }
    }

    private void read(StreamChunk source, ChunkReader reader, boolean collects, boolean counts) {
        BitSet rows = range.rows(source.chunk(), reader);
        if (after == null) scanned.addAndGet(range.count(source.chunk(), rows));
        if (!collects && !counts) return;
        if (after != null && direction != 0) {
            for (int at = rows.nextSetBit(0); at >= 0; at = rows.nextSetBit(at + 1)) {
                if (precedes(rank(reader, at), after.rank())) rows.clear(at);
            }
        }
        selection.filter(source.stream(), reader, rows);
        if (rows.isEmpty()) return;
        boolean readsRows = collects || selection.needsTransforms(List.of());
        matches.addAndGet(readsRows ? collect(source, reader, rows, counts) : rows.cardinality());
    }

    /**
     * Offers the rows to the page, and returns the number that no command dropped. Events mostly
     * arrive in time order, so following the direction of the page tightens its bound early.
     *
     * @param counts if false, the rows beyond the bound are neither transformed nor counted
     */
    private int collect(StreamChunk source, ChunkReader reader, BitSet rows, boolean counts) {
        var row = new Row();
        var batch = new ArrayList<PageCandidates.Candidate>();
        int visited = 0;
        int kept = 0;
        for (int at = next(rows, direction < 0 ? rows.length() : -1);
                at >= 0;
                at = next(rows, at)) {
            budget.checkDeadline(visited++);
            long rank = rank(reader, at);
            RowPosition bound = candidates.bound();
            boolean isBeyond =
                    size.rowsMax() == 0 || (bound != null && precedes(bound.rank(), rank));
            if (isBeyond && !counts) continue;
            row.reset(source.stream(), reader, at);
            if (transformsRows && !selection.transform(row)) continue;
            kept++;
            if (isBeyond) continue;
            var position = new RowPosition(order.keysOf(row), rank, reader.sequence(at));
            if (after != null && order.compare(position, after) <= 0) continue;
            if (bound != null && order.compare(position, bound) > 0) continue;
            List<String> distinct = scan.distinctFields();
            Object key = distinct.isEmpty() ? null : GroupValues.key(row, distinct);
            batch.add(new PageCandidates.Candidate(position, key, source, at));
            // Computed keys can be large, so the page accounts for them at once.
            if (batch.size() == BATCH_ROWS || transformsRows) {
                candidates.addAll(batch);
                batch.clear();
            }
        }
        if (!batch.isEmpty()) candidates.addAll(batch);
        return kept;
    }

    private int next(BitSet rows, int row) {
        return direction < 0 ? rows.previousSetBit(row - 1) : rows.nextSetBit(row + 1);
    }

    /** Returns whether every row with the first rank comes before every row with the second. */
    private boolean precedes(long rank, long other) {
        return compareRanks(rank, other) < 0;
    }

    private int compareRanks(long rank, long other) {
        if (direction == 0) return 0;
        return direction > 0 ? Long.compare(rank, other) : Long.compare(other, rank);
    }

    private long rank(ChunkReader reader, int row) {
        return order.byArrival() ? reader.sequence(row) : reader.timesNanos()[row];
    }

    private long firstRank(Extent extent) {
        if (order.byArrival()) return extent.firstSequence();
        return direction < 0 ? extent.maxTimeNanos() : extent.minTimeNanos();
    }

    private long lastRank(Extent extent) {
        if (order.byArrival()) return extent.lastSequence();
        return direction < 0 ? extent.minTimeNanos() : extent.maxTimeNanos();
    }
}
