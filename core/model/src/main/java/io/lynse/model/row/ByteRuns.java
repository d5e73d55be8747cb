package io.lynse.model.row;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A sequence of byte ranges (runs) of one buffer. It represents the rows of a batch that go to one
 * shard group, without copying them. The buffer may be off-heap and must not be modified.
 */
public final class ByteRuns {

    private static final int COPY_BYTES = 64 * 1024;

    private final ByteBuffer source;
    private final int[] bounds; // the start and end offset of each run
    private final int size;

    private ByteRuns(ByteBuffer source, int[] bounds, int size) {
        this.source = source;
        this.bounds = bounds;
        this.size = size;
    }

    /** Returns a single run from the buffer's position to its limit. */
    public static ByteRuns of(ByteBuffer buffer) {
        return new ByteRuns(
                buffer, new int[] {buffer.position(), buffer.limit()}, buffer.remaining());
    }

    /** Collects runs and merges adjacent ones. */
    public static final class Builder {

        private final ByteBuffer source;
        private final int[] bounds;
        private int filled;
        private int size;

        /**
         * Creates a builder.
         *
         * @param runsMax the maximum number of calls to {@link #add}
         */
        public Builder(ByteBuffer source, int runsMax) {
            this.source = source;
            this.bounds = new int[2 * runsMax];
        }

        /**
         * Adds a run.
         *
         * @throws ArithmeticException if the total size exceeds the maximum size of a buffer
         */
        public void add(int from, int length) {
            size = Math.addExact(size, length);
            if (filled > 0 && bounds[filled - 1] == from) {
                bounds[filled - 1] += length;
            } else {
                bounds[filled++] = from;
                bounds[filled++] = from + length;
            }
        }

        public ByteRuns build() {
            return new ByteRuns(
                    source, filled == bounds.length ? bounds : Arrays.copyOf(bounds, filled), size);
        }
    }

    /** Returns the total number of bytes. */
    public int size() {
        return size;
    }

    /** Writes the bytes at the buffer's position and advances it. */
    public void writeTo(ByteBuffer out) {
        for (int i = 0; i < bounds.length; i += 2) {
            int length = bounds[i + 1] - bounds[i];
            out.put(out.position(), source, bounds[i], length).position(out.position() + length);
        }
    }

    public void writeTo(OutputStream out) throws IOException {
        if (source.hasArray()) {
            for (int i = 0; i < bounds.length; i += 2) {
                out.write(
                        source.array(),
                        source.arrayOffset() + bounds[i],
                        bounds[i + 1] - bounds[i]);
            }
            return;
        }
        byte[] copied = new byte[Math.min(COPY_BYTES, size)];
        for (int i = 0; i < bounds.length; i += 2) {
            int count;
            // Never step past the end, which may be Integer.MAX_VALUE.
            for (int at = bounds[i]; at < bounds[i + 1]; at += count) {
                count = Math.min(copied.length, bounds[i + 1] - at);
                source.get(at, copied, 0, count);
                out.write(copied, 0, count);
            }
        }
    }
}
