package io.lynse.streams.segment;

import io.airlift.compress.v3.Compressor;
import io.airlift.compress.v3.lz4.Lz4JavaCompressor;
import io.lynse.model.Checksums;
import io.lynse.streams.codec.BloomPages;
import io.lynse.streams.codec.ByteSink;

import org.jspecify.annotations.Nullable;

/**
 * Writes frames, the units of compression and checksums. See {@link SegmentFormat}. Not
 * thread-safe.
 */
final class FrameWriter {
    static final int PLAIN = 0;
    static final int LZ4 = 1;
    static final int ZSTD = 2;
    private static final int COMPRESSED_BYTES_MIN = 64;

    /** Zstandard takes 10 µs to start decoding any frame, and saves little in a small one. */
    private static final int ZSTD_BYTES_MIN = 4 << 10;

    private final Compressor lz4 = new Lz4JavaCompressor();
    private final @Nullable Compressor zstd;

    FrameWriter(Compression compression) {
        zstd = compression == Compression.ZSTD ? Zstandard.compressor() : null;
    }

    Compression compression() {
        return zstd == null ? Compression.LZ4 : Compression.ZSTD;
    }

    /** Appends a frame that is compressed if that makes it smaller. Returns the frame's length. */
    int write(ByteSink content, ByteSink out) {
        if (content.size() < COMPRESSED_BYTES_MIN) return writePlain(content, out);
        return zstd != null && content.size() >= ZSTD_BYTES_MIN
                ? write(ZSTD, zstd, content, out)
                : write(LZ4, lz4, content, out);
    }

    private static int write(int codec, Compressor compressor, ByteSink content, ByteSink out) {
        int start = out.size();
        out.writeByte(codec);
        out.writeVarint(content.size());
        int capacity = compressor.maxCompressedLength(content.size());
        int at = out.extend(capacity);
        out.truncate(
                at
                        + compressor.compress(
                                content.array(), 0, content.size(), out.array(), at, capacity));
        if (out.size() - start <= content.size()) return appendChecksum(out, start);
        out.truncate(start);
        return writePlain(content, out);
    }

    /** Appends an uncompressed frame, and returns its length. */
    static int writePlain(ByteSink content, ByteSink out) {
        int start = out.size();
        out.writeByte(PLAIN);
        out.write(content.array(), 0, content.size());
        return appendChecksum(out, start);
    }

    /** Appends the pages of a Bloom filter, each with a checksum, and returns their number. */
    static int writeBloomFilter(long[] hashes, ByteSink out) {
        byte[] pages = BloomPages.build(hashes);
        for (int page = 0; page < pages.length; page += BloomPages.PAGE_BYTES) {
            int start = out.size();
            out.write(pages, page, BloomPages.PAGE_BYTES);
            appendChecksum(out, start);
        }
        return pages.length / BloomPages.PAGE_BYTES;
    }

    /** Appends the checksum of the bytes from {@code start}, and returns their length with it. */
    static int appendChecksum(ByteSink out, int start) {
        out.writeInt(Checksums.crc32c(out.array(), start, out.size() - start));
        return out.size() - start;
    }
}
