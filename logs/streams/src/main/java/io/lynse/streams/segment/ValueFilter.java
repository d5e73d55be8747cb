package io.lynse.streams.segment;

import io.lynse.query.source.AnsiFreeChunkReader;
import io.lynse.streams.segment.ChunkDirectory.ColumnInfo;

/**
 * The position of the Bloom filter of one field in one chunk. With it, a lookup reads one page of
 * the filter, and neither the directory nor a column.
 *
 * @param absent whether no row of the chunk has the field
 * @param pages 0 if the column has no filter, or if queries see other values than the stored ones
 */
record ValueFilter(String field, boolean absent, long offset, int pages) {

    /** Reads the chunk's directory. */
    static ValueFilter locate(SegmentChunk chunk, String field) {
        try (var stored = new SegmentChunkReader(chunk, () -> {})) {
            if (!new AnsiFreeChunkReader(stored, chunk.size()).isStoredCorrectly(field))
                return new ValueFilter(field, false, 0, 0);
            ColumnInfo column = stored.columnInfo(field);
            return column == null
                    ? new ValueFilter(field, true, 0, 0)
                    : new ValueFilter(field, false, column.bloomOffset(), column.bloomPages());
        }
    }

    /** Returns true only if no value equals the lower-case text, ignoring ASCII case. */
    boolean rulesOut(SegmentFile file, byte[] text) {
        if (pages == 0) return absent;
        long hash = EventHash.ofText(text, 0, text.length);
        return !file.readForQuery(
                () -> file.newFrameReader().probeBloomFilter(offset, pages, hash));
    }
}
