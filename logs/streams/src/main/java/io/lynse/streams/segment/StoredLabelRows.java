package io.lynse.streams.segment;

import io.lynse.query.logql.LogQl;
import io.lynse.query.source.EscapeMarker;
import io.lynse.query.source.LabelCounts;
import io.lynse.query.source.LabelRows;
import io.lynse.query.source.Resolution;
import io.lynse.streams.codec.ByteCursor;
import io.lynse.streams.codec.ByteSink;
import io.lynse.streams.codec.PackedLongs;

import org.jspecify.annotations.Nullable;

import java.util.BitSet;
import java.util.List;

/**
 * The encoding of {@link LabelRows} in label tables and block summaries. {@link SegmentFormat}
 * explains the notation, and {@link PackedLongs} the lists.
 *
 * <pre>
 * rows   = entry chunk [ counts ]
 * counts = cellCount levelRules cellsOfRow:packed hidesMetadata:packed
 *          buckets:packed events:packed lineBytes:packed
 * </pre>
 *
 * {@code levelRules} is 0, or the {@link LogQl#LEVEL_RULES_VERSION} that gave the rows their
 * levels. The rows end their frame, whose content is followed by zeros, so absent counts read as a
 * {@code cellCount} of 0.
 */
final class StoredLabelRows implements LabelRows {
    // These limits bound the heap of the writer and of a reader.
    static final int ROWS_MAX = 1 << 15;
    static final int CELLS_MAX = 1 << 19;

    private final SegmentChunk sets;
    private final Resolution resolution;
    private final byte[] bytes;
    private final int countsOffset;

    /**
     * @param in verified bytes
     * @param escapes identifies the rows in caches
     */
    StoredLabelRows(String name, ByteCursor in, Resolution resolution, EscapeMarker.Cache escapes) {
        ChunkEntry entry = ChunkEntry.readFrom(in);
        this.resolution = resolution;
        bytes = in.array();
        countsOffset = in.position() + entry.bytes();
        var input = new HeapSegmentInput(name, bytes.length, 0, bytes);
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
        sets =
                new SegmentChunk(
                        SegmentFile.open(input, description, _ -> {}),
                        in.position(),
                        entry,
                        DirectoryCache.NO_KEY,
                        escapes);
    }

    /** Appends at least one row. */
    static void write(ChunkEncoder sets, List<RowCounts> rows, boolean hasLevels, ByteSink out) {
        var chunk = new ByteSink();
        // Every selector reads the rows, so they have the faster codec.
        sets.encode(new FrameWriter(Compression.LZ4), chunk).writeTo(out);
        out.write(chunk.array(), 0, chunk.size());
        var numbers = new long[rows.stream().mapToInt(RowCounts::size).sum()];
        if (numbers.length == 0) return;
        out.writeVarint(numbers.length);
        out.writeVarint(hasLevels ? LogQl.LEVEL_RULES_VERSION : 0);
        PackedLongs.write(rows.stream().mapToInt(RowCounts::size).toArray(), rows.size(), out);
        PackedLongs.write(
                rows.stream().mapToInt(row -> row.hidesMetadata() ? 1 : 0).toArray(),
                rows.size(),
                out);
        for (int number : List.of(RowCounts.BUCKET, RowCounts.EVENTS, RowCounts.LINE_BYTES)) {
            int at = 0;
            for (RowCounts row : rows) {
                for (int cell = 0; cell < row.size(); cell++) numbers[at++] = row.get(cell, number);
            }
            PackedLongs.write(numbers, 0, numbers.length, out);
        }
    }

    @Override
    public SegmentChunk sets() {
        return sets;
    }

    @Override
    public @Nullable LabelCounts counts() {
        var in = new ByteCursor(bytes, countsOffset);
        int cells = in.readVarint();
        if (cells == 0) return null;
        boolean hasLevels = in.readVarint() == LogQl.LEVEL_RULES_VERSION;
        int[] sizes = PackedLongs.readInts(in, sets.size());
        int[] flags = PackedLongs.readInts(in, sets.size());
        var firstCells = new int[sets.size() + 1];
        var hidesMetadata = new BitSet();
        for (int row = 0; row < sets.size(); row++) {
            firstCells[row + 1] = firstCells[row] + sizes[row];
            if (flags[row] != 0 || sizes[row] == 0) hidesMetadata.set(row);
        }
        return new LabelCounts(
                resolution,
                hasLevels,
                hidesMetadata,
                firstCells,
                PackedLongs.readLongs(in, cells),
                PackedLongs.readLongs(in, cells),
                PackedLongs.readLongs(in, cells));
    }
}
