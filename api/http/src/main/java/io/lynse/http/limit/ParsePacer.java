package io.lynse.http.limit;

import io.lynse.compute.TimeSlice;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.request.Deadline;

import jakarta.servlet.ServletRequest;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Divides the parsing of one body into time slices. Virtual threads are not preempted, and a body
 * that is compressed or has already arrived never blocks its thread. Without pauses, one such body
 * per core would delay health checks and all other requests. Not thread-safe.
 */
public final class ParsePacer {
    /** A parser reports its progress at least once for this many bytes. */
    public static final int STEP_BYTES = 32 << 10;

    /** The cost of an event beyond its bytes. A refused event can cost an exception. */
    public static final int EVENT_BYTES = 1 << 10;

    private static final String ATTRIBUTE = ParsePacer.class.getName();

    private final TimeSlice slice;
    private long bytesUntilCheck = STEP_BYTES;
    private @Nullable Deadline deadline;

    public ParsePacer(LongSupplier nanoClock) {
        slice = TimeSlice.forBody(nanoClock);
    }

    /** Returns the pacer that all readers of the request's body share. */
    public static ParsePacer of(ServletRequest request) {
        if (request.getAttribute(ATTRIBUTE) instanceof ParsePacer pacer) return pacer;
        var pacer = new ParsePacer(System::nanoTime);
        request.setAttribute(ATTRIBUTE, pacer);
        return pacer;
    }

    /** Sets the time at which parsing fails. The request must write nothing while one is set. */
    public void setDeadline(@Nullable Deadline deadline) {
        this.deadline = deadline;
    }

    /**
     * Counts bytes that were read or produced, and pauses if the time slice has expired.
     *
     * @throws LynseException Unavailable if the deadline has passed
     */
    public void advance(long bytes) {
        bytesUntilCheck -= bytes;
        if (bytesUntilCheck <= 0) check();
    }

    private void check() {
        bytesUntilCheck = STEP_BYTES;
        slice.pauseIfExpired();
        if (deadline != null && deadline.passed()) {
            throw new LynseException(
                    new LynseError.Unavailable(
                            "the body was not parsed within the request timeout. Nothing was"
                                    + " stored. Send smaller batches.",
                            Duration.ofSeconds(1)));
        }
    }
}
