package io.lynse.streams.segment;

import io.lynse.model.Checksums;
import io.lynse.streams.segment.ChunkDirectory.ColumnInfo;
import io.lynse.streams.segment.codec.ByteCursor;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The positions of the parts of a chunk, for a reader that fetches ranges.
 *
 * @param parts everything before the directory, in the order of the file
 */
public record ChunkLayout(List<ChunkPart> parts) {
    /** A column with no more text than this has no Bloom filter, so a lookup reads its values. */
    private static final int INDEXED_VALUES_BYTES_MAX = 4096;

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
     * @param column null for a filter
     * @param indexed whether the local index of a remote segment has a copy
     */
    public record ChunkPart(ByteRange range, @Nullable ColumnName column, boolean indexed) {
        /** Reads the part into the start of an array, and verifies its checksums. */
        public byte[] read(SegmentInput input) {
            return column == null
                    ? readChecksummed(input, range, ChunkDirectory.BLOOM_PAGE_BYTES)
                    : readFrame(input, range);
        }
    }

    static ChunkLayout of(ChunkDirectory directory) {
        var parts = new ArrayList<ChunkPart>();
        var times = new ByteRange(directory.offset(), directory.timesBytes());
        parts.add(frame(times, TIMES));
        parts.add(frame(new ByteRange(times.end(), directory.sequencesBytes()), SEQUENCES));
        addColumn(TEMPLATES, directory.templates(), parts);
        for (ColumnInfo field : directory.fields())
            addColumn(new ColumnName(true, field.name()), field, parts);
        for (WordIndex.WordFilter filter : directory.words().filters().values())
            addFilter(filter.offset(), filter.pages(), parts);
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
        addFilter(column.bloomOffset(), column.bloomPages(), parts);
    }

    private static void addFilter(long offset, int pages, List<ChunkPart> parts) {
        if (pages == 0) return;
        var range = new ByteRange(offset, pages * ChunkDirectory.BLOOM_PAGE_BYTES);
        parts.add(new ChunkPart(range, null, true));
    }

    /** Returns the position in {@link #parts} of the part with the range, or -1. */
    public int indexOf(ByteRange range) {
        int low = 0;
        int high = parts.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (parts.get(middle).range.offset() <= range.offset()) low = middle;
            else high = middle - 1;
        }
        return parts.get(low).range.contains(range) ? low : -1;
    }

    /** Returns whether the field has so few values that its column has no Bloom filter. */
    public boolean isUnfiltered(String field) {
        var name = new ColumnName(true, field);
        for (int i = parts.size() - 1; i >= 0; i--) {
            if (name.equals(parts.get(i).column))
                return i == parts.size() - 1 || parts.get(i + 1).column != null;
        }
        return false;
    }

    /** Reads a frame without decoding it, and verifies its checksum. */
    public static byte[] readFrame(SegmentInput input, ByteRange range) {
        return readChecksummed(input, range, range.bytes());
    }

    private static byte[] readChecksummed(SegmentInput input, ByteRange range, int unitBytes) {
        var bytes = new byte[range.bytes()];
        try {
            input.read(range.offset(), bytes, bytes.length);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        for (int start = 0; start < bytes.length; start += unitBytes) {
            if (!endsWithChecksum(bytes, start, unitBytes)) {
                throw new CorruptSegmentException(
                        input.name(), "checksum mismatch at offset " + (range.offset() + start));
            }
        }
        return bytes;
    }

    /** Returns whether the bytes are an intact frame, or an intact page of a filter. */
    public static boolean endsWithChecksum(byte[] bytes, int start, int length) {
        int covered = length - Integer.BYTES;
        return Checksums.crc32c(bytes, start, covered)
                == new ByteCursor(bytes, start + covered).readInt();
    }
}
