package io.lynse.coordinator.owners;

import io.lynse.coordinator.shardclient.OwnerState;
import io.lynse.model.RaftRole;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** The committed membership of the metadata Raft group, as reported by one owner. */
record Committed(UUID group, List<OwnerState.Owner> owners) {

    Committed {
        owners = List.copyOf(owners);
    }

    /** Returns the most recent membership: the one from the highest term, preferring the leader's report. */
    static Optional<Committed> newest(String clusterId, Collection<OwnerState> told) {
        return told.stream()
                .filter(state -> clusterId.equals(state.clusterId()) && state.isOwner())
                .max(Comparator.comparingLong(OwnerState::term).thenComparing(state -> state.role() == RaftRole.LEADER))
                .flatMap(state -> state.keeps().map(group -> new Committed(group, state.owners())));
    }

    boolean has(OwnerState.Owner owner) {
        return owners.stream().anyMatch(known -> known.node().equals(owner.node()));
    }

    boolean isSingle() {
        return owners.size() == 1;
    }
}
