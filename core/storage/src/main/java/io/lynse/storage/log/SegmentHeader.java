package io.lynse.storage.log;

import io.lynse.model.Checksums;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * The first 128 bytes of a segment file. The header is written and fsynced before the file gets its
 * final name, and never changes. The file already has its final length at that point, so a shorter
 * file was truncated externally.
 *
 * <pre>
 *  byte size
 *     0    8  "LYNSEWAL"
 *     8    4  format version, 1
 *    12    4  file length in bytes
 *    16    8  random segment id, repeated in every frame
 *    24    8  sequence number, consecutive from 1; also the file name
 *    32    8  LSN of the first frame, ignoring markers
 *    40    4  index of that frame in its entry; above 0 if the entry continues from the previous segment
 *    44    4  0
 *    48    8  durable LSN when the segment was started
 *    56    8  epoch of the last complete entry before the segment, or 0; preserves that epoch after a trim
 *    64   60  0
 *   124    4  CRC32C of bytes 0 to 123
 *   128       frames, see {@link FrameHeader}
 * </pre>
 */
record SegmentHeader(
        int capacity,
        long id,
        long sequence,
        long firstLsn,
        int firstIndex,
        long durable,
        long epochBefore) {

    static final int BYTES = 128;

    private static final long MAGIC =
            ByteBuffer.wrap("LYNSEWAL".getBytes(StandardCharsets.US_ASCII))
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .getLong();
    static final int FORMAT = 1;

    ByteBuffer encode() {
        ByteBuffer out = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);
        out.putLong(MAGIC).putInt(FORMAT).putInt(capacity).putLong(id).putLong(sequence);
        out.putLong(firstLsn).putInt(firstIndex).putInt(0).putLong(durable).putLong(epochBefore);
        return out.putInt(BYTES - 4, Checksums.crc32c(out, 0, BYTES - 4)).rewind();
    }

    /** Reads the header of a file. Returns null if it is incomplete or invalid. */
    static @Nullable SegmentHeader read(LogDisk.File file) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);
        file.read(bytes, 0);
        return bytes.hasRemaining() ? null : decode(bytes);
    }

    /**
     * Decodes a header of {@link #BYTES} bytes. Returns null if the magic number, format version or
     * CRC does not match.
     */
    static @Nullable SegmentHeader decode(ByteBuffer in) {
        if (version(in) != FORMAT) return null;
        return new SegmentHeader(
                in.getInt(12),
                in.getLong(16),
                in.getLong(24),
                in.getLong(32),
                in.getInt(40),
                in.getLong(48),
                in.getLong(56));
    }

    /** Returns the format version, or 0 if the magic number or the CRC does not match. */
    static int version(ByteBuffer in) {
        boolean valid =
                in.getLong(0) == MAGIC
                        && in.getInt(BYTES - 4) == Checksums.crc32c(in, 0, BYTES - 4);
        return valid ? in.getInt(8) : 0;
    }

    String fileName() {
        return SegmentFiles.name(sequence);
    }

    /** Returns whether this segment starts at or before the first frame of an entry. */
    boolean beginsAtOrBefore(long lsn) {
        return firstLsn < lsn || (firstLsn == lsn && firstIndex == 0);
    }

    /** Returns the first entry whose first frame can be in this segment. */
    long firstWholeLsn() {
        return firstIndex == 0 ? firstLsn : firstLsn + 1;
    }
}
