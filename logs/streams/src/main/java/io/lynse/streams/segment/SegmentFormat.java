package io.lynse.streams.segment;

import io.lynse.model.version.ProductVersion;
import io.lynse.streams.codec.ByteCursor;
import io.lynse.streams.codec.ByteSink;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The outer structure of a segment file. {@code u8}, {@code u32} and {@code i64} are little-endian
 * numbers. A name without a type is an unsigned LEB128 varint. Each {@code crc} is the u32 CRC32C
 * of the preceding bytes of its line.
 *
 * <pre>
 * file   = header { chunk } [ labels ] index footer
 * header = "LYNSESEG" version:u32 crc
 * labels = frame( rows )                         from version 2; see LabelTable
 * index  = frame( chunkCount { entry } )
 * entry  = bytes directoryBytes crc32c:u32 events rawBytes inputBytes
 *          minTime:i64 maxTime:i64 firstSequence lastSequence eventHash:i64
 * footer = indexBytes:u32 crc
 * frame  = 0:u8 content crc                      not compressed
 *        | 1:u8 contentBytes lz4Block crc
 *        | 2:u8 contentBytes zstandardFrame crc
 * </pre>
 *
 * The chunks follow each other without gaps, in the order of the index. {@link ChunkDirectory}
 * describes a chunk.
 */
final class SegmentFormat {
    static final int HEADER_BYTES = 16;
    private static final int FOOTER_BYTES = 8;
    private static final int INDEX_BYTES_MIN = 6;
    private static final int VERSION = 1;
    private static final int CLUSTERED_VERSION = 2;
    private static final byte[] MAGIC = "LYNSESEG".getBytes(StandardCharsets.US_ASCII);

    private SegmentFormat() {}

    static ByteSink header(boolean clustered) {
        var out = new ByteSink();
        out.write(MAGIC, 0, MAGIC.length);
        out.writeInt(clustered ? CLUSTERED_VERSION : VERSION);
        FrameWriter.appendChecksum(out, 0);
        return out;
    }

    static ByteSink indexAndFooter(List<ChunkEntry> entries) {
        var index = new ByteSink();
        index.writeVarint(entries.size());
        for (ChunkEntry entry : entries) entry.writeTo(index);
        var out = new ByteSink();
        int indexBytes = FrameWriter.writePlain(index, out);
        out.writeInt(indexBytes);
        FrameWriter.appendChecksum(out, indexBytes);
        return out;
    }

    /**
     * Verifies the header and the footer, and returns the index.
     *
     * @throws IOException if the file is unreadable or has an unsupported version
     */
    static List<ChunkEntry> readIndex(SegmentInput input) throws IOException {
        var frames = new FrameReader(input);
        if (input.length() < HEADER_BYTES + FOOTER_BYTES)
            throw frames.corrupt("the file is truncated");
        var header = new ByteCursor(frames.readChecksummed(0, HEADER_BYTES), 0);
        if (header.readLong() != new ByteCursor(MAGIC, 0).readLong())
            throw frames.corrupt("wrong magic number");
        int version = header.readInt();
        if (version != VERSION && version != CLUSTERED_VERSION)
            throw new IOException(
                    ProductVersion.cannotRead("segment file " + input.name(), version));
        return readEntries(input);
    }

    /** Verifies the footer, and returns the index. */
    static List<ChunkEntry> readEntries(SegmentInput input) throws IOException {
        var frames = new FrameReader(input);
        long footerOffset = input.length() - FOOTER_BYTES;
        int indexBytes =
                new ByteCursor(frames.readChecksummed(footerOffset, FOOTER_BYTES), 0).readInt();
        long indexOffset = footerOffset - indexBytes;
        if (indexBytes < INDEX_BYTES_MIN || indexOffset < HEADER_BYTES)
            throw frames.corrupt("invalid index length " + indexBytes);
        ByteCursor in = frames.read(indexOffset, indexBytes);
        var entries = new ArrayList<ChunkEntry>();
        for (int count = in.readVarint(); count > 0; count--) entries.add(ChunkEntry.readFrom(in));
        if (HEADER_BYTES + entries.stream().mapToLong(ChunkEntry::bytes).sum() > indexOffset)
            throw frames.corrupt("the chunks overlap the index");
        return entries;
    }

    /** Returns the range of the label table, which is empty if the segment has none. */
    static ByteRange labelTable(List<ChunkEntry> entries, long fileBytes) {
        long offset = HEADER_BYTES;
        for (ChunkEntry entry : entries) offset += entry.bytes();
        return new ByteRange(
                offset, Math.toIntExact(fileBytes - indexAndFooter(entries).size() - offset));
    }
}
