package io.lynse.streams.segment;

import io.lynse.events.model.LogEvent;
import io.lynse.query.source.EscapeMarker;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.LabelCounts;
import io.lynse.query.source.Resolution;
import io.lynse.streams.codec.ByteCursor;
import io.lynse.streams.codec.ByteSink;
import io.lynse.streams.segment.LabelSets.LabelSet;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Writes and reads the table that {@link EventChunk#labelTable} describes. It is one frame of
 * {@link StoredLabelRows}, with counts by minute. Not thread-safe.
 */
final class LabelTable {
    /** Bounds the heap of a reader. Further chunks are not listed, so no selector skips them. */
    private static final int INPUT_BYTES_MAX = 4 << 20;

    private final ChunkEncoder encoder = new ChunkEncoder();
    private final LogEvent event = new LogEvent();
    private final List<RowCounts> rows = new ArrayList<>();
    private int cells;

    /** Lists all label sets of a chunk, unless one of its events has no pushed labels. */
    void add(ChunkEntry chunk, Map<LabelSet, RowCounts> sets) {
        if (rows.size() >= StoredLabelRows.ROWS_MAX
                || encoder.inputBytes() >= INPUT_BYTES_MAX
                || !sets.keySet().stream().allMatch(LabelSet::isPushed)) return;
        boolean keepsCounts = cells < StoredLabelRows.CELLS_MAX;
        for (var set :
                sets.entrySet().stream()
                        .sorted(Map.Entry.comparingByKey(LabelSet.ORDER))
                        .toList()) {
            rows.add(keepsCounts ? set.getValue() : new RowCounts());
            cells += rows.getLast().size();
            encoder.add(rows.size(), set.getKey().toEvent(event).setTime(chunk.firstSequence()));
        }
    }

    /** Returns the table's frame, or no bytes if it lists no chunk. */
    ByteSink encode() {
        var out = new ByteSink();
        if (rows.isEmpty()) return out;
        var content = new ByteSink();
        StoredLabelRows.write(encoder, rows, /* hasLevels= */ false, content);
        FrameWriter.writePlain(content, out);
        return out;
    }

    /**
     * Reads a table to the heap, and verifies it.
     *
     * @param escapes the same instance for each read of this table
     */
    static StoredLabelRows read(SegmentInput segment, ByteRange range, EscapeMarker.Cache escapes) {
        ByteCursor in = new FrameReader(segment).read(range.offset(), range.bytes());
        return new StoredLabelRows(segment.name(), in, Resolution.MINUTE, escapes);
    }

    /** Returns the rows of each listed chunk, by its first sequence number. */
    static Map<Long, Map<LabelSet, RowCounts>> rowsByChunk(@Nullable StoredLabelRows table) {
        var byChunk = new HashMap<Long, Map<LabelSet, RowCounts>>();
        if (table == null) return byChunk;
        var sets = new LabelSets();
        LabelCounts counts = table.counts();
        new ChunkDecoder(table.sets())
                .forEachEvent((sequence, row) ->
                        byChunk.computeIfAbsent(row.timeNanos(), _ -> new HashMap<>())
                                .put(
                                        sets.ofPushed(row),
                                        counts == null
                                                ? new RowCounts()
                                                : RowCounts.copyOf(counts, (int) sequence - 1)));
        return byChunk;
    }
}
