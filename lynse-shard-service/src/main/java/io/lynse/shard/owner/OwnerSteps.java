package io.lynse.shard.owner;

import io.lynse.wire.v1.Owner;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Plans the steps from one set of owners to another, within the limits of Ratis. Each step removes at most one owner and adds at most one, and new owners never form a majority. An owner whose address changes is removed and then added again, because Ratis reports success for an address-only change but ignores it. */
final class OwnerSteps {

    private OwnerSteps() {}

    /**
     * Returns the owners after the next step, sorted by node id, or empty if the target is reached.
     *
     * @param leader the node id of the leader, which is removed last because it cannot run further steps afterwards
     * @throws IllegalArgumentException if the target is empty, contains a duplicate, or changes the address of the only owner
     */
    static Optional<List<Owner>> next(List<Owner> current, List<Owner> wanted, String leader) {
        List<Owner> goal = sorted(wanted);
        if (goal.isEmpty()) throw new IllegalArgumentException("there must be at least one owner");
        if (goal.stream().map(Owner::getNodeId).distinct().count() != goal.size()) throw new IllegalArgumentException("an owner is listed twice");
        if (sorted(current).equals(goal)) return Optional.empty();
        Optional<Owner> leaves = current.stream().filter(owner -> !goal.contains(owner)).min(Comparator.comparing(owner -> owner.getNodeId().equals(leader)));
        Optional<Owner> comes = goal.stream().filter(owner -> !knows(current, owner)).findFirst();
        var next = new ArrayList<>(current);
        comes.ifPresent(next::add);
        boolean alone = current.size() == 1;
        if (leaves.isPresent() && !(alone && comes.isPresent())) next.remove(leaves.get());
        if (next.isEmpty()) throw new IllegalArgumentException("the only owner " + current.getFirst().getNodeId() + " cannot change its address");
        return Optional.of(sorted(next));
    }

    private static boolean knows(List<Owner> owners, Owner owner) {
        return owners.stream().anyMatch(known -> known.getNodeId().equals(owner.getNodeId()));
    }

    static List<Owner> sorted(List<Owner> owners) {
        return owners.stream().sorted(Comparator.comparing(Owner::getNodeId)).toList();
    }
}
