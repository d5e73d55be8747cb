package io.lynse.streams.segment;

import io.airlift.compress.v3.Decompressor;
import io.airlift.compress.v3.lz4.Lz4JavaDecompressor;
import io.lynse.model.Checksums;
import io.lynse.streams.codec.BloomPages;
import io.lynse.streams.codec.ByteCursor;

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
        return content(readChecksummed(position, length), 0, length);
    }

    /** The contents of two adjacent frames. */
    record Pair(ByteCursor first, ByteCursor second) {}

    /** Reads two adjacent frames. A local file needs only one system call for both. */
    Pair readPair(long position, int firstLength, int secondLength) {
        // A remote input locates each frame separately.
        if (!(input instanceof LocalSegmentInput))
            return new Pair(
                    read(position, firstLength), read(position + firstLength, secondLength));
        byte[] bytes = readUnverified(position, firstLength + secondLength);
        verifyElement(position, bytes, 0, firstLength);
        verifyElement(position, bytes, firstLength, secondLength);
        return new Pair(
                content(bytes, 0, firstLength),
                content(bytes, firstLength, firstLength + secondLength));
    }

    private ByteCursor content(byte[] bytes, int start, int end) {
        var frame = new ByteCursor(bytes, start);
        int codec = frame.readByte();
        if (codec == FrameWriter.PLAIN) {
            Arrays.fill(bytes, end - Integer.BYTES, end, (byte) 0);
            return frame;
        }
        int contentBytes = frame.readVarint();
        var content = new byte[contentBytes + PADDING_BYTES];
        int compressedBytes = end - Integer.BYTES - frame.position();
        decompressor(codec)
                .decompress(
                        frame.array(), frame.position(), compressedBytes, content, 0, contentBytes);
        return new ByteCursor(content, 0);
    }

    private Decompressor decompressor(int codec) {
        if (codec == FrameWriter.LZ4) return new Lz4JavaDecompressor();
        if (codec != FrameWriter.ZSTD) throw corrupt("unknown compression " + codec);
        if (zstd == null) zstd = Zstandard.decompressor();
        return zstd;
    }

    /** Reads one page of a Bloom filter, and returns false only if the hash is absent. */
    boolean probeBloomFilter(long position, int pages, long hash) {
        long page =
                position + (long) BloomPages.pageOf(hash, pages) * ChunkDirectory.BLOOM_PAGE_BYTES;
        return BloomPages.mayContain(
                readChecksummed(page, ChunkDirectory.BLOOM_PAGE_BYTES), 0, hash);
    }

    /** Reads bytes that end with their checksum, and verifies it. */
    byte[] readChecksummed(long position, int length) {
        byte[] bytes = readUnverified(position, length);
        verifyElement(position, bytes, 0, length);
        return bytes;
    }

    /** Reads bytes whose checksum is stored elsewhere, and verifies it. */
    byte[] readChecksummed(long position, int length, int crc32c) {
        byte[] bytes = readUnverified(position, length);
        verify(position, bytes, 0, length, crc32c);
        return bytes;
    }

    /**
     * Verifies a range that ends with its checksum, in the bytes that were read from a position.
     */
    private void verifyElement(long position, byte[] bytes, int start, int length) {
        int covered = length - Integer.BYTES;
        verify(position, bytes, start, covered, new ByteCursor(bytes, start + covered).readInt());
    }

    private void verify(long position, byte[] bytes, int start, int length, int crc32c) {
        if (Checksums.crc32c(bytes, start, length) != crc32c)
            throw corrupt(
                    "checksum mismatch in the "
                            + length
                            + " bytes at offset "
                            + (position + start));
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
