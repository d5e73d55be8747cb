package io.lynse.metadata;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.ShardGroupId;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/** Spreads the groups of a new cluster over its hosts, and a new collection over the groups. */
public final class GroupLayout {

    static final long FIRST_SERIAL = 1;

    private GroupLayout() {}

    /**
     * Returns the groups of a new cluster. Their members have consecutive serials from {@link
     * #FIRST_SERIAL}. Between any two ingest hosts, the member counts differ by at most one, and so
     * do the primary counts.
     */
    static List<ShardGroupImage> initialGroups(Topology topology, int groupCount) {
        if (groupCount < 1 || groupCount > Decision.GROUPS_MAX) {
            throw new IllegalArgumentException(
                    "cluster.groups must be between 1 and "
                            + Decision.GROUPS_MAX
                            + ": "
                            + groupCount);
        }
        return initialGroups(
                topology, IntStream.range(0, groupCount).mapToObj(GroupLayout::groupId).toList());
    }

    /** Returns the name of an equal-node cluster's group, counted from 0. */
    public static ShardGroupId groupId(int number) {
        return new ShardGroupId(String.format(Locale.ROOT, "g%02d", number));
    }

    /**
     * Returns an image in which a cluster that grows has at least this many open groups. It serves
     * estimates, and its new members do not exist.
     */
    public static ClusterImage projectGrowth(ClusterImage image, int groupCount) {
        Topology topology = image.topology();
        Growth growth = image.growth();
        if (topology == null || growth == null || groupCount <= growth.open()) return image;
        ClusterImage projected = image;
        for (ShardGroupImage group : initialGroups(topology, groupCount)) {
            if (!image.groups().containsKey(group.id()))
                projected = projected.apply(new MetadataRecord.GroupAdded(group));
        }
        return projected.apply(new MetadataRecord.GrowthChanged(growth.withOpen(groupCount, 0)));
    }

    /** Like {@link #initialGroups(Topology, int)}, for groups with the given names. */
    static List<ShardGroupImage> initialGroups(Topology topology, List<ShardGroupId> ids) {
        List<HostImage> ring = alternateZones(topology.hostsWith(HostRole.INGEST));
        if (ring.isEmpty()) {
            throw new IllegalArgumentException(
                    "no node can store data: add ingest to cluster.roles of at least one node");
        }
        int size = Math.min(topology.replicationFactor(), ring.size());
        // Each group takes the next hosts on the ring, so groups start only at multiples of the
        // stride. Shifting the primary after each cycle of starts gives every host its share.
        int stride = BigInteger.valueOf(size).gcd(BigInteger.valueOf(ring.size())).intValue();
        int groupsPerCycle = ring.size() / stride;
        var groups = new ArrayList<ShardGroupImage>();
        for (int number = 0; number < ids.size(); number++) {
            ShardGroupId id = ids.get(number);
            var members = new ArrayList<MemberImage>();
            for (int slot = number * size; slot < (number + 1) * size; slot++) {
                members.add(ring.get(slot % ring.size()).newMember(id, FIRST_SERIAL + slot));
            }
            MemberImage primary = members.remove((number / groupsPerCycle) % stride);
            List<ReplicaImage> replicas =
                    members.stream()
                            .map(member -> new ReplicaImage(member, ReplicaState.STALE))
                            .toList();
            groups.add(new ShardGroupImage(id, primary, new Epoch(1), 1, replicas));
        }
        return groups;
    }

    /** Orders hosts so that neighbours are in different zones, as far as the zone sizes allow. */
    private static List<HostImage> alternateZones(List<HostImage> hosts) {
        var zoneSizes = new HashMap<String, Integer>();
        var rankInZone = new HashMap<HostImage, Integer>();
        hosts.forEach(host -> rankInZone.put(host, zoneSizes.merge(host.zone(), 1, Integer::sum)));
        return hosts.stream()
                .sorted(
                        Comparator.comparingInt(
                                        (HostImage host) -> rankInZone.getOrDefault(host, 0))
                                .thenComparing(HostImage::zone))
                .toList();
    }

    /**
     * Returns the open groups for a new collection, in the image's order. By default, without a
     * topology, these are all groups. With a topology the default is one group per ingest host,
     * because each further group adds a graph search to every query. The groups with the fewest
     * collections are chosen, and among those, groups with primaries on different hosts.
     *
     * @param shards the number of groups, at most {@link ClusterImage#shardsMax}, or 0 for the
     *     default
     */
    public static List<ShardGroupId> groupsForNewCollection(ClusterImage image, int shards) {
        Topology topology = image.topology();
        int count = shards;
        if (count == 0) {
            if (topology == null) return List.copyOf(image.groups().keySet());
            count = Math.clamp(topology.hostsWith(HostRole.INGEST).size(), 1, image.shardsMax());
        }

        Map<ShardGroupId, String> primaryHosts = new HashMap<>();
        if (topology != null) {
            image.groups()
                    .forEach((id, group) ->
                            topology.hostOf(group.primary().uri())
                                    .ifPresent(host -> primaryHosts.put(id, host.name())));
        }
        Map<String, Integer> chosenPerHost = new HashMap<>();
        Comparator<ShardGroupId> preferred =
                Comparator.comparingInt(image.catalog()::shardCount)
                        .thenComparingInt(id ->
                                chosenPerHost.getOrDefault(primaryHosts.getOrDefault(id, ""), 0))
                        .thenComparing(ShardGroupId::value);

        var unused = new HashSet<>(image.openGroupIds());
        for (int i = 0; i < count; i++) {
            ShardGroupId best = unused.stream().min(preferred).orElseThrow();
            unused.remove(best);
            chosenPerHost.merge(primaryHosts.getOrDefault(best, ""), 1, Integer::sum);
        }
        return image.openGroupIds().stream().filter(id -> !unused.contains(id)).toList();
    }
}
