package io.lynse.coordinator.metadata;

import io.lynse.coordinator.shardclient.OwnerState;
import io.lynse.model.cluster.RaftRole;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** The committed membership of the metadata Raft group, as reported by one owner. */
record CommittedOwners(UUID group, List<OwnerState.Owner> owners) {

    CommittedOwners {
        owners = List.copyOf(owners);
    }

    /**
     * Returns the most recent membership: the one from the highest term, preferring the leader's
     * report.
     */
    static Optional<CommittedOwners> newest(String clusterId, Collection<OwnerState> states) {
        return states.stream()
                .filter(state -> clusterId.equals(state.clusterId()) && state.isOwner())
                .max(
                        Comparator.comparingLong(OwnerState::term)
                                .thenComparing(state -> state.role() == RaftRole.LEADER))
                .flatMap(
                        state ->
                                state.raftGroup()
                                        .map(group -> new CommittedOwners(group, state.owners())));
    }

    boolean contains(OwnerState.Owner owner) {
        return owners.stream().anyMatch(known -> known.node().equals(owner.node()));
    }

    boolean isSingle() {
        return owners.size() == 1;
    }
}
