package io.lynse.coordinator.placement;

import io.lynse.coordinator.format.FormatGate;
import io.lynse.coordinator.lease.LeaderCommands;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.Command;
import io.lynse.model.request.Deadline;
import io.lynse.model.version.FormatLevel;

import java.util.Optional;

/** Implements the operator command {@code set-replication-factor}. */
public final class ReplicationFactorService {

    private final MetadataAuthority authority;
    private final LeaderCommands commands;
    private final HostMonitor monitor;
    private final FormatGate gate;

    public ReplicationFactorService(
            MetadataAuthority authority,
            LeaderCommands commands,
            HostMonitor monitor,
            FormatGate gate) {
        this.authority = authority;
        this.commands = commands;
        this.monitor = monitor;
        this.gate = gate;
    }

    /**
     * Returns the effect of a factor, which must be in range. Changes nothing, not even the format
     * level.
     *
     * @throws LynseException Conflict if the factor would keep a drain from finishing
     */
    public FactorChange plan(int factor, Deadline deadline) {
        PlacementView view = monitor.view(authority.confirmedImage(deadline));
        Optional<LynseError> obstacle = FactorChange.obstacle(view, factor);
        if (obstacle.isPresent()) throw new LynseException(obstacle.get());
        return FactorChange.of(view, factor);
    }

    /**
     * Records the factor. {@link PlacementLoop} then adds or removes the members.
     *
     * @throws LynseException Unavailable if a node runs an older version; Conflict if the factor
     *     has changed since the plan
     */
    public void apply(FactorChange change, Deadline deadline) {
        gate.requireEverywhere(FormatLevel.RESHARDING, deadline);
        commands.propose(
                new Command.SetReplicationFactor(change.previous(), change.factor()), deadline);
    }
}
