package io.lynse.shard.replication;

import io.lynse.shard.membership.Fence;

import java.time.Duration;

/**
 * The primary's promise to commit no entry that this replica lacks, for a short time. The replica
 * can then serve reads without a confirmation. See "Read leases" in docs/internals/replication.md.
 *
 * <p>The lease counts from its request, which precedes the grant. It must be valid on both clocks,
 * because the monotonic clock can stop while the machine is suspended.
 *
 * @param requestedAtNanos the monotonic time of the request
 * @param requestedAtWallMillis the wall-clock time of the request
 * @param renewAtNanos the monotonic time from which a read requests the next lease
 */
public record ReadLease(
        Fence fence, long requestedAtNanos, long requestedAtWallMillis, long renewAtNanos) {

    /** Part of the protocol: all members must use the same value. */
    static final Duration DURATION = Duration.ofMillis(400);

    /**
     * How long a primary honors a lease, from its grant. This covers {@link #DURATION} if both
     * clocks run within 5% of real time. Part of the protocol too.
     */
    public static final Duration HONORED_FOR = Duration.ofMillis(450);

    /** Returns a lease that is requested now. */
    static ReadLease requested(Fence fence, long nanos, long wallMillis) {
        return new ReadLease(fence, nanos, wallMillis, nanos + DURATION.toNanos() / 2);
    }

    ReadLease withRenewalAt(long nanos) {
        return new ReadLease(fence, requestedAtNanos, requestedAtWallMillis, nanos);
    }

    /** A wall clock that was set back ends the lease too, because that could hide a suspend. */
    boolean isValid(long nanos, long wallMillis) {
        long wallElapsedMillis = wallMillis - requestedAtWallMillis;
        return nanos - requestedAtNanos < DURATION.toNanos()
                && wallElapsedMillis >= 0
                && wallElapsedMillis < DURATION.toMillis();
    }

    boolean isRenewalDue(long nanos) {
        return nanos - renewAtNanos >= 0;
    }

    /**
     * Returns whether a read can be served without an {@link Event.Read}.
     *
     * @param nanos must be read after this lease was obtained, as must {@code wallMillis}
     */
    public boolean covers(Fence readFence, long nanos, long wallMillis) {
        return fence.equals(readFence) && isValid(nanos, wallMillis) && !isRenewalDue(nanos);
    }
}
