package io.lynse.http.limit;

import jakarta.servlet.ReadListener;
import jakarta.servlet.ServletInputStream;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;

import java.io.IOException;
import java.util.function.LongConsumer;

/** Reports how much of a body has been read. */
public final class CountedRequest extends HttpServletRequestWrapper {

    private final LongConsumer onRead;
    private long read;

    /**
     * Wraps a request.
     *
     * @param onRead receives the total after each read, and may throw to end the request
     */
    public CountedRequest(HttpServletRequest request, LongConsumer onRead) {
        super(request);
        this.onRead = onRead;
    }

    private int count(int bytes) {
        if (bytes <= 0) return bytes;
        read += bytes;
        onRead.accept(read);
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
