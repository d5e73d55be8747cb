package io.lynse.streams.segment;

import io.lynse.events.model.LogEvent;
import io.lynse.query.source.EscapeMarker;
import io.lynse.streams.segment.LabelSets.LabelSet;
import io.lynse.streams.segment.codec.ByteCursor;
import io.lynse.streams.segment.codec.ByteSink;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Writes and reads the table that {@link EventChunk#labelTable} describes. The table is itself a
 * chunk, so a selector runs on it unchanged. Not thread-safe.
 */
final class LabelTable {
    // Bound the heap of a reader. Further chunks are not listed, so no selector skips them.
    private static final int ROWS_MAX = 1 << 15;
    private static final int INPUT_BYTES_MAX = 4 << 20;

    private final ChunkEncoder encoder = new ChunkEncoder();
    private final LogEvent event = new LogEvent();
    private int rows;

    /** Lists all label sets of a chunk, unless one of its events has no pushed labels. */
    void add(ChunkEntry chunk, Collection<LabelSet> sets) {
        if (rows >= ROWS_MAX
                || encoder.inputBytes() >= INPUT_BYTES_MAX
                || !sets.stream().allMatch(LabelSet::isPushed)) return;
        for (LabelSet set : sets.stream().sorted(LabelSet.ORDER).toList())
            encoder.add(++rows, set.toEvent(event).setTime(chunk.firstSequence()));
    }

    /** Returns the table's frame, or no bytes if it lists no chunk. */
    ByteSink encode() {
        var out = new ByteSink();
        if (rows == 0) return out;
        var chunk = new ByteSink();
        var content = new ByteSink();
        // Every selector reads the table, so it has the faster codec.
        encoder.encode(new FrameWriter(Compression.LZ4), chunk).writeTo(content);
        content.write(chunk.array(), 0, chunk.size());
        FrameWriter.writePlain(content, out);
        return out;
    }

    /**
     * Reads a table to the heap, and verifies it.
     *
     * @param escapes the same instance for each read of this table
     */
    static SegmentChunk read(SegmentInput segment, ByteRange range, EscapeMarker.Cache escapes) {
        ByteCursor in = new FrameReader(segment).read(range.offset(), range.bytes());
        ChunkEntry entry = ChunkEntry.readFrom(in);
        var input = new HeapSegmentInput(segment.name(), in.array().length, 0, in.array());
        var description =
                new SegmentDescription(
                        entry.bytes(),
                        0,
                        1,
                        entry.events(),
                        0,
                        entry.minTimeNanos(),
                        entry.maxTimeNanos(),
                        entry.firstSequence(),
                        entry.lastSequence(),
                        entry.eventHash());
        return new SegmentChunk(
                SegmentFile.open(input, description, _ -> {}),
                in.position(),
                entry,
                DirectoryCache.NO_KEY,
                escapes,
                IdFilterCache.Slot.disabled());
    }

    /** Returns the label sets of each listed chunk, by its first sequence number. */
    static Map<Long, List<LabelSet>> setsByChunk(@Nullable SegmentChunk table) {
        var byChunk = new HashMap<Long, List<LabelSet>>();
        if (table == null) return byChunk;
        var sets = new LabelSets();
        new ChunkDecoder(table)
                .forEachEvent(
                        (_, row) ->
                                byChunk.computeIfAbsent(row.timeNanos(), _ -> new ArrayList<>())
                                        .add(sets.ofPushed(row)));
        return byChunk;
    }
}
