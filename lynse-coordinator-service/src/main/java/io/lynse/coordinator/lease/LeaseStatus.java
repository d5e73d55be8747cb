package io.lynse.coordinator.lease;

import io.lynse.coordinator.status.CoordinatorRole;
import io.lynse.metadata.CoordinatorImage;
import io.lynse.metadata.LeaseEpoch;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.List;

/**
 * One coordinator's view of the leader and the other coordinators.
 *
 * @param isLeader whether this coordinator is the leader
 * @param leader the holder of the current lease, or null if there is none
 * @param others the other coordinators that were seen within one lease duration
 * @param recipients the URIs of the other coordinators that may be alive
 * @param olderDuplicate an older live process with the same id, which keeps this one from becoming
 *     the leader; null if there is none
 */
public record LeaseStatus(
        boolean isLeader,
        @Nullable Leader leader,
        List<CoordinatorImage> others,
        List<String> recipients,
        @Nullable CoordinatorImage olderDuplicate) {

    /**
     * The holder of the lease.
     *
     * @param uri empty if the holder has not announced itself yet
     * @param self whether the holder is this process
     * @param updatedAt when this coordinator last saw a renewal, on its own wall clock
     * @param expiresAt when this coordinator will consider the lease expired, unless it sees
     *     another renewal
     */
    public record Leader(
            String id,
            String uri,
            boolean self,
            LeaseEpoch epoch,
            Instant updatedAt,
            Instant expiresAt) {}

    public LeaseStatus {
        others = List.copyOf(others);
        recipients = List.copyOf(recipients);
    }

    /** Returns the role as shown in {@code /coordinator_status}. */
    public CoordinatorRole role() {
        if (others.isEmpty()) return CoordinatorRole.SINGLE;
        return isLeader ? CoordinatorRole.LEADER : CoordinatorRole.STANDBY;
    }
}
