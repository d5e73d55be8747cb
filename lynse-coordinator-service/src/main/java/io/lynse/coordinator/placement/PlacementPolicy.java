package io.lynse.coordinator.placement;

import io.lynse.coordinator.placement.PlacementAction.Place;
import io.lynse.coordinator.placement.PlacementAction.RaiseMinActiveMembers;
import io.lynse.coordinator.placement.PlacementAction.Retire;
import io.lynse.coordinator.placement.ProjectedPlacement.Gain;
import io.lynse.metadata.Durability;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.HostedUri;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides the next placement actions. The decision is a pure function with no stored plan, so a new
 * leader continues the moves of the previous one.
 *
 * <p>In order of priority, the policy moves primaries off hosts that are leaving, restores the
 * replica count, removes surplus members, {@linkplain GrowthPolicy adds groups}, balances members,
 * and balances primaries. A move adds a member, waits until it is in sync, and then removes
 * another. An in-sync member is removed only if the replication factor is met by other members that
 * are in sync and respond.
 *
 * <p>A member that has failed on a running host is replaced in the same way. If no other host is
 * free, the member is removed first, so that its own host can take the replacement. A failed member
 * is never removed while it is in the in-sync set.
 *
 * <p>A balancing move starts only if it spreads a group over more zones or machines, or narrows a
 * difference of load between hosts, which {@link DiskUse} derives from member counts and sizes. A
 * balanced cluster therefore causes no action. No member is placed on a host that it would take
 * below the soft watermark. A group without a responsive primary is left to failover.
 */
public final class PlacementPolicy {

    /** The maximum number of members that a host fills at the same time. */
    public static final int FILLS_PER_HOST_MAX = 2;

    /** An optional move must leave the group room to grow on its new host. */
    private static final int BALANCING_SPACE_FACTOR = 2;

    private record Move(ShardGroupImage group, HostImage target, Gain gain) {}

    private final PlacementView view;
    private final int replicationFactor;
    private final DiskUse disks;
    private final ProjectedPlacement projected;
    private final PrimaryBalance primaries;
    private final Set<HostImage> hostsWithFailedMembers;
    private final Map<String, Integer> fills = new HashMap<>();
    private final List<PlacementAction> actions = new ArrayList<>();

    /** The groups that can still get an action in this evaluation. */
    private final List<ShardGroupImage> undecided = new ArrayList<>();

    private PlacementPolicy(PlacementView view) {
        this.view = view;
        this.replicationFactor = view.topology().replicationFactor();
        this.disks = new DiskUse(view);
        this.projected = new ProjectedPlacement(view, disks);
        this.primaries = new PrimaryBalance(view, projected);
        this.hostsWithFailedMembers =
                view.members().stream()
                        .filter(view::hasFailed)
                        .map(PlacedMember::host)
                        .collect(Collectors.toSet());
        view.fills().forEach(member -> fills.merge(member.host().name(), 1, Integer::sum));
        view.image().groups().values().stream()
                .filter(view::hasResponsivePrimary)
                .forEach(undecided::add);
    }

    /**
     * Returns the actions to execute, in order, with at most one for each group. Each action is
     * safe even if the others fail.
     */
    public static List<PlacementAction> decide(PlacementView view) {
        return new PlacementPolicy(view).evaluate();
    }

    /** Returns the groups that stay incomplete only because no host has the space for a member. */
    public static List<SpaceShortage> shortages(PlacementView view) {
        var policy = new PlacementPolicy(view);
        policy.restoreReplicaCounts();
        return policy.undecided.stream()
                .flatMap(group -> policy.shortageOf(group).stream())
                .toList();
    }

    private Optional<SpaceShortage> shortageOf(ShardGroupImage group) {
        if (retainedCount(group) >= replicationFactor || !targets(group).isEmpty())
            return Optional.empty();
        long bytes = disks.bytesOf(group.id());
        return view.freeHosts(group).stream()
                .map(host ->
                        new SpaceShortage(
                                group.id(),
                                bytes,
                                host.name(),
                                bytes - disks.spareBytes(host).orElseThrow()))
                .min(Comparator.comparingLong(SpaceShortage::missingBytes));
    }

