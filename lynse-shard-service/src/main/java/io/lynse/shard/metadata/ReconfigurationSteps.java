package io.lynse.shard.metadata;

import io.lynse.wire.v1.Owner;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Plans the steps from one set of owners to another, within the limits of Ratis. Each step removes
 * at most one owner and adds at most one, and new owners never form a majority. An owner whose
 * address changes is removed and then added again, because Ratis reports success for an
 * address-only change but ignores it.
 */
final class ReconfigurationSteps {

    private ReconfigurationSteps() {}

    /**
     * Returns the owners after the next step, sorted by node id, or empty if the target is reached.
     *
     * @param leader the node id of the leader, which is removed last because it cannot run further
     *     steps afterwards
     * @throws IllegalArgumentException if the target is empty, contains a duplicate, or changes the
     *     address of the only owner
     */
    static Optional<List<Owner>> next(List<Owner> current, List<Owner> target, String leader) {
        List<Owner> sortedTarget = sorted(target);
        if (sortedTarget.isEmpty()) {
            throw new IllegalArgumentException("there must be at least one owner");
        }
        if (sortedTarget.stream().map(Owner::getNodeId).distinct().count() != sortedTarget.size()) {
            throw new IllegalArgumentException("an owner is listed twice");
        }
        if (sorted(current).equals(sortedTarget)) return Optional.empty();
        Optional<Owner> toRemove =
                current.stream()
                        .filter(owner -> !sortedTarget.contains(owner))
                        .min(Comparator.comparing(owner -> owner.getNodeId().equals(leader)));
        Optional<Owner> toAdd =
                sortedTarget.stream().filter(owner -> !containsNodeId(current, owner)).findFirst();
        var next = new ArrayList<>(current);
        toAdd.ifPresent(next::add);
        boolean singleOwner = current.size() == 1;
        if (toRemove.isPresent() && !(singleOwner && toAdd.isPresent())) {
            next.remove(toRemove.get());
        }
        if (next.isEmpty()) {
            throw new IllegalArgumentException(
                    "the only owner "
                            + current.getFirst().getNodeId()
                            + " cannot change its address");
        }
        return Optional.of(sorted(next));
    }

    private static boolean containsNodeId(List<Owner> owners, Owner owner) {
        return owners.stream().anyMatch(known -> known.getNodeId().equals(owner.getNodeId()));
    }

    static List<Owner> sorted(List<Owner> owners) {
        return owners.stream().sorted(Comparator.comparing(Owner::getNodeId)).toList();
    }
}
