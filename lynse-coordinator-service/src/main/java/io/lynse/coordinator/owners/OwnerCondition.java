package io.lynse.coordinator.owners;

import io.lynse.coordinator.shardclient.OwnerState;
import io.lynse.model.NodeId;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The condition of one owner, from comparing the node at its address with the node id in the Raft group. */
sealed interface OwnerCondition {

    record Well() implements OwnerCondition {}

    record Silent() implements OwnerCondition {}

    /** The expected node responds, but its Raft server has stopped. */
    record Ended() implements OwnerCondition {}

    /** The expected node responds, but has lost its metadata. */
    record Emptied() implements OwnerCondition {}

    /** A different node responds, because the disk was wiped or replaced. It has no metadata, or has already joined the group. */
    record Replaced(OwnerState.Owner by, boolean knowsGroup) implements OwnerCondition {}

    /** A different node is at the address, and the owner responds at another one. */
    record Moved(OwnerState.Owner to) implements OwnerCondition {}

    /** A problem that only an operator can fix. */
    record Wrong(String why) implements OwnerCondition {}

    /**
     * Determines the condition of an owner.
     *
     * @param heard the state of every responding node, by gRPC address
     */
    static OwnerCondition of(OwnerState.Owner owner, Committed now, Map<String, OwnerState> heard) {
        OwnerState there = heard.get(owner.address());
        if (there == null) return new Silent();
        UUID kept = there.group();
        boolean knowsGroup = now.group().equals(kept);
        if (kept != null && !knowsGroup) return new Wrong("node " + there.node() + " at that address stores the metadata of another Raft group, " + kept);
        if (there.node().equals(owner.node())) return kept == null ? new Emptied() : there.closed() ? new Ended() : new Well();
        Optional<OwnerState.Owner> elsewhere = elsewhere(owner, now, heard);
        Optional<OwnerState.Owner> other = now.owners().stream().filter(known -> known.node().equals(there.node())).findFirst();
        if (other.isPresent()) {
            boolean atHome = there.node().equals(nodeAt(other.get().address(), heard));
            return new Wrong(atHome
                    ? "node " + there.node() + " responds both at that address and at " + other.get().address() + ": one of the two runs on a copied data directory. Restart the copy with --adopt-copy"
                    : "node " + there.node() + " responds at that address, but its own address is " + other.get().address() + ": two owners have swapped addresses. Swap them back");
        }
        if (elsewhere.isPresent()) return new Moved(elsewhere.get());
        return new Replaced(new OwnerState.Owner(there.node(), owner.address()), knowsGroup);
    }

    private static @Nullable NodeId nodeAt(String address, Map<String, OwnerState> heard) {
        OwnerState state = heard.get(address);
        return state == null ? null : state.node();
    }

    private static Optional<OwnerState.Owner> elsewhere(OwnerState.Owner owner, Committed now, Map<String, OwnerState> heard) {
        return heard.entrySet().stream()
                .filter(met -> met.getValue().node().equals(owner.node()) && now.group().equals(met.getValue().group()))
                .map(met -> new OwnerState.Owner(owner.node(), met.getKey()))
                .findFirst();
    }
}
