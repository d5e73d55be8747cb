package io.lynse.backend.status;

import io.lynse.model.request.Deadline;

import java.util.Optional;

/** Reports and finalizes the upgrade of a cluster or a standalone node. Thread-safe. */
public interface Upgrade {
    /**
     * Returns empty on a shard node of a cluster, or if the data is unreadable. Contacts no peer.
     */
    Optional<UpgradeStatus> status();

    /**
     * Enables every format of this build, which prevents a rollback.
     *
     * @return false if the upgrade was already finalized
     * @throws io.lynse.error.LynseException Unavailable, with the processes that prevent it
     */
    boolean finalizeUpgrade(Deadline deadline);
}
