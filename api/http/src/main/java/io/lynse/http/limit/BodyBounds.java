package io.lynse.http.limit;

import io.lynse.http.codec.PlainTextRejection;
import io.lynse.model.request.Deadline;

import jakarta.servlet.http.HttpServletRequest;

import java.util.function.LongFunction;

/**
 * Enforces the size limit, the deadline and time slices on a body that is large or of unknown
 * length.
 */
final class BodyBounds {

    private final long bytesMax;
    private final Deadline deadline;
    private final LongFunction<RuntimeException> tooLarge;
    private final ParsePacer pacer;
    private long pacedBytes;

    private BodyBounds(
            long bytesMax,
            Deadline deadline,
            LongFunction<RuntimeException> tooLarge,
            ParsePacer pacer) {
        this.bytesMax = bytesMax;
        this.deadline = deadline;
        this.tooLarge = tooLarge;
        this.pacer = pacer;
    }

    /**
     * Returns a request that checks the bounds after each read of its body.
     *
     * @param tooLarge creates the exception for a body that exceeds the limit, from the number of
     *     bytes read
     */
    static HttpServletRequest wrap(
            HttpServletRequest request,
            long bytesMax,
            Deadline deadline,
            LongFunction<RuntimeException> tooLarge) {
        var bounds = new BodyBounds(bytesMax, deadline, tooLarge, ParsePacer.of(request));
        return new CountedRequest(request, bounds::check);
    }

    private void check(long read) {
        if (read > bytesMax) throw tooLarge.apply(read);
        // A slow client holds memory that other requests cannot use.
        if (deadline.remainingNanos() <= 0) {
            throw new PlainTextRejection(
                    408, "the body did not arrive in time: only " + read + " bytes were received");
        }
        long added = read - pacedBytes;
        pacedBytes = read;
        pacer.advance(added);
    }
}
