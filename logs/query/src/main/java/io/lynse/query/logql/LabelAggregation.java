package io.lynse.query.logql;

import io.lynse.events.model.PushedLabels;
import io.lynse.query.aggregate.Aggregation;
import io.lynse.query.aggregate.ChunkAggregator;
import io.lynse.query.aggregate.KeySlots;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.logql.label.DetectedLevel;
import io.lynse.query.logql.label.StoredLabel;
import io.lynse.query.source.BlockIndex;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.ChunkTree.Extent;
import io.lynse.query.source.CountedReader;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.FieldColumn;
import io.lynse.query.source.LabelCounts;
import io.lynse.query.source.LabelRows;
import io.lynse.query.source.Resolution;
import io.lynse.query.transform.ChunkFilter;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Runs a {@link LabelQuery} on {@link LabelRows} instead of events. The query's own filters and
 * group keys run on the rows, and each row has the weight of its events. The counted part of a
 * block, or a chunk, is answered completely or not at all. The caller must scan it if one of its
 * selected rows lacks a label that the query reads, lacks counts, or has a bucket that an edge
 * divides.
 *
 * <p>The caller must not pass blocks or chunks with deleted events, or with sequence numbers beyond
 * the request.
 *
 * @param maxNanos the inclusive end of the time range
 */
public record LabelAggregation(LabelQuery query, long minNanos, long maxNanos, QueryBudget budget) {
    /** A scan thread may hold this much for a decoded chunk. */
    private static final int UNCHARGED_BYTES_MAX = 2 << 20;

    /**
     * @param answered the first sequence numbers of the added block or chunks
     * @param scanned the number of their events in the time range
     */
    public record Outcome(Set<Long> answered, long scanned) {
        static final Outcome NONE = new Outcome(Set.of(), 0);
    }

    /** The rows of a block or a chunk, from {@code from} to before {@code to}. */
    private record Part(Extent extent, int from, int to) {}

    /** Returns the coarsest table that is likely to answer a block, or null. Does no I/O. */
    public @Nullable Resolution resolutionFor(Extent block, Aggregation aggregation) {
        for (Resolution each : Resolution.values()) {
            if (each == Resolution.WHOLE && query.readsLevels()) continue;
            if (panes(each, block, aggregation).seemsAligned()) return each;
        }
        return null;
    }

    private BucketPanes panes(Resolution resolution, Extent extent, Aggregation aggregation) {
        return new BucketPanes(
                resolution, extent, minNanos, maxNanos, time -> query.paneAt(aggregation, time));
    }

    /** Adds the counted chunks of a block. */
    public Outcome addBlock(
            String stream, Extent block, BlockIndex.LabelSection section, ChunkAggregator into) {
        LabelRows table = section.rows();
        try (ChunkReader reader = table.sets().open()) {
            Outcome outcome =
                    add(
                            stream,
                            List.of(new Part(block, 0, table.sets().size())),
                            table,
                            reader,
                            into);
            // The scan of the uncounted chunks reports the other events as pruned.
            return section.isComplete() ? outcome : new Outcome(outcome.answered, 0);
        }
    }

    /** Adds chunks of one segment from its label table. */
    public Outcome addChunks(String stream, List<EventChunk> chunks, ChunkAggregator into) {
        LabelRows table = chunks.isEmpty() ? null : chunks.getFirst().labelTable();
        if (table == null) return Outcome.NONE;
        var extents = new HashMap<Long, Extent>();
        for (EventChunk chunk : chunks) extents.put(chunk.firstSequence(), Extent.of(chunk));
        try (ChunkReader reader = table.sets().open()) {
            long[] chunkOfRow = reader.timesNanos();
            var parts = new ArrayList<Part>();
            for (int from = 0, to = 0, size = table.sets().size(); from < size; from = to) {
                while (to < size && chunkOfRow[to] == chunkOfRow[from]) to++;
                Extent extent = extents.get(chunkOfRow[from]);
                if (extent != null) parts.add(new Part(extent, from, to));
            }
            return add(stream, parts, table, reader, into);
        }
    }

    private boolean contains(Extent extent) {
        return extent.minTimeNanos() >= minNanos && extent.maxTimeNanos() <= maxNanos;
    }

