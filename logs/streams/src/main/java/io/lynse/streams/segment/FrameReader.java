package io.lynse.streams.segment;

import io.airlift.compress.v3.Decompressor;
import io.airlift.compress.v3.lz4.Lz4JavaDecompressor;
import io.airlift.compress.v3.zstd.ZstdJavaDecompressor;
import io.lynse.model.Checksums;
import io.lynse.streams.segment.codec.BloomPages;
import io.lynse.streams.segment.codec.ByteCursor;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;

/**
 * Reads, verifies and decompresses frames. The methods throw {@link CorruptSegmentException} or
 * UncheckedIOException. Not thread-safe.
 */
final class FrameReader {
    /** Spare bytes after the content, so that decoders can read whole words at its end. */
    private static final int PADDING_BYTES = 16;

    private final SegmentInput input;
    private @Nullable Decompressor zstd;

    FrameReader(SegmentInput input) {
        this.input = input;
    }

    /** Returns the content of a frame, which is followed by zeros. */
    ByteCursor read(long position, int length) {
        var frame = new ByteCursor(readChecksummed(position, length), 0);
        int codec = frame.readByte();
        if (codec == FrameWriter.PLAIN) {
            Arrays.fill(frame.array(), length - Integer.BYTES, length, (byte) 0);
            return frame;
        }
        int contentBytes = frame.readVarint();
        var content = new byte[contentBytes + PADDING_BYTES];
        int compressedBytes = length - Integer.BYTES - frame.position();
        decompressor(codec)
                .decompress(
                        frame.array(), frame.position(), compressedBytes, content, 0, contentBytes);
        return new ByteCursor(content, 0);
    }

    private Decompressor decompressor(int codec) {
        if (codec == FrameWriter.LZ4) return new Lz4JavaDecompressor();
        if (codec != FrameWriter.ZSTD) throw corrupt("unknown compression " + codec);
        if (zstd == null) zstd = new ZstdJavaDecompressor();
        return zstd;
    }

    /** Reads one page of a Bloom filter, and returns false only if the hash is absent. */
    boolean probeBloomFilter(long position, int pages, long hash) {
        long page =
                position + (long) BloomPages.pageOf(hash, pages) * ChunkDirectory.BLOOM_PAGE_BYTES;
        return BloomPages.mayContain(readChecksummed(page, ChunkDirectory.BLOOM_PAGE_BYTES), hash);
    }

    /** Reads bytes that end with their checksum, and verifies it. */
    byte[] readChecksummed(long position, int length) {
        byte[] bytes = readUnverified(position, length);
        int covered = length - Integer.BYTES;
        verify(position, bytes, covered, new ByteCursor(bytes, covered).readInt());
        return bytes;
    }

    /** Reads bytes whose checksum is stored elsewhere, and verifies it. */
    byte[] readChecksummed(long position, int length, int crc32c) {
        byte[] bytes = readUnverified(position, length);
        verify(position, bytes, length, crc32c);
        return bytes;
    }

    private void verify(long position, byte[] bytes, int length, int crc32c) {
        if (Checksums.crc32c(bytes, 0, length) != crc32c)
            throw corrupt("checksum mismatch in the " + length + " bytes at offset " + position);
    }

    private byte[] readUnverified(long position, int length) {
        var bytes = new byte[length + PADDING_BYTES];
        try {
            input.read(position, bytes, length);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return bytes;
    }

    CorruptSegmentException corrupt(String reason) {
        return new CorruptSegmentException(input.name(), reason);
    }
}
