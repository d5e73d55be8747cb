package io.lynse.coordinator.metadata;

import io.lynse.coordinator.shardclient.control.OwnerState;
import io.lynse.model.cluster.NodeId;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The condition of one owner, from comparing the node at its address with the node id in the Raft
 * group.
 */
sealed interface OwnerCondition {

    record Healthy() implements OwnerCondition {}

    record Unresponsive() implements OwnerCondition {}

    /** The expected node responds, but its Raft server has stopped. */
    record RaftStopped() implements OwnerCondition {}

    /** The expected node responds, but has lost its metadata. */
    record MetadataLost() implements OwnerCondition {}

    /**
     * A different node responds, because the disk was wiped or replaced. It has no metadata, or has
     * already joined the group.
     */
    record Replaced(OwnerState.Owner replacement, boolean knowsGroup) implements OwnerCondition {}

    /** A different node is at the address, and the owner responds at another one. */
    record Moved(OwnerState.Owner to) implements OwnerCondition {}

    /** A problem that only an operator can fix. */
    record Misconfigured(String reason) implements OwnerCondition {}

    /**
     * Determines the condition of an owner.
     *
     * @param states the state of every responding node, by gRPC address
     */
    static OwnerCondition of(
            OwnerState.Owner owner, CommittedOwners current, Map<String, OwnerState> states) {
        OwnerState found = states.get(owner.address());
        if (found == null) return new Unresponsive();
        UUID storedGroup = found.group();
        boolean knowsGroup = current.group().equals(storedGroup);
        if (storedGroup != null && !knowsGroup) {
            return new Misconfigured(
                    "node "
                            + found.node()
                            + " at that address stores the metadata of another Raft group, "
                            + storedGroup);
        }
        if (found.node().equals(owner.node())) {
            return storedGroup == null
                    ? new MetadataLost()
                    : found.closed() ? new RaftStopped() : new Healthy();
        }
        Optional<OwnerState.Owner> elsewhere = findAtOtherAddress(owner, current, states);
        Optional<OwnerState.Owner> other =
                current.owners().stream()
                        .filter(known -> known.node().equals(found.node()))
                        .findFirst();
        if (other.isPresent()) {
            boolean alsoAtOwnAddress = found.node().equals(nodeAt(other.get().address(), states));
            return new Misconfigured(
                    alsoAtOwnAddress
                            ? "node "
                                    + found.node()
                                    + " responds both at that address and at "
                                    + other.get().address()
                                    + ": one of the two runs on a copied data directory. Restart"
                                    + " the copy with --adopt-copy"
                            : "node "
                                    + found.node()
                                    + " responds at that address, but its own address is "
                                    + other.get().address()
                                    + ": two owners have swapped addresses. Swap them back");
        }
        if (elsewhere.isPresent()) return new Moved(elsewhere.get());
        // Such a node discards the metadata when it leaves its own cluster, so it must not vote.
        if (isInOtherCluster(found, current, states)) {
            return new Misconfigured(
                    "node %s at that address belongs to another cluster, %s"
                            .formatted(found.node(), found.memberOf()));
        }
        return new Replaced(new OwnerState.Owner(found.node(), owner.address()), knowsGroup);
    }

    private static boolean isInOtherCluster(
            OwnerState node, CommittedOwners current, Map<String, OwnerState> states) {
        return node.memberOf() != null
                && states.values().stream()
                        .filter(state -> current.group().equals(state.group()))
                        .map(OwnerState::clusterId)
                        .anyMatch(own -> own != null && !own.equals(node.memberOf()));
    }

    private static @Nullable NodeId nodeAt(String address, Map<String, OwnerState> states) {
        OwnerState state = states.get(address);
        return state == null ? null : state.node();
    }

    private static Optional<OwnerState.Owner> findAtOtherAddress(
            OwnerState.Owner owner, CommittedOwners current, Map<String, OwnerState> states) {
        return states.entrySet().stream()
                .filter(entry ->
                        entry.getValue().node().equals(owner.node())
                                && current.group().equals(entry.getValue().group()))
                .map(entry -> new OwnerState.Owner(owner.node(), entry.getKey()))
                .findFirst();
    }
}
