package io.lynse.coordinator.reshard;

import io.lynse.metadata.BucketTable;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.Topology;
import io.lynse.model.cluster.ShardGroupId;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Decides whether the nodes have room for a new generation. The source stays until the target is
 * complete, so a node gets no credit for the part of the source that it stores.
 */
public final class CapacityPolicy {
    private static final long MIB = 1 << 20;

    private CapacityPolicy() {}

    /**
     * A generation that is not complete yet.
     *
     * @param footprint the bytes of one replica of the whole collection
     */
    record Demand(BucketTable table, Map<Resource, Long> footprint) {}

    /**
     * The estimate for one resource of one node.
     *
     * @param neededBytes what the new generation takes
     * @param reservedBytes what other running reshardings take
     * @param freeBytes what the node has left, or null if it has not reported that
     */
    public record Estimate(
            String node,
            Resource resource,
            long neededBytes,
            long reservedBytes,
            @Nullable Long freeBytes) {

        public boolean fits() {
            return freeBytes != null && neededBytes + reservedBytes <= freeBytes;
        }

        private String obstacle() {
            if (freeBytes == null)
                return "node %s does not respond, so its capacity is unknown".formatted(node);
            String others =
                    reservedBytes == 0
                            ? ""
                            : ", and %d MiB for other running reshardings"
                                    .formatted(Math.ceilDiv(reservedBytes, MIB));
            return "node %s needs %d MiB of %s%s, but has %d MiB"
                    .formatted(
                            node,
                            Math.ceilDiv(neededBytes, MIB),
                            resource.description(),
                            others,
                            Math.max(0, freeBytes) / MIB);
        }
    }

    /**
     * Returns the estimates for the nodes that store a part of the new generation, by node.
     *
     * @param others the running reshardings. They count in full, including what is already copied.
     * @param freeByNode the free bytes of the nodes that have responded
     */
    static List<Estimate> estimate(
            ClusterImage image,
            Demand wanted,
            List<Demand> others,
            Map<String, Map<Resource, Long>> freeByNode) {
        Map<String, Map<Resource, Long>> reserved = bytesByNode(image, others);
        var estimates = new ArrayList<Estimate>();
        for (var needs : bytesByNode(image, List.of(wanted)).entrySet()) {
            String node = needs.getKey();
            for (var need : needs.getValue().entrySet()) {
                Resource resource = need.getKey();
                estimates.add(
                        new Estimate(
                                node,
                                resource,
                                need.getValue(),
                                reserved.getOrDefault(node, Map.of()).getOrDefault(resource, 0L),
                                freeByNode.getOrDefault(node, Map.of()).get(resource)));
            }
        }
        return estimates;
    }

    /** Describes each estimate that does not fit. */
    static List<String> obstacles(List<Estimate> estimates) {
        return estimates.stream()
                .filter(estimate -> !estimate.fits())
                .map(Estimate::obstacle)
                .distinct()
                .toList();
    }

    /** Returns the name of the equal node that hosts a member, or the URI of a shard node. */
    static String nodeOf(ClusterImage image, MemberImage member) {
        Topology topology = image.topology();
        return topology == null
                ? member.uri()
                : topology.hostOf(member.uri()).map(HostImage::name).orElse(member.uri());
    }

    private static Map<String, Map<Resource, Long>> bytesByNode(
            ClusterImage image, List<Demand> demands) {
        var total = new TreeMap<String, Map<Resource, Long>>();
        for (Demand demand : demands) {
            BucketTable table = demand.table();
            for (var buckets : bucketsByGroup(table).entrySet()) {
                double share = (double) buckets.getValue() / table.bucketCount();
                for (MemberImage member : image.group(buckets.getKey()).members()) {
                    Map<Resource, Long> node =
                            total.computeIfAbsent(
                                    nodeOf(image, member), _ -> new EnumMap<>(Resource.class));
                    for (var whole : demand.footprint().entrySet()) {
                        long part = (long) Math.ceil(whole.getValue() * share);
                        node.merge(whole.getKey(), part, Long::sum);
                    }
                }
            }
        }
        return total;
    }

    private static Map<ShardGroupId, Integer> bucketsByGroup(BucketTable table) {
        var buckets = new HashMap<ShardGroupId, Integer>();
        for (int bucket = 0; bucket < table.bucketCount(); bucket++)
            buckets.merge(table.groupOf(bucket), 1, Integer::sum);
        return buckets;
    }
}
