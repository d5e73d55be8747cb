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
 */
public record PlacementView(
        ClusterImage image,
        Map<String, HostLiveness> liveness,
        Set<String> responsive,
        Set<String> timedOut,
        Map<String, HostDisk> disks) {

    public PlacementView {
        liveness = Map.copyOf(liveness);
        responsive = Set.copyOf(responsive);
        timedOut = Set.copyOf(timedOut);
        disks = Map.copyOf(disks);
    }

    /** Creates a view in which no host reports its disk. */
    public PlacementView(
            ClusterImage image,
            Map<String, HostLiveness> liveness,
            Set<String> responsive,
            Set<String> timedOut) {
        this(image, liveness, responsive, timedOut, Map.of());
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
                .flatMap(
                        member ->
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

    /** Returns whether a host should hold members, even if it is restarting now. */
    boolean isEligible(HostImage host) {
        return host.roles().contains(HostRole.INGEST)
                && !host.draining()
                && livenessOf(host) != HostLiveness.OUT;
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
                responsive.contains(member.uri()) && !livenessOf(host).isDown());
    }
}
