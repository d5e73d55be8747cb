package io.lynse.coordinator.metadata;

import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.control.OwnerState;
import io.lynse.coordinator.shardclient.control.OwnerState.Owner;
import io.lynse.metadata.Topology;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** Gives the membership simulation access to the policies of this package. */
public final class MetadataAccess {

    private MetadataAccess() {}

    /** Returns the voters after the change that {@link VoterPolicy} selects, if there is one. */
    public static Optional<List<Owner>> nextVoters(
            UUID group,
            List<Owner> voters,
            Map<String, OwnerState> states,
            Topology topology,
            Map<Owner, Duration> unresponsiveFor) {
        var current = new CommittedOwners(group, voters);
        return Optional.ofNullable(
                        VoterPolicy.decide(current, states, topology, unresponsiveFor).change())
                .map(OwnerChange::wanted);
    }

    /** Calls {@link FormationPolicy#decide}. */
    public static FormationDecision formation(
            List<NodeAddress> wanted,
            Map<NodeAddress, @Nullable OwnerState> responses,
            @Nullable String clusterId) {
        return FormationPolicy.decide(wanted, responses, clusterId);
    }
}
