package io.lynse.coordinator.lease;

import io.lynse.error.LynseError;
import io.lynse.metadata.LeaseEpoch;

import java.util.Optional;

/** Reports whether this coordinator is the leader. Thread-safe and non-blocking. */
public interface Leadership {

    /**
     * Returns the lease epoch if this coordinator is the leader right now. Callers must check again
     * for every decision.
     */
    Optional<LeaseEpoch> heldLease();

    /**
     * Returns the error for a request that needs a leader when there is none. It has LynseDB's
     * text, followed by the cause if known.
     */
    LynseError noLeaderError();

    /**
     * Releases the lease, because another coordinator is better placed to be the leader.
     *
     * @param reason the reason to log
     */
    void stepDown(String reason);

    /**
     * Registers a listener that runs soon after each change of {@link #heldLease}.
     *
     * @param listener must not block
     */
    void addListener(Runnable listener);
}
