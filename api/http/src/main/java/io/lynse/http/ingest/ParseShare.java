package io.lynse.http.ingest;

import io.lynse.compute.CoreScheduler;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Limits the parsing of small bodies to half of the cores while the process serves vector reads.
 * Virtual threads run in the order of their arrival, so every search would otherwise queue behind a
 * burst of pushes. A push waits only for other pushes. Thread-safe.
 */
public final class ParseShare {
    /** A larger body pauses between its time slices, and would hold its permit for too long. */
    static final int BODY_BYTES_MAX = 1 << 20;

    private static final ParseShare PROCESS =
            new ParseShare(
                    CoreScheduler.ofThisProcess().cores(),
                    CoreScheduler.ofThisProcess()::hasShortReads,
                    Duration.ofMillis(250));

    /** Parses a body that is in memory. */
    public interface Parser {
        void parse(byte[] body) throws IOException;
    }

    private final Semaphore permits;
    private final BooleanSupplier isShared;
    private final Duration waitMax;

    /**
     * @param waitMax after this time, a body is parsed without a permit
     */
    ParseShare(int cores, BooleanSupplier isShared, Duration waitMax) {
        permits = new Semaphore(Math.ceilDiv(cores, 2), true);
        this.isShared = isShared;
        this.waitMax = waitMax;
    }

    public static ParseShare ofThisProcess() {
        return PROCESS;
    }

    public void parse(byte[] body, Parser parser) throws IOException {
        boolean hasPermit = body.length <= BODY_BYTES_MAX && isShared.getAsBoolean() && acquire();
        try {
            parser.parse(body);
        } finally {
            if (hasPermit) permits.release();
        }
    }

    private boolean acquire() throws InterruptedIOException {
        try {
            return permits.tryAcquire(waitMax.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted before the body was parsed");
        }
    }
}
