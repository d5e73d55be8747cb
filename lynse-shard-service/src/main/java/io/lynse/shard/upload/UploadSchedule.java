package io.lynse.shard.upload;

import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.UploadReport;
import io.lynse.net.ExponentialBackoff;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;

/**
 * Decides when a primary uploads during one epoch, and tracks what the restore point lacks. It has
 * no clock and does no I/O. Not thread-safe.
 */
final class UploadSchedule {
    private static final ExponentialBackoff BACKOFF =
            new ExponentialBackoff(Duration.ofSeconds(1), Duration.ofSeconds(30));

    private static final int INTERVALS_PER_CHECK = 10;

    private final Duration interval;
    private long checkAtNanos;
    private @Nullable Lsn covered; // Null until a restore point is known.
    private @Nullable Long uncoveredSinceNanos;
    private long notBeforeNanos;
    private boolean requested;
    private Duration backoff = Duration.ZERO;
    private String lastError = "";

    UploadSchedule(Duration interval, long nowNanos) {
        this.interval = interval;
        notBeforeNanos = nowNanos;
        checkAtNanos = nowNanos + checkIntervalNanos();
    }

    /** Records the last write that the member has applied. */
    void observe(Lsn lastChange, long nowNanos) {
        if (covered != null && uncoveredSinceNanos == null && !covers(lastChange)) {
            uncoveredSinceNanos = nowNanos;
        }
    }

    /** Returns whether the restore point is known to have every write up to the LSN. */
    boolean covers(Lsn lsn) {
        return covered != null && covered.compareTo(lsn) >= 0;
    }

    /** Makes the next upload ignore the interval and the backoff. */
    void request() {
        requested = true;
    }

    boolean isDue(long nowNanos) {
        return requested || (isPending() && nowNanos - notBeforeNanos >= 0);
    }

    /** Returns whether an idle primary must check that its restore point still exists. */
    boolean isCheckDue(long nowNanos) {
        return !isPending() && nowNanos - checkAtNanos >= 0;
    }

    void onCheck(long nowNanos) {
        checkAtNanos = nowNanos + checkIntervalNanos();
    }

    private long checkIntervalNanos() {
        return interval.toNanos() * INTERVALS_PER_CHECK;
    }

    /** Records that the store has lost the restore point, or one of its files. */
    void onLost() {
        covered = null;
        uncoveredSinceNanos = null;
    }

    void onStart() {
        requested = false;
    }

    /**
     * Records a restore point that lacks some writes. The time of those writes is unknown, so the
     * age counts from the restore point's own time.
     */
    void onOutdated(Instant completeAt, Instant now, long nowNanos) {
        if (covered != null) return;
        covered = Lsn.NONE;
        uncoveredSinceNanos = nowNanos - Math.max(0, Duration.between(completeAt, now).toNanos());
    }

    /**
     * Records a restore point that has every write up to an LSN.
     *
     * @param startNanos a time before any later write was applied
     * @param uploaded false if the restore point already existed, so that no interval begins
     */
    void onCovered(Lsn lsn, Lsn lastChange, long startNanos, boolean uploaded) {
        covered = lsn;
        uncoveredSinceNanos = covers(lastChange) ? null : startNanos;
        if (uploaded) notBeforeNanos = startNanos + interval.toNanos();
        backoff = Duration.ZERO;
        lastError = "";
    }

    void onFailure(String error, long nowNanos) {
        backoff = BACKOFF.next(backoff);
        notBeforeNanos = nowNanos + backoff.toNanos();
        lastError = error;
    }

    boolean isFailing() {
        return !lastError.isEmpty();
    }

    UploadReport report(String location, int pendingBlocks, long nowNanos) {
        Duration age = null;
        if (uncoveredSinceNanos != null) {
            // Zero is reserved for a restore point that lacks nothing.
            age = Duration.ofMillis(Math.max(1, (nowNanos - uncoveredSinceNanos) / 1_000_000));
        } else if (covered != null) {
            age = Duration.ZERO;
        }
        return new UploadReport(location, isPending() ? 1 : 0, pendingBlocks, age, lastError);
    }

    private boolean isPending() {
        return covered == null || uncoveredSinceNanos != null || isFailing();
    }
}
