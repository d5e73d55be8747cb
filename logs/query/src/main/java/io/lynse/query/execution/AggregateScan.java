package io.lynse.query.execution;

import io.lynse.query.aggregate.Aggregation;
import io.lynse.query.aggregate.ChunkAggregator;
import io.lynse.query.aggregate.GroupPage;
import io.lynse.query.aggregate.GroupTable;
import io.lynse.query.aggregate.PageBounds;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.logql.LabelAggregation;
import io.lynse.query.logql.LabelQuery;
import io.lynse.query.plan.QueryPlan;
import io.lynse.query.plan.ShardStep;
import io.lynse.query.source.BlockIndex;
import io.lynse.query.source.ChunkCandidates;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.ChunkTree;
import io.lynse.query.source.ChunkTree.Extent;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.EventView;
import io.lynse.query.source.Pending;
import io.lynse.query.source.Resolution;
import io.lynse.query.transform.EventSelection;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;

/** Computes the partial states of one aggregation on a shard. */
final class AggregateScan extends IncrementalScan<ChunkAggregator> {
    private final QueryPlan plan;
    private final Aggregation aggregation;
    private final Aggregation reusableAggregation;
    private final EventSelection selection;
    private final EventRange range;
    private final QueryBudget budget;
    private final @Nullable GroupPage page;
    private final @Nullable Set<String> columns;
    private final @Nullable LabelQuery labelQuery;

    /** The tables that share the page's memory. It is 0 during the merge, which adds no groups. */
    private final AtomicInteger growingTables = new AtomicInteger();

    /**
     * @param page null for all groups. A page bypasses the cache.
     */
    AggregateScan(
            ShardRequest.Scope scope,
            long lastSequence,
            PartialResultCache cache,
            @Nullable GroupPage page,
            QueryBudget budget) {
        QueryPlan plan = scope.plan();
        Aggregation aggregation = ((ShardStep.Aggregate) plan.shardStep()).aggregation();
        var aggregator = new ChunkAggregator(aggregation, plan.selection(), budget);
        EventRange range = EventRange.of(scope, lastSequence);
        super(
                cache,
                page == null ? ReusableQuery.of(scope, aggregation, aggregator) : null,
                range,
                budget);
        this.plan = plan;
        this.aggregation = aggregation;
        this.range = range;
        this.page = page;
        this.budget = budget;
        reusableAggregation = aggregation.withAbsolutePanes();
        selection = plan.selection();
        columns = aggregator.columns();
        LabelQuery labels = LabelQuery.of(plan);
        // Other queries share the cached counts by fields, so those must be exact.
        labelQuery =
                labels != null && labels.needsOnlyKeys() && aggregator.countedFields() != null
                        ? null
                        : labels;
    }

    /**
     * Returns a response with the number of scanned events, the end of the page if a page was
     * requested, the group table, and the last sequence number. Release 0.5.0 neither sends nor
     * reads that number.
     */
    byte[] run(EventView view, ScanThreads threads) {
        scan(view, plan.streams(), selection, threads);
        return threads.call(
                budget, () -> response(Math.min(range.lastSequence(), view.lastSequence())));
    }

    /** In time order, a page of time buckets finds its end early. */
    @Override
    public int compare(Extent left, Extent right) {
        return page == null
                ? super.compare(left, right)
                : Long.compare(left.minTimeNanos(), right.minTimeNanos());
    }

    @Override
    public boolean mayStopEarly() {
        return page != null;
    }

    @Override
    public @Nullable Set<String> columns() {
        return columns;
    }

    @Override
    public boolean trySkip(String stream, ChunkTree node) {
        if (page == null) return super.trySkip(stream, node);
        Part part = partOf(node);
        return tables().stream().anyMatch(table -> trySkipOutsidePage(node.extent(), part, table));
    }

    @Override
    public boolean needs(List<EventChunk> chunks) {
        if (page == null) return true;
        var isOutside = new AtomicBoolean();
        total().update(table -> isOutside.set(isOutsidePage(Extent.of(chunks.getFirst()), table)));
        return !isOutside.get();
    }

    private boolean trySkipOutsidePage(Extent extent, Part part, ChunkAggregator aggregator) {
        if (page == null || !isOutsidePage(extent, aggregator)) return false;
        if (page.after().isEmpty()) part.addScanned(extent.events());
        return true;
    }

    private boolean isOutsidePage(Extent extent, ChunkAggregator aggregator) {
        // The first page counts the scanned events for the whole query.
        return page != null
                && (!page.after().isEmpty() || range.contains(extent))
                && aggregator.excludesTimes(
                        Math.max(extent.minTimeNanos(), range.minTimeNanos()),
                        Math.min(extent.maxTimeNanos(), range.maxTimeNanos()));
    }

    @Override
    public boolean readsLabelTables() {
        return labelQuery != null;
    }

    /** Answers a remote block from the label counts in its summary. */
    @Override
    public @Nullable Pending<Supplier<ChunkCandidates>> startShortcut(
            String stream, ChunkTree node) {
        if (labelQuery == null
                || !(node instanceof ChunkTree.Block block)
                || block.index() == null
                || block.hasDeletions()
                || block.extent().lastSequence() > range.lastSequence()) return null;
        Part part = partOf(block);
        LabelAggregation labels = labelAggregation(labelQuery, part);
        Resolution resolution = labels.resolutionFor(block.extent(), reusableAggregation);
        if (resolution == null) return null;
        return block.index()
                .labelRows(resolution)
                .map(section ->
                        () ->
                                section.isEmpty()
                                        ? ChunkCandidates.ALL
                                        : addFromSummary(stream, block, labels, section.get()));
    }

