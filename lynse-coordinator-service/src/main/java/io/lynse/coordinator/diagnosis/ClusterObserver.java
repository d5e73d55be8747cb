package io.lynse.coordinator.diagnosis;

import io.lynse.backend.health.HealthCode;
import io.lynse.backend.health.HealthProblem;
import io.lynse.backend.health.HealthReport;
import io.lynse.coordinator.diagnosis.ClusterObservation.SeenGroup;
import io.lynse.coordinator.diagnosis.ClusterObservation.SeenHost;
import io.lynse.coordinator.diagnosis.ClusterObservation.SeenMachine;
import io.lynse.coordinator.diagnosis.ClusterObservation.SeenMember;
import io.lynse.coordinator.diagnosis.ClusterObservation.SeenOwner;
import io.lynse.coordinator.diagnosis.ClusterObservation.SeenReport;
import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.health.GroupStatus;
import io.lynse.coordinator.health.NodeStatus;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.metadata.QuorumHealth;
import io.lynse.coordinator.placement.HostMonitor;
import io.lynse.coordinator.placement.PlacementPolicy;
import io.lynse.coordinator.placement.PlacementView;
import io.lynse.coordinator.placement.SpaceShortage;
import io.lynse.coordinator.shardclient.control.ChecksumStatus;
import io.lynse.coordinator.shardclient.control.NodeReport;
import io.lynse.coordinator.status.NodeState;
import io.lynse.coordinator.status.Problem;
import io.lynse.coordinator.status.ProblemCode;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.metadata.Topology;
import io.lynse.model.cluster.CredentialStatus;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.RaftRole;
import io.lynse.model.version.ProductVersion;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/** Collects a coordinator's latest observations for {@link ClusterDiagnosis}. Contacts no peer. */
public final class ClusterObserver {

    private static final Problem NOT_PROBED = new Problem(ProblemCode.NOT_PROBED, "not probed yet");

    private final String name;
    private final MetadataAuthority authority;
    private final ClusterHealth health;
    private final Supplier<Map<String, String>> machines;
    private final @Nullable HostMonitor monitor;

    /**
     * Creates the observer.
     *
     * @param name the name of this coordinator
     * @param machines supplies the machine of each node, by URI
     * @param monitor null unless the cluster consists of equal nodes
     */
    public ClusterObserver(
            String name,
            MetadataAuthority authority,
            ClusterHealth health,
            Supplier<Map<String, String>> machines,
            @Nullable HostMonitor monitor) {
        this.name = name;
        this.authority = authority;
        this.health = health;
        this.machines = machines;
        this.monitor = monitor;
    }

    /**
     * Diagnoses the cluster.
     *
     * @param reported the problems of the metadata and of store settings
     * @param restoreProgress the progress of the running restore of the cluster, or null
     * @param coordinatorVersions the version of each other coordinator, by URI
     */
    public HealthReport diagnose(
            List<Problem> reported,
            @Nullable String restoreProgress,
            Map<String, String> coordinatorVersions) {
        ClusterImage image = authority.image();
        var hosts = new ArrayList<SeenHost>();
        int wantedMembers = 1;
        ToIntFunction<ShardGroupImage> expectedMembers = _ -> 1;
        var plannedFills = new HashSet<String>();
        List<SpaceShortage> shortages = List.of();
        if (monitor != null) {
            PlacementView view = monitor.view();
            image = view.image();
            wantedMembers = view.achievableMembers();
            expectedMembers = view::expectedMembers;
            view.fills().stream()
                    .filter(view::isPlannedFill)
                    .forEach(fill -> plannedFills.add(fill.uri()));
            shortages = PlacementPolicy.shortages(view);
            for (HostImage host : view.hosts()) {
                hosts.add(
                        new SeenHost(
                                host.name(),
                                view.livenessOf(host),
                                monitor.failure(host),
                                monitor.failureCode(host),
                                monitor.timeUntilReplacement(view, host).orElse(null)));
            }
        }
        Topology topology = image.topology();
        var groups = new ArrayList<SeenGroup>();
        for (ShardGroupImage group : image.openGroups())
            groups.add(group(group, wantedMembers, expectedMembers.applyAsInt(group), topology));
        HealthReport report =
                ClusterDiagnosis.of(
                        new ClusterObservation(
                                name,
                                image.durability(),
                                hosts,
                                groups,
                                authority.quorumHealth().owners().stream()
                                        .map(owner -> owner(owner, topology))
                                        .toList(),
                                reported,
                                health.imageUploads().orElse(null),
                                restoreProgress,
                                machines(topology, hosts),
                                plannedFills));
        report = SpaceShortages.addTo(report, shortages);
        var problems = new ArrayList<>(report.problems());
        formingGroups(image).ifPresent(problems::add);
        MixedVersions.of(versions(groups, coordinatorVersions)).ifPresent(problems::add);
        return new HealthReport(report.status(), problems);
    }

