package io.lynse.coordinator.placement;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.metadata.Topology;
import io.lynse.model.cluster.HostDisk;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.HostedUri;
import io.lynse.model.cluster.ShardGroupId;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The input of every placement decision: the metadata and one coordinator's observations.
 *
 * @param liveness the condition of each host by name; a missing host counts as joining
 * @param responsive the URIs of the members that respond and have intact data
 * @param timedOut the URIs of the members whose {@link MemberTimeouts timeout} has expired
 * @param disks the last reported disk of each host by name; release 0.2.0 reports none
 * @param machines the last reported machine of each host by name; empty if a host reports none
 * @param reachedFactors the replication factor that each group has reached while the factor rises;
 *     the default is the cluster's factor
 */
public record PlacementView(
        ClusterImage image,
        Map<String, HostLiveness> liveness,
        Set<String> responsive,
        Set<String> timedOut,
        Map<String, HostDisk> disks,
        Map<String, String> machines,
        Map<ShardGroupId, Integer> reachedFactors) {

    public PlacementView {
        liveness = Map.copyOf(liveness);
        responsive = Set.copyOf(responsive);
        timedOut = Set.copyOf(timedOut);
        disks = Map.copyOf(disks);
        // During an upgrade, the hosts of an older release would seem to have their own machines.
        machines = machines.containsValue("") ? Map.of() : Map.copyOf(machines);
        reachedFactors = Map.copyOf(reachedFactors);
    }

    /** Creates a view in which no host reports its disk or its machine. */
    public PlacementView(
            ClusterImage image,
            Map<String, HostLiveness> liveness,
            Set<String> responsive,
            Set<String> timedOut) {
        this(image, liveness, responsive, timedOut, Map.of(), Map.of(), Map.of());
    }

    /** Creates a view in which no member has timed out. */
    public PlacementView(
            ClusterImage image, Map<String, HostLiveness> liveness, Set<String> responsive) {
        this(image, liveness, responsive, Set.of());
    }

    /**
     * Returns the topology of an image.
     *
     * @throws LynseException Conflict if the cluster has another layout
     */
    static Topology topologyOf(ClusterImage image) {
        Topology topology = image.topology();
        if (topology == null) {
            throw new LynseException(
                    new LynseError.Conflict(
                            "cluster "
                                    + image.clusterId()
                                    + " was created from cluster.json and has no equal nodes: start"
                                    + " a coordinator with that file instead"));
        }
        return topology;
    }

    public Topology topology() {
        return topologyOf(image);
    }

    /** Returns all hosts, sorted by name. */
    public List<HostImage> hosts() {
        return List.copyOf(topology().hosts().values());
    }

    public HostLiveness livenessOf(HostImage host) {
        return liveness.getOrDefault(host.name(), HostLiveness.JOINING);
    }

    public HostState stateOf(HostImage host) {
        return HostState.of(host, livenessOf(host));
    }

    /** Returns the hosted members of all groups. */
    public List<PlacedMember> members() {
        return image.groups().values().stream().flatMap(group -> members(group).stream()).toList();
    }

    /** Returns the hosted members of a group, starting with the primary. */
    public List<PlacedMember> members(ShardGroupImage group) {
        return group.members().stream()
                .flatMap(member ->
                        topology().hostOf(member.uri()).stream()
                                .map(host -> placed(group, member, host)))
                .toList();
    }

    /** Returns the members on a host. */
    public List<PlacedMember> membersOn(HostImage host) {
        return members().stream()
                .filter(member -> member.host().name().equals(host.name()))
                .toList();
    }

    /** Returns the members that are being filled or are catching up. */
    public List<PlacedMember> fills() {
        return image.groups().values().stream()
                .filter(this::hasResponsivePrimary)
                .flatMap(group -> members(group).stream())
                .filter(member -> !member.inSync() && !livenessOf(member.host()).isDown())
                .filter(member -> !hasFailed(member))
                .toList();
    }

    /** Returns the number of members that each group can have on the eligible hosts. */
    public int achievableMembers() {
        long eligible = hosts().stream().filter(this::isEligible).count();
        return (int) Math.min(topology().replicationFactor(), eligible);
    }

    /** Returns the number of members below which a group has lost redundancy. */
    public int expectedMembers(ShardGroupImage group) {
        return Math.min(achievableMembers(), reachedFactor(group));
    }

    /**
     * Returns whether a member is being filled in addition to a group's established members, for a
     * move or for a higher replication factor, or belongs to a forming group.
     */
    public boolean isPlannedFill(PlacedMember member) {
        ShardGroupImage group = image.group(member.group());
        return !member.inSync()
                && isAvailable(member.host())
                && !hasFailed(member)
                && (image.isForming(group.id())
                        || oldestFirst(group).indexOf(member) >= reachedFactor(group));
    }

    /** Returns the {@link #reachedFactors} of the next view. */
    Map<ShardGroupId, Integer> nextReachedFactors() {
        var next = new HashMap<ShardGroupId, Integer>();
        for (ShardGroupImage group : image.groups().values()) {
            long filled = oldestFirst(group).stream().takeWhile(PlacedMember::inSync).count();
            next.put(
                    group.id(),
                    Math.clamp(filled, reachedFactor(group), topology().replicationFactor()));
        }
        return next;
    }

    int reachedFactor(ShardGroupImage group) {
        int factor = topology().replicationFactor();
        return Math.min(factor, reachedFactors.getOrDefault(group.id(), factor));
    }

    List<PlacedMember> oldestFirst(ShardGroupImage group) {
        return members(group).stream()
                .sorted(Comparator.comparingLong(PlacedMember::serial))
                .toList();
    }

    /** Returns whether a host should hold members, even if it is restarting now. */
    boolean isEligible(HostImage host) {
        return host.roles().contains(HostRole.INGEST)
                && !host.draining()
                && livenessOf(host) != HostLiveness.ABSENT
                && livenessOf(host) != HostLiveness.OUT;
    }

    /** Returns whether a member needs no replacement now. */
    boolean keeps(PlacedMember member) {
        HostImage host = member.host();
        if (livenessOf(host) != HostLiveness.ABSENT) return isEligible(host) && !hasFailed(member);
        return host.has(HostRole.INGEST) && canWait(image.group(member.group()));
    }

    /** Returns whether waiting for an absent host blocks neither writes nor a drain. */
    private boolean canWait(ShardGroupImage group) {
        List<PlacedMember> members = members(group);
        long present =
                members.stream()
                        .filter(member -> isEligible(member.host()) && !hasFailed(member))
                        .count();
        return present >= image.durability().minActiveMembers()
                && members.stream().noneMatch(member -> member.host().draining());
    }

    /** Returns whether only the replacement wait keeps a member on a host that is down. */
    boolean delaysReplacement(HostImage host) {
        return livenessOf(host).isDown()
                && membersOn(host).stream()
                        .filter(this::keeps)
                        .map(member -> image.group(member.group()))
                        .filter(group -> group.members().size() <= topology().replicationFactor())
                        .anyMatch(group ->
                                hasResponsivePrimary(group) && !freeHosts(group).isEmpty());
    }

    /** Returns the available hosts that have no member of the group. */
    List<HostImage> freeHosts(ShardGroupImage group) {
        List<HostImage> occupied = members(group).stream().map(PlacedMember::host).toList();
        return hosts().stream()
                .filter(host -> isAvailable(host) && !occupied.contains(host))
                .toList();
    }

    /** Returns whether two different hosts are known to run on one machine. */
    boolean sameMachine(HostImage one, HostImage other) {
        String machine = machines.get(one.name());
        return machine != null
                && machine.equals(machines.get(other.name()))
                && !one.name().equals(other.name());
    }

    /** Returns whether a host can receive a member or a primary now. */
    boolean isAvailable(HostImage host) {
        return isEligible(host) && livenessOf(host) == HostLiveness.UP;
    }

    /** Returns whether a member must be replaced although its host is up. */
    boolean hasFailed(PlacedMember member) {
        return timedOut.contains(member.uri())
                && !member.responsive()
                && livenessOf(member.host()) == HostLiveness.UP;
    }

    /** Returns whether a member is in sync, responds, and is not about to stop. */
    boolean isReliable(PlacedMember member) {
        return member.inSync()
                && member.responsive()
                && livenessOf(member.host()) == HostLiveness.UP;
    }

    /** Counts the reliable members that a group would have without the given member. */
    long reliableWithout(PlacedMember leaving) {
        return members(image.group(leaving.group())).stream()
                .filter(member -> !member.equals(leaving) && isReliable(member))
                .count();
    }

    boolean hasResponsivePrimary(ShardGroupImage group) {
        return members(group).stream().anyMatch(member -> member.primary() && member.responsive());
    }

    private PlacedMember placed(ShardGroupImage group, MemberImage member, HostImage host) {
        String name = member.uri().substring(member.uri().lastIndexOf('/') + 1);
        return new PlacedMember(
                group.id(),
                member.uri(),
                HostedUri.serial(name).orElse(0),
                host,
                member.equals(group.primary()),
                group.activeMembers().contains(member),
                responsive.contains(member.uri()) && !livenessOf(host).isDown(),
                image.isForming(group.id()));
    }
}