    /** Returns the chunks that the scan must still add. */
    private ChunkCandidates addFromSummary(
            String stream,
            ChunkTree.Block block,
            LabelAggregation labels,
            BlockIndex.LabelSection section) {
        // The id index probably excludes the uncounted chunks too.
        if (!section.isComplete()
                && selection.requiredTexts().stream()
                        .anyMatch(text -> text.length >= LeafPruning.ID_BYTES_MIN))
            return ChunkCandidates.ALL;
        Set<Long> answered =
                addCounts(
                        partOf(block),
                        table -> labels.addBlock(stream, block.extent(), section, table));
        if (answered.isEmpty()) return ChunkCandidates.ALL;
        if (section.isComplete()) finish(block);
        else markPartlyAnswered(stream, block);
        return section.uncounted();
    }

    /** Removes the chunks that the label table of their segment answers. */
    private void addFromLabelTable(String stream, List<EventChunk> chunks, Part part) {
        if (labelQuery == null) return;
        List<EventChunk> complete =
                chunks.stream()
                        .filter(chunk ->
                                chunk.segmentKey() != null
                                        && chunk.lastSequence() <= range.lastSequence())
                        .toList();
        LabelAggregation labels = labelAggregation(labelQuery, part);
        Set<Long> answered = addCounts(part, table -> labels.addChunks(stream, complete, table));
        chunks.removeIf(chunk -> answered.contains(chunk.firstSequence()));
    }

    private LabelAggregation labelAggregation(LabelQuery query, Part part) {
        return new LabelAggregation(
                query, part.range().minTimeNanos(), part.range().maxTimeNanos(), budget);
    }

    private Set<Long> addCounts(
            Part part, Function<ChunkAggregator, LabelAggregation.Outcome> add) {
        var answered = new HashSet<Long>();
        part.update(table -> {
            LabelAggregation.Outcome outcome = add.apply(table);
            part.addScanned(outcome.scanned());
            answered.addAll(outcome.answered());
        });
        return answered;
    }

    @Override
    public List<ScanTask<Object>> plan(
            Object worker, String stream, ChunkTree.Leaf leaf, List<EventChunk> chunks) {
        Part part = partOf(leaf);
        var unread = new ArrayList<>(chunks);
        unread.removeIf(chunk -> !part.range().overlapsTimes(chunk));
        part.update(table -> unread.removeIf(chunk -> tryAddUnread(stream, chunk, part, table)));
        addFromLabelTable(stream, unread, part);
        var tasks = new ArrayList<ScanTask<Object>>();
        for (EventChunk chunk : unread)
            tasks.add(
                    new ScanTask<>(
                            List.of(chunk),
                            _ -> part.update(table -> read(stream, leaf, chunk, part, table))));
        return tasks;
    }

    private boolean tryAddUnread(
            String stream, EventChunk chunk, Part part, ChunkAggregator aggregator) {
        if (trySkipOutsidePage(Extent.of(chunk), part, aggregator)) return true;
        if (!part.range().contains(chunk) || !aggregator.tryAddUnread(stream, chunk)) return false;
        part.addScanned(chunk.size());
        return true;
    }

    private void read(
            String stream,
            ChunkTree.Leaf leaf,
            EventChunk chunk,
            Part part,
            ChunkAggregator aggregator) {
        if (trySkipOutsidePage(Extent.of(chunk), part, aggregator)) return;
        boolean isWhole = part.range().contains(chunk);
        if (isWhole && selection.rulesOut(chunk)) {
            part.addScanned(chunk.size());
            return;
        }
        try (ChunkReader reader = chunk.open()) {
            BitSet rows = part.range().rows(chunk, reader);
            part.addScanned(part.range().count(chunk, rows));
            // The time range of a chunk can include its deleted events.
            boolean hasExactTimes = leaf.contentHash().isPresent() && !leaf.hasDeletions();
            if (isWhole && hasExactTimes && aggregator.tryAddOneSource(stream, chunk, reader))
                return;
            selection.filter(stream, reader, rows);
            aggregator.add(stream, chunk, reader, rows);
        }
    }

    @Override
    ChunkAggregator newTable(boolean isReusable) {
        if (page == null)
            return new ChunkAggregator(
                    isReusable ? reusableAggregation : aggregation, selection, budget);
        growingTables.incrementAndGet();
        return new ChunkAggregator(
                aggregation, selection, budget, new PageBounds(page, growingTables::get));
    }

    @Override
    boolean exceeds(ChunkAggregator aggregator, long groups, long heapBytes) {
        return aggregator.table().size() > groups || aggregator.table().heapBytes() > heapBytes;
    }

    @Override
    byte[] drain(ChunkAggregator aggregator) {
        return aggregator.table().drainTo(new ValueOutput());
    }

    @Override
    void merge(ChunkAggregator aggregator, ValueInput encoded, EventRange times) {
        aggregator.table().mergePanes(encoded, times.minTimeNanos(), times.maxTimeNanos());
    }

    private byte[] response(long lastSequence) {
        List<ChunkAggregator> all = tables().isEmpty() ? List.of(newTable(false)) : tables();
        growingTables.set(0);
        GroupTable merged = all.getFirst().table();
        for (ChunkAggregator other : all.subList(1, all.size())) merged.moveFrom(other.table());
        ValueOutput out = ShardResponse.success().writeLong(scanned());
        if (page != null) out.writeValues(merged.pageEnd());
        return merged.drainTo(out, new ValueOutput().writeLong(lastSequence).take());
    }
}
