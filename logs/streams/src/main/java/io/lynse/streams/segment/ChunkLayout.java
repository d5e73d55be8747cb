package io.lynse.streams.segment;

import io.lynse.events.model.LogEvent;
import io.lynse.model.Checksums;
import io.lynse.streams.codec.ByteCursor;
import io.lynse.streams.segment.ChunkDirectory.ColumnInfo;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The positions of the parts of a chunk, for a reader that fetches ranges.
 *
 * @param parts everything before the directory, in the order of the file
 */
public record ChunkLayout(List<ChunkPart> parts) {
    /** A column with no more text than this has no Bloom filter, so a lookup reads its values. */
    public static final int INDEXED_VALUES_BYTES_MAX = 4096;

    /** A smaller frame, such as the rows of a rare field, is not worth a request. */
    private static final int INDEXED_FRAME_BYTES_MAX = 256;

    private static final ColumnName TIMES = new ColumnName(false, "times");
    private static final ColumnName SEQUENCES = new ColumnName(false, "sequences");
    private static final ColumnName TEMPLATES = new ColumnName(false, "templates");

    /** Identifies a column in all chunks of a stream. */
    public record ColumnName(boolean isField, String name) {}

    /**
     * One frame of a column, or all pages of one filter.
     *
     * @param column null for a word filter
     * @param indexed whether a lookup fetches the part with the filters
     */
    public record ChunkPart(ByteRange range, @Nullable ColumnName column, boolean indexed) {}

    static ChunkLayout of(ChunkDirectory directory) {
        var parts = new ArrayList<ChunkPart>();
        var times = new ByteRange(directory.offset(), directory.timesBytes());
        parts.add(frame(times, TIMES));
        parts.add(frame(new ByteRange(times.end(), directory.sequencesBytes()), SEQUENCES));
        addColumn(TEMPLATES, directory.templates(), parts);
        for (ColumnInfo field : directory.fields())
            addColumn(new ColumnName(true, field.name()), field, parts);
        for (WordIndex.WordFilter filter : directory.words().filters().values())
            addFilter(null, filter.offset(), filter.pages(), parts);
        return new ChunkLayout(parts);
    }

    private static ChunkPart frame(ByteRange range, ColumnName column) {
        return new ChunkPart(range, column, range.bytes() <= INDEXED_FRAME_BYTES_MAX);
    }

    private static void addColumn(ColumnName name, ColumnInfo column, List<ChunkPart> parts) {
        parts.add(
                new ChunkPart(
                        new ByteRange(column.offset(), column.valuesBytes()),
                        name,
                        column.valuesBytes() <= INDEXED_VALUES_BYTES_MAX));
        if (column.rowsBytes() > 0)
            parts.add(frame(new ByteRange(column.rowsOffset(), column.rowsBytes()), name));
        addFilter(name, column.bloomOffset(), column.bloomPages(), parts);
    }

    private static void addFilter(
            @Nullable ColumnName column, long offset, int pages, List<ChunkPart> parts) {
        if (pages == 0) return;
        var range = new ByteRange(offset, pages * ChunkDirectory.BLOOM_PAGE_BYTES);
        parts.add(new ChunkPart(range, column, true));
    }

    /** Returns the parts with which a lookup rules out the chunk, apart from the directory. */
    public List<ByteRange> indexedRanges() {
        return parts.stream().filter(ChunkPart::indexed).map(ChunkPart::range).toList();
    }

    /** Returns the frames and Bloom filters of some fields, which can include {@code _time}. */
    public List<ByteRange> rangesOf(Set<String> fields) {
        var ranges = new ArrayList<ByteRange>();
        for (ChunkPart part : parts) {
            ColumnName column = part.column;
            if (column != null
                    && (column.isField
                            ? fields.contains(column.name)
                            : column.equals(TIMES) && fields.contains(LogEvent.TIME)))
                ranges.add(part.range);
        }
        return ranges;
    }

    /** Returns whether the bytes are an intact frame, or an intact page of a filter. */
    public static boolean endsWithChecksum(byte[] bytes, int start, int length) {
        int covered = length - Integer.BYTES;
        return Checksums.crc32c(bytes, start, covered)
                == new ByteCursor(bytes, start + covered).readInt();
    }
}
