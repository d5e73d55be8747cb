package io.lynse.coordinator.placement;

import io.lynse.metadata.HostImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.ShardGroupId;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The placement that results when all moves in progress have finished.
 *
 * <p>The metadata does not record why a member was added, so the moves are derived from the member
 * serials. Each group starts with its oldest members that need no replacement, up to the
 * replication factor. The remaining members are then added in the order of their creation, and each
 * displaces the worst-placed member of its group, which may be the new member itself. A new move
 * has the highest serial, so it does not change the outcome of the earlier moves, and the next
 * evaluation derives the move that was intended.
 */
final class ProjectedPlacement {

    /**
     * The benefit of a move. Distinct zones take precedence over distinct machines, and both over
     * equal loads.
     *
     * @param zones the change in the number of distinct zones in the group
     * @param machines the reduction in the number of pairs of members that share a machine
     * @param load the amount by which the source's load exceeds the target's future load, less the
     *     margin
     */
    record Gain(int zones, int machines, int load) implements Comparable<Gain> {
        static final Gain NONE = new Gain(0, 0, 0);
        private static final Comparator<Gain> ORDER =
                Comparator.comparingInt(Gain::zones)
                        .thenComparingInt(Gain::machines)
                        .thenComparingInt(Gain::load);

        @Override
        public int compareTo(Gain other) {
            return ORDER.compare(this, other);
        }
    }

    /** A move must gain more than this, so that a small change of sizes does not reverse it. */
    private static final int LOAD_MARGIN = DiskUse.MEMBER_WEIGHT / 2;

    private final PlacementView view;
    private final DiskUse disks;
    private final int replicationFactor;
    private final Map<ShardGroupId, List<PlacedMember>> retained = new HashMap<>();
    private final Map<String, Integer> loads = new HashMap<>();
    private long nextSerial;

    ProjectedPlacement(PlacementView view, DiskUse disks) {
        this.view = view;
        this.disks = disks;
        replicationFactor = view.topology().replicationFactor();
        nextSerial = view.topology().nextSerial();
        var surplus = new ArrayList<PlacedMember>();
        for (ShardGroupImage group : view.image().groups().values()) {
            retained.put(group.id(), new ArrayList<>());
            List<PlacedMember> oldestFirst =
                    view.oldestFirst(group).stream().filter(view::keeps).toList();
            oldestFirst.stream().limit(replicationFactor).forEach(this::add);
            oldestFirst.stream().skip(replicationFactor).forEach(surplus::add);
        }
        surplus.sort(Comparator.comparingLong(PlacedMember::serial));
        surplus.forEach(this::add);
    }

    /** Returns the members that a group keeps. */
    List<PlacedMember> retained(ShardGroupId group) {
        return List.copyOf(membersOf(group));
    }

    /** Returns the total {@linkplain DiskUse#weight weight} of the members that a host keeps. */
    int load(HostImage host) {
        return loads.getOrDefault(host.name(), 0);
    }

    /** Returns the candidates that share the fewest failure domains with the group's members. */
    List<HostImage> bestSpread(ShardGroupId group, List<HostImage> candidates) {
        if (candidates.isEmpty()) return candidates;
        Comparator<HostImage> order =
                Comparator.comparing((HostImage host) -> sharesZone(group, host))
                        .thenComparingInt(host -> membersOnMachine(group, host));
        HostImage best = Collections.min(candidates, order);
        return candidates.stream().filter(host -> order.compare(host, best) == 0).toList();
    }

    /** Counts the members that the group keeps on the other hosts of a host's machine. */
    private int membersOnMachine(ShardGroupId group, HostImage host) {
        return (int)
                membersOf(group).stream()
                        .filter(member -> view.sameMachine(member.host(), host))
                        .count();
    }

    /** Returns whether the group keeps a member on another host in the same zone. */
    private boolean sharesZone(ShardGroupId group, HostImage host) {
        return membersOf(group).stream().anyMatch(member -> sameZone(member.host(), host));
    }

    /** Returns the benefit of moving the best-suited member of a complete group to a host. */
    Gain gainOfMove(ShardGroupId group, HostImage target) {
        int zoneCost = sharesZone(group, target) ? 1 : 0;
        int machineCost = membersOnMachine(group, target);
        int targetLoad = load(target) + disks.weight(group, target);
        return membersOf(group).stream()
                .map(PlacedMember::host)
                .map(source -> {
                    boolean redundant = sharesZone(group, source) || sameZone(source, target);
                    return new Gain(
                            (redundant ? 1 : 0) - zoneCost,
                            view.sameMachine(source, target)
                                    ? 0
                                    : membersOnMachine(group, source) - machineCost,
                            load(source) - targetLoad - LOAD_MARGIN);
                })
                .max(Comparator.naturalOrder())
                .orElse(Gain.NONE);
    }

    /** Includes a member that is about to be created. Its URI is not known yet. */
    void place(ShardGroupId group, HostImage host) {
        add(
                new PlacedMember(
                        group,
                        host.uri(),
                        nextSerial++,
                        host,
                        false,
                        false,
                        false,
                        view.image().isForming(group)));
    }

    private void add(PlacedMember member) {
        List<PlacedMember> members = membersOf(member.group());
        members.add(member);
        loads.merge(
                member.host().name(), disks.weight(member.group(), member.host()), Integer::sum);
        if (members.size() <= replicationFactor) return;
        PlacedMember displaced = members.stream().max(worstPlacedLast()).orElseThrow();
        members.remove(displaced);
        loads.merge(
                displaced.host().name(),
                -disks.weight(displaced.group(), displaced.host()),
                Integer::sum);
    }

    /** Orders by placement quality first, and then by how cheap the removal is. */
    private Comparator<PlacedMember> worstPlacedLast() {
        return Comparator.comparing((PlacedMember member) ->
                        view.livenessOf(member.host()) == HostLiveness.ABSENT)
                .thenComparing(member -> sharesZone(member.group(), member.host()))
                .thenComparingInt(member -> membersOnMachine(member.group(), member.host()))
                .thenComparingInt(member -> load(member.host()))
                .thenComparing(member -> !member.inSync())
                .thenComparing(member -> !member.primary())
                .thenComparingLong(PlacedMember::serial);
    }

    private List<PlacedMember> membersOf(ShardGroupId group) {
        return Objects.requireNonNull(retained.get(group));
    }

    private static boolean sameZone(HostImage one, HostImage other) {
        return !one.zone().isEmpty()
                && one.zone().equals(other.zone())
                && !one.name().equals(other.name());
    }
}
