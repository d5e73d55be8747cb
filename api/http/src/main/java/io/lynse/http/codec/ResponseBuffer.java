package io.lynse.http.codec;

import io.lynse.compute.TimeSlice;
import io.lynse.query.budget.QueryWork;

import jakarta.servlet.http.HttpServletResponse;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;

/**
 * Buffers a response in a growing array. If an output stream is given, the buffer is flushed to it
 * at about {@link #BUFFERED_BYTES_MAX} bytes. A large response is therefore never held in full, and
 * has no Content-Length.
 */
abstract class ResponseBuffer {

    /** The approximate number of bytes that are buffered before any are sent. */
    static final int BUFFERED_BYTES_MAX = 256 * 1024;

    byte[] bytes;
    int size;

    private final @Nullable OutputStream out;
    private boolean sent;
    private @Nullable TimeSlice slice;

    /**
     * Creates a buffer.
     *
     * @param out the stream to which a large response is flushed, or null to keep all bytes
     */
    ResponseBuffer(int expected, @Nullable OutputStream out) {
        this.out = out;
        this.bytes =
                new byte
                        [Math.max(
                                out == null ? expected : Math.min(expected, BUFFERED_BYTES_MAX),
                                64)];
    }

    /** Ensures that the given number of bytes can be written at {@link #size}. */
    final void ensureCapacity(int more) {
        if (bytes.length - size >= more) return;
        if (out != null && size >= BUFFERED_BYTES_MAX / 2) {
            send(out);
            if (bytes.length >= more) return;
        }
        bytes =
                Arrays.copyOf(
                        bytes,
                        Math.max(
                                (int) Math.min(bytes.length * 2L, Integer.MAX_VALUE - 64),
                                Math.addExact(size, more)));
    }

    /** Returns the number of bytes that have not been sent. */
    public final int size() {
        return size;
    }

    /** Returns the bytes that have not been sent. */
    public final byte[] toBytes() {
        return Arrays.copyOf(bytes, size);
    }

    /** Sends the remaining bytes. Sets Content-Length if nothing was sent before. */
    public final void finish(HttpServletResponse response) throws IOException {
        if (!sent) response.setContentLength(size);
        response.getOutputStream().write(bytes, 0, size);
    }

    private void send(OutputStream to) {
        sent = true;
        // A slow client must not hold the core of a query, and a fast one must not hold a carrier.
        QueryWork.releaseCore();
        if (slice == null) slice = TimeSlice.forBody(System::nanoTime);
        slice.pauseIfExpired();
        try {
            to.write(bytes, 0, size);
        } catch (IOException disconnected) {
            throw new IncompleteRequestException(disconnected);
        }
        size = 0;
    }
}
