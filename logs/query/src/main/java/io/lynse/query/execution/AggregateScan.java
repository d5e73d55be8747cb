package io.lynse.query.execution;

import io.lynse.query.aggregate.Aggregation;
import io.lynse.query.aggregate.Aggregation.CountedFields;
import io.lynse.query.aggregate.ChunkAggregator;
import io.lynse.query.aggregate.GroupPage;
import io.lynse.query.aggregate.GroupTable;
import io.lynse.query.aggregate.PageBounds;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.plan.QueryPlan;
import io.lynse.query.plan.ShardStep;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.SegmentKey;
import io.lynse.query.transform.EventSelection;
import io.lynse.query.transform.LabelPruning;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Computes the partial states of one aggregation on a shard. Each thread fills its own table. */
final class AggregateScan {
    /**
     * A {@link CountingQuery} can read lines, so its counts are cached for slices of this many
     * sequence numbers. Several threads can then share a segment.
     */
    private static final int SLICE_SEQUENCES = 1 << 16;

    /** One chunk, or several chunks of a segment if {@code counts} is not null. */
    private record Task(List<StreamChunk> chunks, SegmentCounts.@Nullable Key counts) {}

    private final Aggregation aggregation;
    private final EventSelection selection;
    private final LabelPruning labels;
    private final @Nullable CountingQuery countingQuery;
    private final EventRange range;
    private final SegmentCounts counts;
    private final QueryBudget budget;
    private final List<GroupTable> tables = new ArrayList<>();
    private final AtomicLong scanned = new AtomicLong();
    private final @Nullable GroupPage page;

    /** The tables that share the page's memory. It is 0 during the merge, which adds no groups. */
    private final AtomicInteger growingTables = new AtomicInteger();

    /**
     * @param page null for all groups
     */
    AggregateScan(
            ShardRequest.Scope scope,
            QueryPlan plan,
            EventRange range,
            SegmentCounts counts,
            @Nullable GroupPage page,
            QueryBudget budget) {
        this.page = page;
        aggregation = ((ShardStep.Aggregate) plan.shardStep()).aggregation();
        selection = plan.selection();
        labels = selection.newLabelPruning();
        countingQuery = CountingQuery.of(scope, aggregation);
        this.range = range;
        this.counts = counts;
        this.budget = budget;
    }

    long scanned() {
        return scanned.get();
    }

    /**
     * Returns a response with the number of scanned events, the end of the page if a page was
     * requested, the group table, and the given sequence number. Release 0.5.0 neither sends nor
     * reads that number.
     */
    byte[] run(List<StreamChunk> chunks, long lastSequence, ScanThreads threads) {
        ChunkAggregator summarized = newAggregator();
        List<StreamChunk> unread =
                page == null && summarized.acceptsSummaries()
                        ? addSummaries(chunks, summarized)
                        : chunks;
        return threads.<Task, byte[]>forEach(
                tasks(unread, summarized.countedFields()),
                budget,
                () -> {
                    ChunkAggregator aggregator = newAggregator();
                    tables.add(aggregator.table());
                    growingTables.incrementAndGet();
                    return task -> add(task, aggregator);
                },
                () -> merge(summarized.table(), lastSequence));
    }

    private ChunkAggregator newAggregator() {
        return new ChunkAggregator(
                aggregation,
                selection,
                budget,
                page == null ? null : new PageBounds(page, growingTables::get));
    }

    /** Returns the chunks that no summary covers. */
    private List<StreamChunk> addSummaries(List<StreamChunk> chunks, ChunkAggregator aggregator) {
        return SegmentSummaries.consume(
                chunks,
                range,
                (stream, summary) -> {
                    aggregator.add(stream, summary);
                    summary.sources().forEach(source -> scanned.addAndGet(source.count()));
                });
    }

    private List<Task> tasks(List<StreamChunk> chunks, @Nullable CountedFields fields) {
        if (page != null) return pageTasks(chunks);
        if (countingQuery != null) return sliceTasks(chunks, countingQuery);
        var tasks = new ArrayList<Task>();
        var bySegment = new LinkedHashMap<SegmentKey, List<StreamChunk>>();
        for (StreamChunk each : chunks) {
            SegmentKey segment = fields == null ? null : each.chunk().segmentKey();
            if (segment == null || !range.contains(each.chunk()))
                tasks.add(new Task(List.of(each), null));
            else bySegment.computeIfAbsent(segment, _ -> new ArrayList<>()).add(each);
        }
        if (fields == null) return tasks;
        bySegment.forEach(
                (segment, inRange) -> {
                    var key = new SegmentCounts.FieldsKey(segment, fields);
                    if (inRange.size() == segment.chunkCount()
                            && !Arrays.equals(counts.get(key), SegmentCounts.TOO_MANY))
                        tasks.add(new Task(inRange, key));
                    else for (StreamChunk each : inRange) tasks.add(new Task(List.of(each), null));
                });
        return tasks;
    }

