package io.lynse.http.limit;

import io.lynse.http.codec.PlainTextRejection;
import io.lynse.model.Deadline;

import jakarta.servlet.ReadListener;
import jakarta.servlet.ServletInputStream;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;

import java.io.IOException;
import java.util.function.LongFunction;

/**
 * Enforces the size limit, the deadline and time slices on a body that is large or of unknown
 * length.
 */
final class BoundedRequest extends HttpServletRequestWrapper {

    private final long bytesMax;
    private final Deadline deadline;
    private final LongFunction<RuntimeException> tooLarge;
    private final ParsePacer pacer;
    private long read;

    /**
     * Wraps a request.
     *
     * @param tooLarge creates the exception for a body that exceeds the limit, from the number of
     *     bytes read
     */
    BoundedRequest(
            HttpServletRequest request,
            long bytesMax,
            Deadline deadline,
            LongFunction<RuntimeException> tooLarge) {
        super(request);
        this.bytesMax = bytesMax;
        this.deadline = deadline;
        this.tooLarge = tooLarge;
        pacer = ParsePacer.of(request);
    }

    private int count(int bytes) {
        if (bytes <= 0) return bytes;
        read += bytes;
        if (read > bytesMax) throw tooLarge.apply(read);
        // A slow client holds memory that other requests cannot use.
        if (deadline.remainingNanos() <= 0) {
            throw new PlainTextRejection(
                    408, "the body did not arrive in time: only " + read + " bytes were received");
        }
        pacer.advance(bytes);
        return bytes;
    }

    @Override
    public ServletInputStream getInputStream() throws IOException {
        ServletInputStream in = super.getInputStream();
        return new ServletInputStream() {
            @Override
            public int read() throws IOException {
                int next = in.read();
                count(next < 0 ? 0 : 1);
                return next;
            }

            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                return count(in.read(target, offset, length));
            }

            @Override
            public boolean isFinished() {
                return in.isFinished();
            }

            @Override
            public boolean isReady() {
                return in.isReady();
            }

            @Override
            public void setReadListener(ReadListener listener) {
                in.setReadListener(listener);
            }
        };
    }
}
