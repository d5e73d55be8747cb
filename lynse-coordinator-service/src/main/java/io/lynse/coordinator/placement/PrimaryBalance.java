package io.lynse.coordinator.placement;

import io.lynse.coordinator.placement.PlacementAction.MovePrimary;
import io.lynse.metadata.HostImage;
import io.lynse.model.cluster.ShardGroupId;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Chooses switchovers so that the numbers of primaries per host become equal. */
final class PrimaryBalance {

    private final PlacementView view;
    private final ProjectedPlacement projected;
    private final List<PlacedMember> primaries;
    private final Map<String, Integer> counts = new HashMap<>();

    PrimaryBalance(PlacementView view, ProjectedPlacement projected) {
        this.view = view;
        this.projected = projected;
        this.primaries = view.members().stream().filter(PlacedMember::primary).toList();
        primaries.forEach(primary -> counts.merge(primary.host().name(), 1, Integer::sum));
    }

    /** Moves a primary to the successor whose host has the fewest primaries, if there is one. */
    Optional<PlacementAction> evacuate(PlacedMember primary) {
        Optional<PlacedMember> successor = successors(primary.group()).stream().findFirst();
        if (successor.isEmpty()) return Optional.empty();
        counts.merge(primary.host().name(), -1, Integer::sum);
        counts.merge(successor.get().host().name(), 1, Integer::sum);
        return Optional.of(new MovePrimary(primary.group(), successor.get().uri()));
    }

    /** Returns the next switchover that evens out the counts, or empty if none does. */
    Optional<PlacementAction> nextMove() {
        return counts.values().stream()
                .distinct()
                .sorted(Comparator.reverseOrder())
                .flatMap(count -> moveFromHostsWith(count).stream())
                .findFirst();
    }

    /**
     * Searches breadth-first for a chain of switchovers from a host with {@code count} primaries to
     * a host with at least two fewer. A chain is needed if the two hosts share no group.
     *
     * @return the last switchover of the shortest chain; it leaves a shorter chain, so repeated
     *     calls terminate
     */
    private Optional<PlacementAction> moveFromHostsWith(int count) {
        var queue = new ArrayDeque<HostImage>();
        view.hosts().stream().filter(host -> count(host) == count).forEach(queue::add);
        var visited = new HashSet<>(queue);
        while (!queue.isEmpty()) {
            HostImage source = queue.remove();
            for (PlacedMember successor : successorsOfPrimariesOn(source)) {
                if (count(successor.host()) <= count - 2) {
                    return Optional.of(new MovePrimary(successor.group(), successor.uri()));
                }
                if (visited.add(successor.host())) queue.add(successor.host());
            }
        }
        return Optional.empty();
    }

    private List<PlacedMember> successorsOfPrimariesOn(HostImage host) {
        return primaries.stream()
                .filter(primary -> primary.host().equals(host) && primary.responsive())
                .flatMap(primary -> successors(primary.group()).stream())
                .sorted(fewestPrimariesFirst())
                .toList();
    }

    private List<PlacedMember> successors(ShardGroupId group) {
        return projected.retained(group).stream()
                .filter(member -> !member.primary() && view.isReliable(member))
                .sorted(fewestPrimariesFirst())
                .toList();
    }

    private Comparator<PlacedMember> fewestPrimariesFirst() {
        return Comparator.comparingInt((PlacedMember member) -> count(member.host()))
                .thenComparing(member -> member.host().name());
    }

    private int count(HostImage host) {
        return counts.getOrDefault(host.name(), 0);
    }
}
