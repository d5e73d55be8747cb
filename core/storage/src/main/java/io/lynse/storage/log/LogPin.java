package io.lynse.storage.log;

import io.lynse.model.cluster.Lsn;

import java.time.Duration;

/**
 * Prevents the log from being trimmed past an entry, for example while a new follower copies a
 * checkpoint. The pin expires after {@link RetentionLimits#pinAgeMax} or when disk space runs low,
 * and readers may then get {@link LogTrimmedException}. Thread-safe.
 */
public final class LogPin implements AutoCloseable {

    private final Retention retention;
    private final Lsn from;
    private final String owner;
    private final String reason;
    private final Runnable expire;
    private final long createdNanos;

    LogPin(
            Retention retention,
            Lsn from,
            String owner,
            String reason,
            Runnable expire,
            long createdNanos) {
        this.retention = retention;
        this.from = from;
        this.owner = owner;
        this.reason = reason;
        this.expire = expire;
        this.createdNanos = createdNanos;
    }

    /** Returns the first retained entry. */
    public Lsn from() {
        return from;
    }

    String owner() {
        return owner;
    }

    String reason() {
        return reason;
    }

    RetentionClaim.Pin claim(long nowNanos) {
        return new RetentionClaim.Pin(
                owner, reason, from, Duration.ofNanos(nowNanos - createdNanos));
    }

    /** Expires the pin after letting its owner release whatever depends on it. */
    void expire() {
        expire.run();
        close();
    }

    /** Releases the pin. The next trim may delete its entries. */
    @Override
    public void close() {
        retention.unpin(this);
    }
}
