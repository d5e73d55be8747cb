package io.lynse.coordinator.shardclient.control;

import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.RaftRole;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The state that a node reports about its role in the cluster metadata.
 *
 * @param group the Raft group of which it is an owner, or null if there is none
 * @param clusterId the cluster in that group's image; null if the node is not an owner or the group
 *     has no image yet
 * @param role leader, follower, candidate or listener; empty if the node is not an owner
 * @param owners the committed membership, sorted by node id
 * @param leader the Raft leader, or null if unknown
 * @param applied the log position that its image reflects
 * @param metaEpoch the meta epoch of that image
 * @param term the Raft term; a report with a higher term is more recent
 * @param closed whether its Raft server has stopped; a current owner must then be restarted, and a
 *     removed one must join again
 * @param memberOf the cluster that it has joined as a shard node, according to its disk; null if
 *     there is none
 * @param machine the machine that runs it, or empty if it is unknown
 */
public record OwnerState(
        NodeId node,
        @Nullable UUID group,
        @Nullable String clusterId,
        RaftRole role,
        List<Owner> owners,
        @Nullable NodeId leader,
        long applied,
        long metaEpoch,
        long term,
        boolean closed,
        @Nullable String memberOf,
        String machine) {

    /**
     * One member of the Raft group.
     *
     * @param address its gRPC {@code host:port}
     */
    public record Owner(NodeId node, String address) {}

    public OwnerState {
        owners = List.copyOf(owners);
    }

    public Optional<UUID> raftGroup() {
        return Optional.ofNullable(group);
    }

    /** Returns whether the node stores the group's data and is in its membership. */
    public boolean isOwner() {
        return owners.stream().anyMatch(owner -> owner.node().equals(node));
    }

    /**
     * Returns this state, without the leftover metadata if the node is a removed owner.
     *
     * <p>A removed owner keeps its old data. That data is ignored once all its successors have
     * responded, because they either have newer data or have lost it. An owner that was down during
     * its removal still lists itself, so the most recent membership of any node is used.
     *
     * @param states the state of every responding node, by gRPC address
     */
    public OwnerState withoutLeftovers(Map<String, OwnerState> states) {
        List<Owner> successors =
                states.values().stream()
                        .filter(other ->
                                group != null
                                        && group.equals(other.group())
                                        && other.applied() > applied)
                        .max(Comparator.comparingLong(OwnerState::applied))
                        .map(OwnerState::owners)
                        .orElse(owners);
        boolean isRemoved =
                group != null
                        && !successors.isEmpty()
                        && successors.stream().noneMatch(owner -> owner.node().equals(node))
                        && successors.stream()
                                .allMatch(owner -> states.containsKey(owner.address()));
        return isRemoved
                ? new OwnerState(
                        node,
                        null,
                        null,
                        RaftRole.NONE,
                        List.of(),
                        null,
                        0,
                        0,
                        term,
                        false,
                        memberOf != null ? memberOf : clusterId,
                        machine)
                : this;
    }
}
