package io.lynse.storage.log;

import io.lynse.model.Checksums;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/**
 * The header of one log frame. An entry consists of one or more frames. Each frame carries up to 1
 * MiB of the payload and can be verified on its own. Numbers are little-endian, and frames are
 * 8-byte aligned in their segment.
 *
 * <pre>
 *  byte size
 *     0    8  segment id: random for each use of a segment file; serves as the magic number
 *     8    8  LSN of the entry; in a marker, the LSN of the preceding entry
 *    16    8  primary epoch
 *    24    8  durable LSN when the frame was created
 *    32    8  payload size of the whole entry
 *    40    4  index of the frame within its entry, from 0
 *    44    4  entry type; 0 is a durability marker, which is not an entry and has no payload
 *    48    2  payload format version, unsigned
 *    50    1  flags: bit 0 = last frame of its entry; other bits are 0
 *    51    1  0
 *    52    4  payload size of this frame
 *    56    4  CRC32C of the payload
 *    60    4  CRC32C of bytes 0 to 59
 *    64    n  payload, then 0 to 7 arbitrary padding bytes up to a multiple of 8
 * </pre>
 *
 * The header has its own CRC, so that recovery can skip a corrupt payload and never trusts a
 * corrupt length. The segment id prevents stale bytes in a recycled file from being read as frames.
 * Clients do not know the id, so a payload cannot imitate a frame.
 *
 * @param durable the durable LSN when the frame was created
 * @param payloadBytes the payload size of this frame, from 0 to 1 MiB
 */
record FrameHeader(
        EntryHeader entry,
        int index,
        boolean last,
        long durable,
        int payloadBytes,
        int payloadCrc) {

    static final int HEADER_BYTES = 64;
    static final int PAYLOAD_BYTES_MAX = 1 << 20;
    static final int MARKER_TYPE = 0;

    /** The header fields that all frames of an entry share. */
    record EntryHeader(long lsn, long epoch, int type, int version, long payloadBytes) {}

    boolean isMarker() {
        return entry.type() == MARKER_TYPE;
    }

    /** Returns the size of a frame, including its header and padding. */
    static int sizeFor(int payloadBytes) {
        return (HEADER_BYTES + payloadBytes + 7) & -8;
    }

    int size() {
        return sizeFor(payloadBytes);
    }

    /** Writes the header at the given offset. The caller writes the payload after it. */
    void write(ByteBuffer out, int offset, long segmentId) {
        out.putLong(offset, segmentId)
                .putLong(offset + 8, entry.lsn())
                .putLong(offset + 16, entry.epoch())
                .putLong(offset + 24, durable)
                .putLong(offset + 32, entry.payloadBytes())
                .putInt(offset + 40, index)
                .putInt(offset + 44, entry.type())
                .putShort(offset + 48, (short) entry.version())
                .putShort(offset + 50, (short) (last ? 1 : 0))
                .putInt(offset + 52, payloadBytes)
                .putInt(offset + 56, payloadCrc)
                .putInt(offset + 60, Checksums.crc32c(out, offset, 60));
    }

    /**
     * Reads the header at the given offset, which must be followed by at least {@link
     * #HEADER_BYTES} bytes. Returns null if there is no valid header.
     */
    static @Nullable FrameHeader read(ByteBuffer in, int offset, long segmentId) {
        if (in.getLong(offset) != segmentId
                || in.getInt(offset + 60) != Checksums.crc32c(in, offset, 60)) {
            return null;
        }
        int payloadBytes = in.getInt(offset + 52);
        if (payloadBytes < 0 || payloadBytes > PAYLOAD_BYTES_MAX) return null;
        var entry =
                new EntryHeader(
                        in.getLong(offset + 8),
                        in.getLong(offset + 16),
                        in.getInt(offset + 44),
                        Short.toUnsignedInt(in.getShort(offset + 48)),
                        in.getLong(offset + 32));
        return new FrameHeader(
                entry,
                in.getInt(offset + 40),
                in.get(offset + 50) == 1,
                in.getLong(offset + 24),
                payloadBytes,
                in.getInt(offset + 56));
    }
}
