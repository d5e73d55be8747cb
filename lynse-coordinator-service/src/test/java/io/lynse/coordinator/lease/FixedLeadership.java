package io.lynse.coordinator.lease;

import io.lynse.error.LynseError;
import io.lynse.metadata.LeaseEpoch;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/** A {@link Leadership} that the test controls. It records the reason for stepping down. */
public final class FixedLeadership implements Leadership {

    private volatile @Nullable LeaseEpoch lease;
    private final AtomicReference<@Nullable Runnable> listener = new AtomicReference<>();
    private volatile @Nullable String stepDownReason;

    /**
     * Creates the fake.
     *
     * @param lease the held lease epoch, or null for a standby
     */
    public FixedLeadership(@Nullable LeaseEpoch lease) {
        this.lease = lease;
    }

    /** Returns the leadership of a single coordinator in a cluster that has never had a lease. */
    public static FixedLeadership alone() {
        return new FixedLeadership(LeaseEpoch.NONE);
    }

    public void set(@Nullable LeaseEpoch next) {
        lease = next;
        Runnable current = listener.get();
        if (current != null) current.run();
    }

    public @Nullable String stepDownReason() {
        return stepDownReason;
    }

    @Override
    public Optional<LeaseEpoch> heldLease() {
        return Optional.ofNullable(lease);
    }

    @Override
    public LynseError noLeaderError() {
        return new LynseError.Unavailable(
                "no active coordinator leader is available", Duration.ofSeconds(1));
    }

    @Override
    public void stepDown(String reason) {
        stepDownReason = reason;
        set(null);
    }

    @Override
    public void addListener(Runnable next) {
        listener.set(next);
    }
}
