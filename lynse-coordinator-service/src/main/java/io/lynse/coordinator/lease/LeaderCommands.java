package io.lynse.coordinator.lease;

import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.MetadataRecord;
import io.lynse.model.request.Deadline;
import io.lynse.model.version.FormatLevel;

import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;

/** Proposes commands that only the leader may issue. Each is fenced by the lease epoch. */
public final class LeaderCommands {
    /** Ids stay exact in a JSON client's doubles for millions of skips. */
    private static final long ID_SKIP_MAX = 1L << 32;

    private static final SecureRandom RANDOM = new SecureRandom();

    private final MetadataAuthority authority;
    private final Leadership leadership;

    /** The first lease needs no skip, because no history precedes it. */
    private volatile long lastLeaseWithSkip = 1;

    public LeaderCommands(MetadataAuthority authority, Leadership leadership) {
        this.authority = authority;
        this.leadership = leadership;
    }

    /**
     * An accepted command.
     *
     * @param lease the lease epoch of the command; follow-up calls to shard groups must use the
     *     same one
     * @param records the resulting changes; empty if the command changed nothing
     */
    public record Result(LeaseEpoch lease, List<MetadataRecord> records, ClusterImage image) {
        public Result {
            records = List.copyOf(records);
        }
    }

    /**
     * Like {@link MetadataAuthority#propose}, under the current lease.
     *
     * @throws LynseException also {@link Leadership#noLeaderError} if this coordinator is not the
     *     leader, in which case nothing changed
     */
    public Result propose(Command command, Deadline deadline) {
        LeaseEpoch lease =
                leadership
                        .heldLease()
                        .orElseThrow(() -> new LynseException(leadership.noLeaderError()));
        try {
            if (createsGeneration(command)) skipIdsOnce(lease, deadline);
            MetadataAuthority.Accepted accepted =
                    authority.propose(new Command.UnderLease(lease, command), deadline);
            return new Result(lease, accepted.records(), accepted.image());
        } catch (LynseException rejection) {
            // If the conflict is due to an outdated lease, report that there is no leader, because
            // another coordinator would accept the command.
            boolean superseded =
                    rejection.error() instanceof LynseError.Conflict
                            && isSuperseded(lease, rejection, deadline);
            throw superseded
                    ? new LynseException(leadership.noLeaderError(), rejection)
                    : rejection;
        }
    }

    /**
     * Translates the failure of a follow-up call to a shard group. A conflict becomes the no-leader
     * error if the lease has been lost since.
     */
    public LynseException translateFailure(LynseException failed, LeaseEpoch lease) {
        boolean leaseLost =
                failed.error() instanceof LynseError.Conflict
                        && !leadership.heldLease().equals(Optional.of(lease));
        return leaseLost ? new LynseException(leadership.noLeaderError(), failed) : failed;
    }

    /**
     * Returns whether the metadata has a different lease epoch by now.
     *
     * @param rejection rethrown if the metadata cannot be read, because the command is known to
     *     have been rejected
     */
    private boolean isSuperseded(LeaseEpoch lease, LynseException rejection, Deadline deadline) {
        try {
            return !authority.confirmedImage(deadline).lease().epoch().equals(lease);
        } catch (LynseException unavailable) {
            rejection.addSuppressed(unavailable);
            throw rejection;
        }
    }

    /** Returns a command that moves the collection ids to a random range above an id. */
    public static Command randomSkip(long id) {
        return new Command.SkipCollectionIds(id + RANDOM.nextLong(1, ID_SKIP_MAX));
    }

    private static boolean createsGeneration(Command command) {
        return command instanceof Command.DeclareCollection
                || command instanceof Command.DefineCollection
                || command instanceof Command.StartResharding;
    }

    /**
     * Moves the collection ids of this lease to a random range. Rolled-back metadata continues
     * under a new lease, so it does not repeat the ids of the lost history. The id is thus the
     * token of a generation, which every request carries and every shard checks.
     */
    private void skipIdsOnce(LeaseEpoch lease, Deadline deadline) {
        ClusterImage image = authority.image();
        if (lease.value() == lastLeaseWithSkip
                || image.formatLevel() < FormatLevel.DATA_SAFETY.number()) return;
        authority.propose(
                new Command.UnderLease(lease, randomSkip(image.nextCollectionId())), deadline);
        lastLeaseWithSkip = lease.value();
    }
}
