package io.lynse.coordinator.placement;

import io.lynse.metadata.HostImage;
import io.lynse.model.cluster.HostDisk;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.HostedUri;
import io.lynse.model.cluster.ShardGroupId;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The sizes of the groups, the space that is left on each host, and the load that a member puts on
 * its host.
 *
 * <p>A member's weight is a constant plus a term for the share of the disk that it takes, so equal
 * loads balance counts and bytes together. On equal disks, a group of half the average size has two
 * equal terms. Sizes are rounded down to coarse steps, so that small groups are balanced by count
 * alone, and ordinary writes rarely change a weight.
 */
final class DiskUse {

    /** The weight of an empty member. */
    static final int MEMBER_WEIGHT = 8;

    /** The smallest share of a disk that weighs as much as a member. */
    private static final double UNIT_SHARE_MIN = 0.02;

    private final PlacementView view;
    private final Map<ShardGroupId, Long> groupBytes = new HashMap<>();
    private final Map<String, Long> reservedBytes = new HashMap<>();
    private final boolean weighsBytes;
    private final double meanDiskBytes;
    private final double unitShare;

    DiskUse(PlacementView view) {
        this.view = view;
        List<PlacedMember> members = view.members();
        for (PlacedMember member : members) {
            if (member.inSync()) groupBytes.merge(member.group(), storedBytes(member), Math::max);
        }
        members.forEach(this::reserveRemainder);
        List<HostImage> dataHosts =
                view.hosts().stream()
                        .filter(host -> host.roles().contains(HostRole.INGEST))
                        .toList();
        meanDiskBytes =
                dataHosts.stream()
                        .flatMap(host -> diskOf(host).stream())
                        .mapToLong(HostDisk::totalBytes)
                        .average()
                        .orElse(0);
        // A node of release 0.2.0 reports no disk. As the leader, it would undo moves by size.
        weighsBytes =
                meanDiskBytes > 0
                        && dataHosts.stream()
                                .filter(view::isAvailable)
                                .allMatch(host -> diskOf(host).isPresent());
        double meanGroupBytes =
                groupBytes.values().stream().mapToLong(bytes -> bytes).average().orElse(0);
        unitShare = Math.max(UNIT_SHARE_MIN, weighsBytes ? meanGroupBytes / 2 / meanDiskBytes : 0);
    }

    /** Returns the size of a group's largest in-sync member, or 0 if no host reports one. */
    long bytesOf(ShardGroupId group) {
        return groupBytes.getOrDefault(group, 0L);
    }

    /** Returns a host's space above the soft watermark after all copies, or empty if unknown. */
    Optional<Long> spareBytes(HostImage host) {
        return diskOf(host)
                .map(disk -> disk.spareBytes() - reservedBytes.getOrDefault(host.name(), 0L));
    }

    /** Returns whether the bytes fit on a host. A host that reports no disk takes any member. */
    boolean fits(HostImage host, long bytes) {
        return spareBytes(host).map(spare -> spare >= bytes).orElse(true);
    }

    /** Reserves the space of a member that is about to be created. */
    void reserve(ShardGroupId group, HostImage host) {
        reservedBytes.merge(host.name(), bytesOf(group), Long::sum);
    }

    /** Returns the load that a member of the group puts on the host. */
    int weight(ShardGroupId group, HostImage host) {
        if (!weighsBytes) return MEMBER_WEIGHT;
        double diskBytes =
                diskOf(host).map(disk -> (double) disk.totalBytes()).orElse(meanDiskBytes);
        double share = Math.min(1, bytesOf(group) / Math.max(1, diskBytes));
        return MEMBER_WEIGHT + (int) (MEMBER_WEIGHT * share / unitShare);
    }

    /** The host's report can predate the end of a copy, so a small in-sync member counts too. */
    private void reserveRemainder(PlacedMember member) {
        long remainder = bytesOf(member.group()) - storedBytes(member);
        boolean copying = !member.inSync() || remainder > storedBytes(member);
        if (copying && remainder > 0 && !view.hasFailed(member)) {
            reservedBytes.merge(member.host().name(), remainder, Long::sum);
        }
    }

    private long storedBytes(PlacedMember member) {
        Optional<HostDisk> disk = diskOf(member.host());
        if (disk.isEmpty()) return 0;
        String name = HostedUri.parse(member.uri()).orElseThrow().member();
        return disk.get().memberBytes().getOrDefault(name, 0L);
    }

    private Optional<HostDisk> diskOf(HostImage host) {
        return Optional.ofNullable(view.disks().get(host.name()));
    }
}
