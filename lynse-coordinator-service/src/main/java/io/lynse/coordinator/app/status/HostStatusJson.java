package io.lynse.coordinator.app.status;

import io.lynse.backend.status.MemorySummary;
import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.health.GroupStatus;
import io.lynse.coordinator.health.NodeStatus;
import io.lynse.coordinator.lease.LeaseElector;
import io.lynse.coordinator.lease.LeaseStatus;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.placement.ClusterCondition;
import io.lynse.coordinator.placement.HostMonitor;
import io.lynse.coordinator.placement.HostRemovalPolicy;
import io.lynse.coordinator.placement.MetadataVoters;
import io.lynse.coordinator.placement.PlacedMember;
import io.lynse.coordinator.placement.PlacementView;
import io.lynse.coordinator.placement.SpaceShortage;
import io.lynse.coordinator.shardclient.control.HostStatus;
import io.lynse.coordinator.shardclient.control.NodeReport;
import io.lynse.coordinator.shardclient.control.RebuildProgress;
import io.lynse.metadata.HostImage;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.HostedUri;
import io.lynse.model.cluster.ShardGroupId;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Describes a cluster of equal nodes for {@link ClusterSummaryController}. */
public final class HostStatusJson {

    private final HostMonitor monitor;
    private final MetadataAuthority authority;
    private final ClusterHealth health;
    private final LeaseElector lease;

    public HostStatusJson(
            HostMonitor monitor,
            MetadataAuthority authority,
            ClusterHealth health,
            LeaseElector lease) {
        this.monitor = monitor;
        this.authority = authority;
        this.health = health;
        this.lease = lease;
    }

    Map<String, Object> describe() {
        PlacementView view = monitor.view();
        String leader =
                Optional.ofNullable(lease.status().leader()).map(LeaseStatus.Leader::id).orElse("");
        var data = new LinkedHashMap<String, Object>();
        boolean hasQuorum = authority.quorumHealth().hasQuorum();
        data.put(
                "status", ClusterCondition.of(view, hasQuorum, this::hasWorkingPrimary).toString());
        data.put("node_count", view.hosts().size());
        data.put("replication_factor", view.topology().replicationFactor());
        data.put("nodes", view.hosts().stream().map(host -> node(view, host, leader)).toList());
        data.put("moves", view.fills().stream().map(fill -> move(view, fill)).toList());
        return data;
    }

    private boolean hasWorkingPrimary(ShardGroupId group) {
        return health.group(group).filter(GroupStatus::hasPrimary).isPresent();
    }

    private Map<String, Object> node(PlacementView view, HostImage host, String leader) {
        List<PlacedMember> members = view.membersOn(host);
        long primaries = members.stream().filter(PlacedMember::primary).count();
        Optional<HostStatus> status = monitor.status(host);
        var node = new LinkedHashMap<String, Object>();
        node.put("id", host.name());
        node.put("roles", host.roles().stream().sorted().map(HostRole::toString).toList());
        node.put("state", view.stateOf(host).toString());
        node.put("leader", host.name().equals(leader));
        node.put("primaries", primaries);
        node.put("replicas", members.size() - primaries);
        node.put("address", HostedUri.parse(host.uri()).orElseThrow().address());
        node.put("zone", host.zone());
        node.put("machine", status.map(HostStatus::machine).orElse(""));
        monitor.timeUntilReplacement(view, host)
                .ifPresent(left -> node.put("replacement_in_seconds", left.toSeconds()));
        node.put("cpu_load", status.map(HostStatus::cpuLoad).orElse(0.0));
        node.put("heap_used_bytes", status.map(HostStatus::heapUsedBytes).orElse(0L));
        node.put("disk_free_bytes", status.map(HostStatus::diskFreeBytes).orElse(0L));
        status.ifPresent(reported -> MemorySummary.addTo(node, reported.memory()));
        var voters = MetadataVoters.of(authority.quorumHealth());
        node.put("voter", voters.contains(host));
        if (host.draining()) {
            node.put("drained", HostRemovalPolicy.isDrained(view, voters, host));
            HostRemovalPolicy.voteObstacle(view, voters, host)
                    .or(() -> SpaceShortage.drainObstacle(view, host))
                    .ifPresent(obstacle -> node.put("drain_blocked", obstacle));
        }
        return node;
    }

    /** The byte counts are 0 unless the member is receiving a checkpoint. */
    private Map<String, Object> move(PlacementView view, PlacedMember member) {
        Optional<RebuildProgress> progress =
                health.node(member.uri()).map(NodeStatus::report).map(NodeReport::rebuild);
        var move = new LinkedHashMap<String, Object>();
        move.put("group", member.group().value());
        move.put("to", member.host().name());
        move.put("kind", kind(view, member));
        move.put("bytes_done", progress.map(RebuildProgress::bytesDone).orElse(0L));
        move.put("bytes_total", progress.map(RebuildProgress::bytesTotal).orElse(0L));
        return move;
    }

    private static String kind(PlacementView view, PlacedMember fill) {
        if (!view.isPlannedFill(fill)) return "catch_up";
        int members = view.image().group(fill.group()).members().size();
        return members > view.topology().replicationFactor() ? "move" : "add";
    }
}
