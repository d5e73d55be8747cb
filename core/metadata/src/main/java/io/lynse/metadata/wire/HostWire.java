package io.lynse.metadata.wire;

import io.lynse.metadata.Growth;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.Topology;
import io.lynse.model.cluster.HostDisk;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.logs.GroupCounts;
import io.lynse.wire.v1.DiskReport;
import io.lynse.wire.v1.HostEntry;
import io.lynse.wire.v1.MetadataGrowth;
import io.lynse.wire.v1.MetadataTopology;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Converts {@link HostImage} and {@link Topology} to and from protobuf. Decoding throws
 * IllegalArgumentException for a malformed message.
 */
public final class HostWire {

    private HostWire() {}

    public static HostEntry host(HostImage host) {
        return HostEntry.newBuilder()
                .setName(host.name())
                .setNodeId(host.nodeId().value())
                .setUri(host.uri())
                .addAllRoles(roles(host.roles()))
                .setZone(host.zone())
                .setDraining(host.draining())
                .build();
    }

    public static DiskReport disk(HostDisk disk) {
        return DiskReport.newBuilder()
                .setTotalBytes(disk.totalBytes())
                .setSpareBytes(disk.spareBytes())
                .putAllMemberBytes(disk.memberBytes())
                .build();
    }

    public static HostDisk disk(DiskReport message) {
        return new HostDisk(
                message.getTotalBytes(), message.getSpareBytes(), message.getMemberBytesMap());
    }

    public static HostImage host(HostEntry message) {
        return new HostImage(
                message.getName(),
                new NodeId(message.getNodeId()),
                message.getUri(),
                roles(message.getRolesList()),
                message.getZone(),
                message.getDraining());
    }

    /** Returns the names of the roles, in declaration order. */
    public static List<String> roles(Set<HostRole> roles) {
        return roles.stream().sorted().map(HostRole::toString).toList();
    }

    public static Set<HostRole> roles(List<String> names) {
        Set<HostRole> roles = EnumSet.noneOf(HostRole.class);
        for (String name : names) {
            roles.add(
                    HostRole.parse(name)
                            .orElseThrow(() ->
                                    new IllegalArgumentException(
                                            "unknown node role '"
                                                    + name
                                                    + "'; the sender may run a newer"
                                                    + " version")));
        }
        return roles;
    }

    static MetadataTopology topology(Topology topology) {
        var out = MetadataTopology.newBuilder();
        if (topology.growth() != null) out.setGrowth(growth(topology.growth()));
        return out.setReplicationFactor(topology.replicationFactor())
                .addAllSeeds(topology.seeds())
                .setNextSerial(topology.nextSerial())
                .setRaisesMinimum(topology.raisesMinimum())
                .addAllHosts(topology.hosts().values().stream().map(HostWire::host).toList())
                .build();
    }

    static Topology topology(MetadataTopology message) {
        return Topology.of(
                        message.getReplicationFactor(),
                        message.getSeedsList(),
                        message.getNextSerial(),
                        message.getHostsList().stream().map(HostWire::host).toList())
                .withReplication(message.getReplicationFactor(), message.getRaisesMinimum())
                .withGrowth(message.hasGrowth() ? growth(message.getGrowth()) : null);
    }

    static MetadataGrowth growth(Growth growth) {
        var out =
                MetadataGrowth.newBuilder()
                        .setInitialGroups(growth.counts().initial())
                        .setConfirmedGroups(growth.confirmed())
                        .setRequestedGroups(growth.requested());
        for (GroupCounts.Step step : growth.counts().steps())
            out.addStepsBuilder().setGroups(step.groups()).setFromMillis(step.fromMillis());
        return out.build();
    }

    static Growth growth(MetadataGrowth message) {
        List<GroupCounts.Step> steps =
                message.getStepsList().stream()
                        .map(step -> new GroupCounts.Step(step.getGroups(), step.getFromMillis()))
                        .toList();
        return new Growth(
                new GroupCounts(true, message.getInitialGroups(), steps),
                message.getConfirmedGroups(),
                message.getRequestedGroups());
    }
}
