package io.lynse.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;

import java.io.IOException;
import java.io.OutputStream;

/**
 * An output stream that splits its bytes into chunks. Each chunk has its own array and is passed to
 * a sink as soon as it is full.
 *
 * <p>This class is not thread-safe.
 */
public final class ChunkStream extends OutputStream {

    /**
     * Receives the chunks. An exception from the sink propagates to the write that filled the
     * chunk.
     */
    public interface Sink {
        void accept(ByteString chunk) throws IOException;
    }

    private final int chunkBytesMax;
    private final Sink sink;
    private long unallocated; // bytes for which no chunk has been allocated yet
    private byte[] chunk = new byte[0];
    private int used;

    /**
     * Creates a stream.
     *
     * @param bytes the total number of bytes that will be written, which determines the size of the
     *     last chunk
     */
    public ChunkStream(long bytes, int chunkBytesMax, Sink sink) {
        this.unallocated = bytes;
        this.chunkBytesMax = chunkBytesMax;
        this.sink = sink;
    }

    @Override
    public void write(int b) throws IOException {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int count) throws IOException {
        int end = from + count;
        for (int at = from; at < end; ) {
            if (used == chunk.length) startChunk();
            int part = Math.min(end - at, chunk.length - used);
            System.arraycopy(bytes, at, chunk, used, part);
            used += part;
            at += part;
            if (used == chunk.length) sink.accept(UnsafeByteOperations.unsafeWrap(chunk));
        }
    }

    private void startChunk() {
        if (unallocated == 0) {
            throw new IllegalStateException("More bytes were written than declared");
        }
        chunk = new byte[(int) Math.min(unallocated, chunkBytesMax)];
        unallocated -= chunk.length;
        used = 0;
    }
}
