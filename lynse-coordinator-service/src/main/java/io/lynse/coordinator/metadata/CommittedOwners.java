package io.lynse.coordinator.metadata;

import io.lynse.coordinator.shardclient.control.OwnerState;
import io.lynse.metadata.ClusterImage;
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
        return ofNewestGroup(clusterId, states).stream()
                .filter(OwnerState::isOwner)
                .max(
                        Comparator.comparingLong(OwnerState::term)
                                .thenComparing(state -> state.role() == RaftRole.LEADER))
                .flatMap(state ->
                        state.raftGroup().map(group -> new CommittedOwners(group, state.owners())));
    }

    /**
     * Returns the states of the cluster's current Raft group. After a recovery, an owner of the
     * lost group may return. Terms do not order two groups, but a recovery skips the meta epoch
     * ahead.
     */
    static List<OwnerState> ofNewestGroup(String clusterId, Collection<OwnerState> states) {
        List<OwnerState> ofCluster =
                states.stream().filter(state -> clusterId.equals(state.clusterId())).toList();
        Optional<UUID> newest =
                ofCluster.stream()
                        .max(Comparator.comparingLong(OwnerState::metaEpoch))
                        .flatMap(OwnerState::raftGroup);
        return ofCluster.stream().filter(state -> state.raftGroup().equals(newest)).toList();
    }

    boolean contains(OwnerState.Owner owner) {
        return owners.stream().anyMatch(known -> known.node().equals(owner.node()));
    }

    /**
     * Returns whether this group has a newer image of the same cluster than another Raft group has.
     */
    boolean supersedes(ClusterImage other, Collection<OwnerState> states) {
        return states.stream()
                .anyMatch(state ->
                        group.equals(state.group())
                                && other.clusterId().equals(state.clusterId())
                                && state.metaEpoch() > other.metaEpoch());
    }

    boolean isSingle() {
        return owners.size() == 1;
    }
}