    /** No request uses a forming group, so its missing members are no fault. */
    private static Optional<HealthProblem> formingGroups(ClusterImage image) {
        List<String> ids = image.formingGroups().stream().map(group -> group.id().value()).toList();
        if (ids.isEmpty()) return Optional.empty();
        return Optional.of(
                HealthProblem.of(
                        HealthCode.REPLICA_COPYING,
                        HealthProblem.Level.INFO,
                        Phrases.list(ids),
                        ids,
                        "The cluster is adding " + Phrases.shardGroups(ids),
                        "Resolve any other problem. A new group opens when its replicas are in sync"
                                + " and no other copy is running"));
    }

    /** Returns the credential status of each healthy member, by URI. */
    public Map<String, CredentialStatus> memberCredentials() {
        var byUri = new HashMap<String, CredentialStatus>();
        for (ShardGroupImage group : authority.image().groups().values()) {
            for (MemberImage member : group.members()) {
                health.node(member.uri())
                        .filter(NodeStatus::isHealthy)
                        .map(NodeStatus::report)
                        .ifPresent(report -> byUri.put(member.uri(), report.credentials()));
            }
        }
        return byUri;
    }

    private Map<String, String> versions(List<SeenGroup> groups, Map<String, String> coordinators) {
        var versions = new HashMap<>(coordinators);
        versions.put(name, ProductVersion.number());
        for (SeenGroup group : groups) {
            for (SeenMember member : group.members()) {
                health.node(member.uri())
                        .filter(NodeStatus::isHealthy)
                        .map(NodeStatus::report)
                        .map(NodeReport::release)
                        .filter(version -> !version.isEmpty())
                        .ifPresent(version -> versions.put(member.node(), version));
            }
        }
        return versions;
    }

    private Map<String, SeenMachine> machines(@Nullable Topology topology, List<SeenHost> hosts) {
        Map<String, String> byUri = machines.get();
        var byNode = new HashMap<String, SeenMachine>();
        if (topology == null) {
            byUri.forEach((uri, machine) -> byNode.put(uri, new SeenMachine(machine, true, true)));
            return byNode;
        }
        for (HostImage host : topology.hosts().values()) {
            boolean usable =
                    !host.draining()
                            && hosts.stream()
                                    .noneMatch(seen ->
                                            seen.name().equals(host.name())
                                                    && seen.liveness().isDown());
            byNode.put(
                    host.name(),
                    new SeenMachine(
                            byUri.getOrDefault(host.uri(), ""),
                            usable && host.has(HostRole.META),
                            usable && host.has(HostRole.INGEST)));
        }
        return byNode;
    }

    private SeenGroup group(
            ShardGroupImage group,
            int wantedMembers,
            int expectedMembers,
            @Nullable Topology topology) {
        GroupStatus status = health.group(group.id()).orElse(null);
        return new SeenGroup(
                group.id().value(),
                status == null ? NOT_PROBED : status.problem(),
                group.members().stream().map(member -> member(group, member, topology)).toList(),
                wantedMembers,
                expectedMembers,
                health.checksumStatus(group)
                        .map(ChecksumStatus::differingMembers)
                        .orElse(List.of()));
    }

    private SeenMember member(
            ShardGroupImage group, MemberImage member, @Nullable Topology topology) {
        NodeStatus status = health.node(member.uri()).orElse(null);
        return new SeenMember(
                group.id().value(),
                member.uri(),
                nodeName(member.uri(), topology),
                group.activeMembers().contains(member),
                status == null ? NodeState.UNKNOWN : status.state(),
                status == null ? "" : status.reason(),
                status == null ? SeenReport.NONE : report(status));
    }

    private static SeenReport report(NodeStatus status) {
        NodeReport report = status.report();
        if (report == null || !status.isHealthy()) return SeenReport.NONE;
        return new SeenReport(
                report.diskFull(),
                report.integrity(),
                report.unverified(),
                status.fallbackReason(),
                report.unreachableMembers(),
                report.rebuild(),
                report.uploads(),
                report.slowFsync(),
                report.memoryWarnings(),
                report.accessFailure());
    }

    private static SeenOwner owner(QuorumHealth.Owner owner, @Nullable Topology topology) {
        return new SeenOwner(
                nodeName(owner.address().uri(), topology),
                owner.role() != RaftRole.NONE,
                owner.error(),
                owner.lost(),
                owner.errorCode());
    }

    private static String nodeName(String uri, @Nullable Topology topology) {
        return topology == null ? uri : topology.hostOf(uri).map(HostImage::name).orElse(uri);
    }
}