    private List<PlacementAction> evaluate() {
        for (ShardGroupImage group : List.copyOf(undecided)) {
            evacuatePrimary(group).ifPresent(action -> add(group, action));
        }
        restoreReplicaCounts();
        for (ShardGroupImage group : List.copyOf(undecided)) {
            removeSurplus(group).ifPresent(action -> add(group, action));
        }
        var growth = new GrowthPolicy(view, disks, this::awaitsReplacement);
        List<PlacementAction> newGroups = growth.placements();
        actions.addAll(newGroups);
        if (actions.isEmpty()) growth.opening().ifPresent(actions::add);
        if (newGroups.isEmpty() && !growth.delaysBalancing()) {
            if (undecided.stream().noneMatch(this::awaitsReplacement)) balanceMembers();
            if (actions.isEmpty() && fills.isEmpty()) primaries.nextMove().ifPresent(actions::add);
        }
        growth.confirmation().ifPresent(actions::addFirst);
        if (newGroups.isEmpty() && shouldRaiseMinActiveMembers()) {
            actions.add(new RaiseMinActiveMembers(Durability.REPLICATED_MINIMUM));
        }
        return List.copyOf(actions);
    }

    private Optional<PlacementAction> evacuatePrimary(ShardGroupImage group) {
        PlacedMember primary = view.members(group).getFirst();
        boolean leaving =
                !view.isEligible(primary.host())
                        || view.livenessOf(primary.host()) == HostLiveness.STOPPING;
        return leaving ? primaries.evacuate(primary) : Optional.empty();
    }

    /** Adds a member to each incomplete group, starting with the groups that have the fewest. */
    private void restoreReplicaCounts() {
        List<ShardGroupImage> incomplete =
                undecided.stream()
                        .filter(this::awaitsReplacement)
                        .sorted(Comparator.comparingInt(this::retainedCount))
                        .toList();
        for (ShardGroupImage group : incomplete) {
            // A forming group has no data to copy.
            boolean empty = view.image().isForming(group.id());
            projected.bestSpread(group.id(), targets(group)).stream()
                    .filter(host -> empty || canStartFill(host))
                    .min(
                            Comparator.comparing(this::hasFailedMember)
                                    .thenComparingInt(projected::load))
                    .ifPresent(host -> place(group, host));
        }
    }

    private Optional<PlacementAction> removeSurplus(ShardGroupImage group) {
        List<PlacedMember> retained = projected.retained(group.id());
        return view.members(group).stream()
                .filter(member -> !retained.contains(member))
                .filter(member -> !(member.inSync() && view.hasFailed(member)))
                .filter(member ->
                        view.reliableWithout(member) >= requiredMembers()
                                || isUnneededFill(member, retained)
                                || blocksItsReplacement(group, member))
                .min(Comparator.comparing(PlacedMember::primary))
                .flatMap(member ->
                        member.primary()
                                ? primaries.evacuate(member)
                                : Optional.of(
                                        new Retire(group.id(), member.uri(), group.version())));
    }

    /** Below format level 9, an operator can set the minimum above the replication factor. */
    private int requiredMembers() {
        return Math.max(replicationFactor, view.image().durability().minActiveMembers());
    }

    /** Returns whether a member is an unfinished replacement for a member that has returned. */
    private boolean isUnneededFill(PlacedMember member, List<PlacedMember> retained) {
        return !member.inSync()
                && retained.size() == replicationFactor
                && retained.stream()
                        .allMatch(other -> other.responsive() && other.serial() < member.serial());
    }

