package io.lynse.coordinator.shardclient;

import io.lynse.model.NodeId;
import io.lynse.model.RaftRole;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What a node said it is to the cluster's metadata.
 *
 * @param group     the Raft group whose owner it is; null: none
 * @param clusterId the cluster that the group decides; null: no owner, or the group has not been given its first image
 * @param role      leader, follower, candidate or listener; empty: no owner
 * @param owners    the committed ones, by node id
 * @param leader    null: unknown
 * @param applied   position in the group's log up to which its image is built
 * @param metaEpoch of that image
 * @param term      Raft's; who answers from a later one knows more
 * @param closed    whether Raft has ended there: an owner must then be restarted, one that has left is told of the group again
 * @param memberOf  the cluster in which it has its place, on its disk, owner or not; null: none
 */
public record OwnerState(
        NodeId node, @Nullable UUID group, @Nullable String clusterId, RaftRole role, List<Owner> owners, @Nullable NodeId leader, long applied, long metaEpoch,
        long term, boolean closed, @Nullable String memberOf) {

    /** @param address host:port of its gRPC */
    public record Owner(NodeId node, String address) {}

    public OwnerState {
        owners = List.copyOf(owners);
    }

    public Optional<UUID> keeps() {
        return Optional.ofNullable(group);
    }

    /** Whether it has the group's folder and the group counts it in. */
    public boolean isOwner() {
        return owners.stream().anyMatch(owner -> owner.node().equals(node));
    }

    /**
     * What it keeps, held against what others said. An owner that was taken out keeps its old copy, and counts as one that keeps nothing as soon as all
     * whom it left the metadata to were heard: they know more, or have lost it. One that was down then still lists itself: another former owner knows better.
     *
     * @param heard who answered, by the address of its gRPC
     */
    public OwnerState besides(Map<String, OwnerState> heard) {
        List<Owner> successors = heard.values().stream()
                .filter(other -> group != null && group.equals(other.group()) && other.applied() > applied)
                .max(Comparator.comparingLong(OwnerState::applied))
                .map(OwnerState::owners)
                .orElse(owners);
        boolean isOver = group != null && !successors.isEmpty() && successors.stream().noneMatch(owner -> owner.node().equals(node))
                && successors.stream().allMatch(owner -> heard.containsKey(owner.address()));
        return isOver ? new OwnerState(node, null, null, RaftRole.NONE, List.of(), null, 0, 0, term, false, memberOf != null ? memberOf : clusterId) : this;
    }
}