    /**
     * A page bypasses the cached counts. In time order, a page of time buckets finds its end early.
     */
    private static List<Task> pageTasks(List<StreamChunk> chunks) {
        return chunks.stream()
                .sorted(Comparator.comparingLong(each -> each.chunk().minTimeNanos()))
                .map(each -> new Task(List.of(each), null))
                .toList();
    }

    private List<Task> sliceTasks(List<StreamChunk> chunks, CountingQuery query) {
        record Slice(SegmentKey segment, long number) {}
        var tasks = new ArrayList<Task>();
        var bySlice = new LinkedHashMap<Slice, List<StreamChunk>>();
        for (StreamChunk each : chunks) {
            SegmentKey segment = each.chunk().segmentKey();
            if (segment == null || !range.contains(each.chunk())) {
                tasks.add(new Task(List.of(each), null));
                continue;
            }
            var slice = new Slice(segment, each.chunk().firstSequence() / SLICE_SEQUENCES);
            bySlice.computeIfAbsent(slice, _ -> new ArrayList<>()).add(each);
        }
        bySlice.forEach(
                (slice, inRange) -> {
                    List<Long> firstSequences =
                            inRange.stream().map(each -> each.chunk().firstSequence()).toList();
                    var key = new SegmentCounts.QueryKey(slice.segment, firstSequences, query);
                    tasks.add(new Task(inRange, key));
                });
        return tasks;
    }

    private void add(Task task, ChunkAggregator aggregator) {
        if (task.counts == null) {
            addChunk(task.chunks.getFirst(), aggregator);
            return;
        }
        byte[] cached = counts.get(task.counts);
        if (cached == null || Arrays.equals(cached, SegmentCounts.TOO_MANY)) {
            counts.put(task.counts, addSegment(task.chunks, aggregator));
        } else {
            aggregator.table().merge(new ValueInput(cached));
            for (StreamChunk each : task.chunks) scanned.addAndGet(each.chunk().size());
        }
    }

    /** Reads chunks of a segment, and returns their entry for the {@link SegmentCounts}. */
    private byte[] addSegment(List<StreamChunk> chunks, ChunkAggregator aggregator) {
        ChunkAggregator segment = newAggregator();
        boolean fits = true;
        for (StreamChunk each : chunks) {
            budget.checkDeadline();
            addChunk(each, fits ? segment : aggregator);
            fits = segment.table().size() <= SegmentCounts.GROUPS_MAX;
        }
        byte[] table = aggregator.table().takeAll(segment.table());
        return fits ? table : SegmentCounts.TOO_MANY;
    }

    private void addChunk(StreamChunk source, ChunkAggregator aggregator) {
        EventChunk chunk = source.chunk();
        if (page != null
                && aggregator.excludesTimes(
                        Math.max(chunk.minTimeNanos(), range.minTimeNanos()),
                        Math.min(chunk.maxTimeNanos(), range.maxTimeNanos()))) {
            // The first page counts the scanned events for the whole query.
            if (!page.after().isEmpty()) return;
            if (range.contains(chunk)) {
                scanned.addAndGet(chunk.size());
                return;
            }
        }
        if (labels.rulesOut(source.stream(), chunk)) {
            scanned.addAndGet(chunk.size());
            return;
        }
        if (range.contains(chunk)
                && (selection.rulesOut(chunk) || aggregator.tryAddUnread(source.stream(), chunk))) {
            scanned.addAndGet(chunk.size());
            return;
        }
        boolean readsLittle = aggregator.onlyCounts() || aggregator.acceptsSummaries();
        try (ChunkReader reader = readsLittle ? chunk.openPartly() : chunk.open()) {
            BitSet rows = range.rows(chunk, reader);
            scanned.addAndGet(range.count(chunk, rows));
            selection.filter(source.stream(), reader, rows);
            aggregator.add(source.stream(), chunk, reader, rows);
        }
    }

    private byte[] merge(GroupTable summarized, long lastSequence) {
        growingTables.set(0);
        tables.add(summarized);
        GroupTable merged = tables.getFirst();
        for (GroupTable other : tables.subList(1, tables.size())) merged.moveFrom(other);
        ValueOutput out = ShardResponse.success().writeLong(scanned.get());
        if (page != null) out.writeValues(merged.pageEnd());
        return merged.drainTo(out, new ValueOutput().writeLong(lastSequence).take());
    }
}