    /**
     * Returns whether a failed member occupies the only host that could take its replacement, and
     * enough reliable members have the acknowledged writes.
     */
    private boolean blocksItsReplacement(ShardGroupImage group, PlacedMember member) {
        int required =
                Math.min(
                        view.image().durability().minActiveMembers(), group.activeMembers().size());
        return view.hasFailed(member)
                && retainedCount(group) < replicationFactor
                && targets(group).isEmpty()
                && view.reliableWithout(member) >= required;
    }

    /** The cause of a failure, such as a full disk, may also affect a new member on the host. */
    private boolean hasFailedMember(HostImage host) {
        return hostsWithFailedMembers.contains(host);
    }

    private void balanceMembers() {
        for (Optional<Move> move = bestMove(); move.isPresent(); move = bestMove()) {
            place(move.get().group(), move.get().target());
        }
    }

    private Optional<Move> bestMove() {
        var moves = new ArrayList<Move>();
        for (ShardGroupImage group : undecided) {
            if (!isSettled(group)) continue;
            for (HostImage target : targets(group)) {
                Gain gain = projected.gainOfMove(group.id(), target);
                if (canStartFill(target)
                        && !hasFailedMember(target)
                        && disks.fits(target, BALANCING_SPACE_FACTOR * disks.bytesOf(group.id()))
                        && gain.compareTo(Gain.NONE) > 0) {
                    moves.add(new Move(group, target, gain));
                }
            }
        }
        return moves.stream().max(Comparator.comparing(Move::gain));
    }

    private boolean shouldRaiseMinActiveMembers() {
        return raisesMinimum(view)
                && view.image().groups().values().stream()
                        .allMatch(group -> reliableCount(group) >= Durability.REPLICATED_MINIMUM);
    }

    /**
     * Returns whether the minimum rises once every group can replicate its writes. It does in a
     * cluster that was formed with one data host, or whose replication factor was raised from 1.
     * Otherwise, a minimum of 1 is an operator's choice and is kept.
     */
    static boolean raisesMinimum(PlacementView view) {
        return view.image().durability().minActiveMembers() < Durability.REPLICATED_MINIMUM
                && view.topology().replicationFactor() >= Durability.REPLICATED_MINIMUM
                && (view.topology().raisesMinimum()
                        || seedsWithData(view) < Durability.REPLICATED_MINIMUM);
    }

    private static long seedsWithData(PlacementView view) {
        List<String> seeds = view.topology().seeds();
        long withoutData =
                view.hosts().stream()
                        .filter(host -> !host.roles().contains(HostRole.INGEST))
                        .flatMap(host -> HostedUri.parse(host.uri()).stream())
                        .filter(uri -> seeds.contains(uri.address()))
                        .count();
        return seeds.size() - withoutData;
    }

    private long reliableCount(ShardGroupImage group) {
        return projected.retained(group.id()).stream().filter(view::isReliable).count();
    }

    private int retainedCount(ShardGroupImage group) {
        return projected.retained(group.id()).size();
    }

    private boolean awaitsReplacement(ShardGroupImage group) {
        return retainedCount(group) < replicationFactor && !targets(group).isEmpty();
    }

    private boolean isSettled(ShardGroupImage group) {
        return view.members(group).size() == replicationFactor
                && reliableCount(group) == replicationFactor;
    }

    /** Returns the hosts that can take a new member of the group. */
    private List<HostImage> targets(ShardGroupImage group) {
        return view.freeHosts(group).stream()
                .filter(host -> disks.fits(host, disks.bytesOf(group.id())))
                .toList();
    }

    private boolean canStartFill(HostImage host) {
        return fills.getOrDefault(host.name(), 0) < FILLS_PER_HOST_MAX;
    }

    private void place(ShardGroupImage group, HostImage host) {
        projected.place(group.id(), host);
        disks.reserve(group.id(), host);
        fills.merge(host.name(), 1, Integer::sum);
        add(group, new Place(group.id(), host.name(), group.version()));
    }

    private void add(ShardGroupImage group, PlacementAction action) {
        undecided.remove(group);
        actions.add(action);
    }
}
