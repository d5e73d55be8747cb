package io.lynse.http.limit;

import io.lynse.memory.RequestMemory;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import java.util.zip.ZipException;

/**
 * Passes zstd frames (RFC 8878) to the decoder, after it has checked each header. The decoder alone
 * would allocate any window that a frame declares, ignore a few bytes after the last frame, and
 * refuse skippable frames. Not thread-safe.
 *
 * <pre>
 * frame     = magic(4) descriptor(1) [window(1)] [dictionary(0-4)] [size(0-8)] block+ [checksum(4)]
 * block     = header(3: last flag, type, length) content
 * skippable = magic(4) length(4) content
 * </pre>
 *
 * The numbers are little-endian.
 */
final class ZstdFrames extends InputStream {
    static final int BLOCK_BYTES_MAX = 128 << 10;

    /** The limit of RFC 9659 for HTTP, which compression levels up to 19 meet. */
    private static final int WINDOW_BYTES_MAX = 8 << 20;

    /** The decoder may move its whole window for each block, however small the block is. */
    private static final long MOVED_BYTES_MAX = 8192L * WINDOW_BYTES_MAX;

    private static final long MAGIC = 0xFD2FB528L;
    private static final long SKIPPABLE_MAGIC = 0x184D2A50L;
    private static final int HEADER_BYTES_MAX = 18;
    private static final int CHECKSUM_BYTES = 4;
    private static final int RUN_LENGTH_BLOCK = 1;
    private static final int COMPRESSED_BLOCK = 2;

    private final InputStream in;
    private final RequestMemory memory;
    private final ParsePacer pacer;

    /** The header that has been checked, but not yet passed on. */
    private final ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES_MAX).flip();

    /** The bytes between that header and the next one. */
    private int contentBytes;

    private boolean hasFrames;
    private boolean inFrame;
    private boolean hasChecksum;
    private long windowBytes;

    /** An upper bound of the decompressed size of the current frame's blocks. */
    private long outputBytes;

    private long chargedBytes;
    private long movedBytes;
    private long declaredBytes;
    private boolean allDeclared = true;

    ZstdFrames(InputStream in, RequestMemory memory, ParsePacer pacer) {
        this.in = in;
        this.memory = memory;
        this.pacer = pacer;
    }

    /** Returns the decompressed size of the frames that were read, if each frame declares one. */
    OptionalLong declaredBytes() {
        return allDeclared ? OptionalLong.of(declaredBytes) : OptionalLong.empty();
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        if (!header.hasRemaining() && contentBytes == 0 && !readHeader()) return -1;
        if (header.hasRemaining()) {
            int count = Math.min(length, header.remaining());
            header.get(target, offset, count);
            return count;
        }
        int count = in.read(target, offset, Math.min(length, contentBytes));
        if (count < 0) throw new EOFException();
        contentBytes -= count;
        return count;
    }

    /** Returns false at the end of the data. */
    private boolean readHeader() throws IOException {
        header.clear();
        if (inFrame) {
            readBlockHeader();
        } else if (skipToFrame()) {
            readFrameHeader();
        }
        return header.flip().hasRemaining();
    }

    /** Reads the magic number of the next frame that has content. Returns false at the end. */
    private boolean skipToFrame() throws IOException {
        for (int first = in.read(); first >= 0; first = in.read()) {
            header.put((byte) first);
            long magic = first | (readNumber(3) << 8);
            if (magic == MAGIC) return true;
            if ((magic & ~0xF) != SKIPPABLE_MAGIC)
                throw new ZipException("a frame does not start with the magic number");
            in.skipNBytes(readNumber(4));
            header.clear();
        }
        if (!hasFrames) throw new EOFException();
        return false;
    }

    private void readFrameHeader() throws IOException {
        int descriptor = (int) readNumber(1);
        boolean singleSegment = (descriptor & 0x20) != 0;
        hasChecksum = (descriptor & 0x04) != 0;
        if ((descriptor & 0x03) != 0) throw new ZipException("dictionaries are not supported");
        if (!singleSegment) {
            long window = readNumber(1);
            windowBytes = (8 + (window & 7)) << (7 + (window >> 3));
        }
        int sizeBytes = descriptor >> 6 == 0 ? (singleSegment ? 1 : 0) : 1 << (descriptor >> 6);
        long size = readNumber(sizeBytes) + (sizeBytes == 2 ? 256 : 0);
        if (singleSegment) windowBytes = size;
        if (Long.compareUnsigned(windowBytes, WINDOW_BYTES_MAX) > 0) {
            throw new ZipException(
                    "the window has %s bytes, and the limit is %d. Use a level up to 19, without long-distance matching."
                            .formatted(Long.toUnsignedString(windowBytes), WINDOW_BYTES_MAX));
        }
        if (size < 0) throw new ZipException("the declared size is invalid");
        allDeclared &= sizeBytes > 0;
        declaredBytes += size;
        outputBytes = 0;
        hasFrames = true;
        inFrame = true;
    }

    private void readBlockHeader() throws IOException {
        int bits = (int) readNumber(3);
        int type = (bits >> 1) & 3;
        int length = bits >> 3;
        if (length > BLOCK_BYTES_MAX) throw new ZipException("a block is too large");
        inFrame = (bits & 1) == 0;
        contentBytes = type == RUN_LENGTH_BLOCK ? 1 : length;
        if (!inFrame && hasChecksum) contentBytes += CHECKSUM_BYTES;
        outputBytes += type == COMPRESSED_BLOCK ? BLOCK_BYTES_MAX : length;
        chargeWindow();
    }

    /** Charges the used part of the window, because many clients declare 8 MiB for a few lines. */
    private void chargeWindow() throws ZipException {
        // The decoder's buffer doubles, up to four windows or the largest window and a block.
        long bufferBytes =
                Math.min(
                        Math.min(2 * outputBytes, 4 * Math.max(windowBytes, BLOCK_BYTES_MAX)),
                        WINDOW_BYTES_MAX + BLOCK_BYTES_MAX);
        if (bufferBytes > chargedBytes) {
            memory.countHeap(bufferBytes - chargedBytes);
            chargedBytes = bufferBytes;
        }
        long usedWindowBytes = Math.min(outputBytes, windowBytes);
        movedBytes += usedWindowBytes;
        if (movedBytes > MOVED_BYTES_MAX)
            throw new ZipException("there are too many blocks. Flush the compressor less often.");
        pacer.advance(usedWindowBytes);
    }

    private long readNumber(int bytes) throws IOException {
        long number = 0;
        for (int i = 0; i < bytes; i++) {
            long next = in.read();
            if (next < 0) throw new EOFException();
            header.put((byte) next);
            number |= next << (8 * i);
        }
        return number;
    }
}
