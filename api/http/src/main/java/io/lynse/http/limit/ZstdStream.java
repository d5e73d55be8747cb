package io.lynse.http.limit;

import io.airlift.compress.v3.MalformedInputException;
import io.airlift.compress.v3.zstd.ZstdInputStream;
import io.lynse.memory.RequestMemory;

import java.io.IOException;
import java.io.InputStream;
import java.util.zip.ZipException;

/** Decompresses zstd data from a client. Not thread-safe. */
final class ZstdStream extends InputStream {
    /** The decoder's tables, and its buffers for the input and for the literals of a block. */
    private static final int DECODER_BYTES = 4 * ZstdFrames.BLOCK_BYTES_MAX;

    private final ZstdFrames frames;
    private final InputStream decoder;
    private long decodedBytes;

    ZstdStream(InputStream compressed, RequestMemory memory, ParsePacer pacer) {
        memory.countHeap(DECODER_BYTES);
        frames = new ZstdFrames(compressed, memory, pacer);
        decoder = new ZstdInputStream(frames);
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        int count;
        try {
            count = decoder.read(target, offset, length);
        } catch (MalformedInputException
                | IllegalArgumentException
                | IllegalStateException
                | IndexOutOfBoundsException corrupt) {
            // The decoder reports corrupt data with any of these.
            throw new ZipException("a block or a checksum is corrupt: " + corrupt.getMessage());
        }
        if (count >= 0) {
            decodedBytes += count;
        } else if (frames.declaredBytes().orElse(decodedBytes) != decodedBytes) {
            throw new ZipException("the content does not have the size that its header declares");
        }
        return count;
    }
}