    private Outcome add(
            String stream,
            List<Part> parts,
            LabelRows table,
            ChunkReader reader,
            ChunkAggregator into) {
        Extent extent = parts.stream().map(Part::extent).reduce(Extent.EMPTY, Extent::plus);
        boolean needsCounts =
                !query.needsOnlyKeys() || !query.uncertain().isEmpty() || !contains(extent);
        LabelCounts stored = needsCounts ? table.counts() : null;
        LabelCounts counts = stored == null ? LabelCounts.none(table.sets().size()) : stored;
        long charged = Math.max(0, counts.heapBytes() - UNCHARGED_BYTES_MAX);
        // A scan needs less memory, so a small budget makes the query slower instead of failing it.
        if (charged > budget.freeBytes() / 2) return Outcome.NONE;
        budget.reserve(charged);
        try {
            return addParts(stream, parts, extent, counts, reader, into);
        } finally {
            budget.release(charged);
        }
    }

    private Outcome addParts(
            String stream,
            List<Part> parts,
            Extent extent,
            LabelCounts counts,
            ChunkReader reader,
            ChunkAggregator into) {
        var cells = new CellTotals(counts, panes(counts.resolution(), extent, into.aggregation()));
        var rows = new BitSet();
        for (Part part : parts) rows.set(part.from, part.to);
        for (ChunkFilter matcher : query.matchers()) matcher.retain(stream, reader, rows);
        BitSet unknown = findUnknownLabels(stream, reader, counts, rows);
        var answered = new HashSet<Long>();
        long scanned = 0;
        for (Part part : parts) {
            budget.checkDeadline();
            if (isAnswerable(part, rows, unknown, cells)) {
                answered.add(part.extent.firstSequence());
                scanned +=
                        contains(part.extent)
                                ? part.extent.events()
                                : cells.eventsInRange(part.from, part.to);
            } else {
                rows.clear(part.from, part.to);
            }
        }
        for (ChunkFilter filter : query.filters()) filter.retain(stream, reader, rows);
        if (!rows.isEmpty()) addRows(stream, reader, rows, cells, into);
        return new Outcome(answered, scanned);
    }

    /**
     * Returns the rows whose events can have other values than the row, for a label of the query.
     */
    private BitSet findUnknownLabels(
            String stream, ChunkReader reader, LabelCounts counts, BitSet rows) {
        var unknown = new BitSet();
        for (StoredLabel label : query.uncertain()) {
            boolean isLevel = LabelCounts.LEVELS.contains(label.name());
            if (isLevel && counts.hasLevels()) continue;
            BitSet unsent = label.findUnsent(stream, reader, rows);
            if (!label.name().equals(DetectedLevel.LABEL)) unsent.and(counts.hidesMetadata());
            unknown.or(unsent);
        }
        return unknown;
    }

    private boolean isAnswerable(Part part, BitSet rows, BitSet unknown, CellTotals cells) {
        boolean needsCounts = !query.needsOnlyKeys() || !contains(part.extent);
        for (int row = rows.nextSetBit(part.from);
                row >= 0 && row < part.to;
                row = rows.nextSetBit(row + 1)) {
            if (unknown.get(row) || (cells.isCounted(row) ? cells.isDivided(row) : needsCounts))
                return false;
        }
        return true;
    }

    /** Adds up the rows with equal keys first, because finding a group is the expensive step. */
    private void addRows(
            String stream,
            ChunkReader reader,
            BitSet rows,
            CellTotals cells,
            ChunkAggregator into) {
        int[] slots = slots(stream, reader, rows, into.aggregation());
        long[] order =
                rows.stream()
                        .mapToLong(row -> ((long) slots[row] << Integer.SIZE) | row)
                        .sorted()
                        .toArray();
        var counted = new CountedReader(reader);
        boolean hasUncounted = false;
        for (int at = 0; at < order.length; at++) {
            budget.checkDeadline(at);
            int row = (int) order[at];
            hasUncounted |= !cells.isCounted(row);
            cells.add(row);
            if (at + 1 < order.length && slots[(int) order[at + 1]] == slots[row]) continue;
            cells.drain((timeNanos, events, lineBytes) -> {
                counted.moveTo(row, timeNanos, lineBytes);
                into.addCounted(stream, counted, row, events);
            });
            if (hasUncounted) into.addCounted(stream, counted, row, 1);
            hasUncounted = false;
        }
    }

    /** Returns a number for each row. Rows with the same number have the same group keys. */
    private int[] slots(String stream, ChunkReader reader, BitSet rows, Aggregation aggregation) {
        List<StoredLabel> labels = query.keyLabels();
        if (labels == null) return IntStream.range(0, rows.length()).toArray();
        var slots = new KeySlots(rows);
        for (StoredLabel label : labels) {
            var codes = new int[reader.key().size()];
            slots.refine(label.encode(stream, reader, rows, codes), codes);
        }
        if (aggregation.keys().contains(PushedLabels.LABELS)) {
            FieldColumn names = Objects.requireNonNull(reader.column(PushedLabels.LABELS));
            slots.refine(names.codeCount(), names.codes());
        }
        return slots.slots();
    }
}
