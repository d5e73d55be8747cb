package io.lynse.objectstore.store;

import io.lynse.objectstore.store.ObjectStoreException.StoreFailure;

import software.amazon.awssdk.core.exception.AbortedException;
import software.amazon.awssdk.http.Abortable;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.LongFunction;

/**
 * A download that continues from its position if the connection breaks. Objects are immutable, so
 * the ranges fit together. A truncated response never looks like the end of the object.
 */
final class ResumingDownload extends InputStream {

    /** The body of a response, and its declared length. */
    record DownloadBody(InputStream in, long bytes) {}

    private static final int RESUMES_MAX = 2;

    /** Reading this much of an unwanted body is cheaper than opening a new connection. */
    private static final int DRAINED_BYTES_MAX = 64 << 10;

    private final String location;
    private final LongFunction<DownloadBody> request;
    private final long end;
    private InputStream in;
    private long position;
    private int resumes;

    /** Sends the first request, so that a missing object is reported at once. */
    ResumingDownload(String location, long offset, LongFunction<DownloadBody> request) {
        this.location = location;
        this.request = request;
        DownloadBody body = request.apply(offset);
        in = body.in();
        position = offset;
        end = offset + body.bytes();
    }

    @Override
    public int read() {
        var one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) {
        while (true) {
            try {
                int bytes = in.read(buffer, offset, length);
                if (bytes < 0 && position < end) throw new EOFException("truncated response");
                position += Math.max(bytes, 0);
                return bytes;
            } catch (IOException | RuntimeException failed) {
                if (failed instanceof IndexOutOfBoundsException bug) throw bug;
                resume(failed);
            }
        }
    }

    private void resume(Exception cause) {
        release(false);
        if (++resumes > RESUMES_MAX) {
            throw new ObjectStoreException(
                    StoreFailure.UNAVAILABLE,
                    "The download of %s failed at byte %d of %d: %s. Check the network and retry."
                            .formatted(location, position, end, cause),
                    cause);
        }
        in = request.apply(position).in();
    }

    @Override
    public void close() {
        release(position <= end && end - position <= DRAINED_BYTES_MAX);
    }

    /** Closing a response reads the rest of its body, unless the response was aborted. */
    private void release(boolean reuseConnection) {
        if (!reuseConnection && in instanceof Abortable response) response.abort();
        try {
            in.close();
        } catch (IOException | AbortedException _) {
            // The connection is discarded, and no data is lost.
        }
    }
}
