package io.lynse.coordinator.lease;

import io.lynse.error.LynseError;
import io.lynse.metadata.LeaseEpoch;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** A {@link Leadership} that the test controls. It records the reason for stepping down. */
public final class FixedLeadership implements Leadership {

    private volatile @Nullable LeaseEpoch lease;
    private final AtomicReference<@Nullable Runnable> listener = new AtomicReference<>();
    private volatile @Nullable String givenUp;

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
        Runnable heard = listener.get();
        if (heard != null) heard.run();
    }

    public @Nullable String givenUp() {
        return givenUp;
    }

    @Override
    public Optional<LeaseEpoch> leads() {
        return Optional.ofNullable(lease);
    }

    @Override
    public LynseError noLeader() {
        return new LynseError.Unavailable("no active coordinator leader is available", Duration.ofSeconds(1));
    }

    @Override
    public void giveUp(String reason) {
        givenUp = reason;
        set(null);
    }

    @Override
    public void whenChanged(Runnable next) {
        listener.set(next);
    }
}
