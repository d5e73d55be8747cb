package io.lynse.shard.replication;

import io.lynse.shard.membership.Fence;

import org.jspecify.annotations.Nullable;

/**
 * The read lease of one replication stream, and the request for the next lease. Only reads cause
 * requests, so an idle replica renews nothing.
 *
 * <p>Owned by one {@link Follower}, so a new stream or epoch starts without a lease.
 */
final class FollowerLease {

    private final Fence fence;
    private @Nullable ReadLease granted;
    private @Nullable ReadLease requested;
    private long requestRound;

    FollowerLease(Fence fence) {
        this.fence = fence;
    }

    /** Returns the last lease, which may have expired, or null. */
    @Nullable ReadLease granted() {
        return granted;
    }

    boolean isValid(long nanos, long wallMillis) {
        return granted != null && granted.isValid(nanos, wallMillis);
    }

    boolean isRenewalDue(long nanos) {
        return granted != null && granted.isRenewalDue(nanos);
    }

    /**
     * Records a request, unless a recent one is unanswered.
     *
     * @param round must not have been sent before, so that its grant follows this time
     */
    void onRequest(long round, long nanos, long wallMillis) {
        if (requested != null && !requested.isRenewalDue(nanos)) return;
        requested = ReadLease.requested(fence, nanos, wallMillis);
        requestRound = round;
        if (granted != null) granted = granted.withRenewalAt(requested.renewAtNanos());
    }

    /** The grant of a later round also follows the recorded request. */
    void onGranted(long round) {
        if (requested == null || round < requestRound) return;
        granted = requested;
        requested = null;
    }

    /** Ends the lease, and ignores the grants that are in flight. */
    void drop() {
        granted = null;
        requested = null;
    }
}
