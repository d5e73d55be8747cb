package io.lynse.storage.log;

import io.lynse.model.Checksums;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A sliding read buffer that decodes the frames of one segment. It never grows beyond one
 * maximum-size frame (1 MiB), whatever lengths the data contains.
 */
final class FrameWindow {

    private static final int BYTES = 256 << 10;

    /** Supplies the bytes of a segment. */
    interface Source {
        /**
         * Reads bytes starting at {@code offset} into the buffer. Reads at least one byte unless
         * the segment ends there.
         */
        void fill(int offset, ByteBuffer into) throws IOException;
    }

    private final Source source;
    private final long segmentId;
    private ByteBuffer bytes;
    private int start; // The segment offset of the first buffered byte.

    /**
     * @param reuse a discarded window whose buffer this one takes over, or null
     */
    FrameWindow(Source source, long segmentId, @Nullable FrameWindow reuse) {
        this.source = source;
        this.segmentId = segmentId;
        bytes =
                (reuse == null ? ByteBuffer.allocateDirect(BYTES) : reuse.bytes)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .limit(0);
    }

    /**
     * Returns the frame at {@code offset} after verifying its payload, or null if there is no valid
     * frame. {@link #payload} then returns its bytes.
     */
    @Nullable FrameHeader frameAt(int offset) throws IOException {
        FrameHeader frame = headerAt(offset);
        if (frame == null || !load(offset, FrameHeader.HEADER_BYTES + frame.payloadBytes())) {
            return null;
        }
        return Checksums.crc32c(
                                bytes,
                                offset - start + FrameHeader.HEADER_BYTES,
                                frame.payloadBytes())
                        == frame.payloadCrc()
                ? frame
                : null;
    }

    /** Returns the frame header at {@code offset}, or null if there is no valid header. */
    @Nullable FrameHeader headerAt(int offset) throws IOException {
        return load(offset, FrameHeader.HEADER_BYTES)
                ? FrameHeader.read(bytes, offset - start, segmentId)
                : null;
    }

    /**
     * Returns the payload of the frame at {@code offset}. The buffer is valid until the window
     * moves.
     */
    ByteBuffer payload(int offset, FrameHeader frame) {
        return bytes.slice(offset - start + FrameHeader.HEADER_BYTES, frame.payloadBytes());
    }

    /**
     * Loads {@code length} bytes starting at {@code offset}. Returns false if the segment ends
     * first.
     */
    private boolean load(int offset, int length) throws IOException {
        int position = offset - start;
        if (position >= 0 && position + length <= bytes.limit()) return true;
        if (position >= 0 && position < bytes.limit()) {
            bytes.position(position).compact().flip();
        } else {
            bytes.limit(0);
        }
        start = offset;
        if (length > bytes.capacity()) {
            bytes =
                    ByteBuffer.allocateDirect(FrameHeader.sizeFor(FrameHeader.PAYLOAD_BYTES_MAX))
                            .order(ByteOrder.LITTLE_ENDIAN)
                            .put(bytes.position(0))
                            .flip();
        }
        while (bytes.limit() < length) {
            int buffered = bytes.limit();
            bytes.limit(bytes.capacity()).position(buffered);
            source.fill(offset + buffered, bytes);
            bytes.flip();
            if (bytes.limit() == buffered) return false;
        }
        return true;
    }
}
