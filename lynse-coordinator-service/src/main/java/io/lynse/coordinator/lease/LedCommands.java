package io.lynse.coordinator.lease;

import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.MetadataRecord;
import io.lynse.model.Deadline;
import java.util.List;
import java.util.Optional;

/** Proposes commands that only the leader may issue. Each is fenced by the lease epoch. */
public final class LedCommands {

    private final MetadataAuthority authority;
    private final Leadership leadership;

    public LedCommands(MetadataAuthority authority, Leadership leadership) {
        this.authority = authority;
        this.leadership = leadership;
    }

    /**
     * An accepted command.
     *
     * @param lease the lease epoch of the command; follow-up calls to shard groups must use the same one
     * @param records the resulting changes; empty if the command changed nothing
     */
    public record Decided(LeaseEpoch lease, List<MetadataRecord> records, ClusterImage image) {
        public Decided {
            records = List.copyOf(records);
        }
    }

    /**
     * Like {@link MetadataAuthority#propose}, under the current lease.
     *
     * @throws LynseException also {@link Leadership#noLeader} if this coordinator is not the leader, in which case nothing changed
     */
    public Decided propose(Command command, Deadline deadline) {
        LeaseEpoch lease = leadership.leads().orElseThrow(() -> new LynseException(leadership.noLeader()));
        try {
            MetadataAuthority.Accepted accepted = authority.propose(new Command.Led(lease, command), deadline);
            return new Decided(lease, accepted.records(), accepted.image());
        } catch (LynseException refused) {
            // If the conflict is due to an outdated lease, report that there is no leader, because another coordinator would accept the command.
            boolean superseded = refused.error() instanceof LynseError.Conflict && isOver(lease, refused, deadline);
            throw superseded ? new LynseException(leadership.noLeader(), refused) : refused;
        }
    }

    /** Translates the failure of a follow-up call to a shard group. A conflict becomes the no-leader error if the lease has been lost since. */
    public LynseException told(LynseException failed, LeaseEpoch lease) {
        boolean isOver = failed.error() instanceof LynseError.Conflict && !leadership.leads().equals(Optional.of(lease));
        return isOver ? new LynseException(leadership.noLeader(), failed) : failed;
    }

    /**
     * Returns whether the metadata has a different lease epoch by now.
     *
     * @param refused rethrown if the metadata cannot be read, because the command is known to have been rejected
     */
    private boolean isOver(LeaseEpoch lease, LynseException refused, Deadline deadline) {
        try {
            return !authority.confirmed(deadline).lease().epoch().equals(lease);
        } catch (LynseException untold) {
            refused.addSuppressed(untold);
            throw refused;
        }
    }
}
