package io.lynse.coordinator.reshard;

import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.health.NodeStatus;
import io.lynse.coordinator.reshard.CapacityPolicy.Demand;
import io.lynse.coordinator.reshard.CapacityPolicy.Estimate;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.control.NodeReport;
import io.lynse.coordinator.shardclient.control.StorageReport;
import io.lynse.error.LynseException;
import io.lynse.metadata.BucketTable;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.Resharding;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Collects the input of {@link CapacityPolicy} from the members. Thread-safe. */
public final class CapacitySurvey {
    /** Covers a failover. A longer outage is reported. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(5);

    private final GroupCalls groups;
    private final ShardClients shards;
    private final ClusterHealth health;

    public CapacitySurvey(GroupCalls groups, ShardClients shards, ClusterHealth health) {
        this.groups = groups;
        this.shards = shards;
        this.health = health;
    }

    /**
     * Returns when every open group of both generations accepts writes.
     *
     * @throws LynseException the error of a group that does not
     */
    void requireGroups(CollectionImage collection, BucketTable target, Deadline deadline) {
        Deadline within = deadline.atMost(TIMEOUT);
        groups.allOrThrow(
                Stream.concat(collection.table().groups().stream(), target.groups().stream())
                        .distinct()
                        .filter(groups.image().openGroupIds()::contains)
                        .toList(),
                group -> groups.awaitWritable(group, ATTEMPT_TIMEOUT, within));
    }

    /**
     * Estimates the needs of a new generation.
     *
     * @throws LynseException the error of a group whose size cannot be read
     */
    List<Estimate> estimate(
            ClusterImage image, CollectionImage collection, BucketTable target, Deadline deadline) {
        Deadline within = deadline.atMost(TIMEOUT);
        var others = new ArrayList<Demand>();
        for (CollectionImage other : image.collections().values()) {
            Resharding running = other.resharding();
            if (running == null || running.isSwitched()) continue;
            boolean competes =
                    !Collections.disjoint(
                            nodes(image, target), nodes(image, running.target().table()));
            if (competes && running.phase() != Resharding.Phase.CANCELLING)
                others.add(demand(other, running.target().table(), within));
        }
        return CapacityPolicy.estimate(
                image,
                demand(collection, target, within),
                others,
                freeByNode(image, target, deadline));
    }

    private Demand demand(CollectionImage collection, BucketTable target, Deadline deadline) {
        List<StorageReport> parts =
                groups.allOrThrow(
                        collection.table().groups(),
                        group ->
                                groups.onPrimary(
                                        group,
                                        ATTEMPT_TIMEOUT,
                                        deadline,
                                        (node, _, attempt) ->
                                                node.measureStorage(collection.id(), attempt)));
        return new Demand(
                target,
                Footprint.of(
                        collection,
                        parts.stream().mapToLong(StorageReport::rows).sum(),
                        parts.stream().mapToLong(StorageReport::storedBytes).sum()));
    }

    private static List<String> nodes(ClusterImage image, BucketTable table) {
        return members(image, table).stream()
                .map(member -> CapacityPolicy.nodeOf(image, member))
                .toList();
    }

    private static List<MemberImage> members(ClusterImage image, BucketTable table) {
        var members = new ArrayList<MemberImage>();
        for (ShardGroupId group : table.groups()) members.addAll(image.group(group).members());
        return members;
    }

    /** The members of one host report the same figures, so any one response suffices. */
    private Map<String, Map<Resource, Long>> freeByNode(
            ClusterImage image, BucketTable target, Deadline deadline) {
        // The image can have groups that the cluster has yet to add.
        List<MemberImage> members =
                target.groups().stream()
                        .filter(groups.image().groups()::containsKey)
                        .flatMap(group -> image.group(group).members().stream())
                        .toList();
        Deadline within = deadline.atMost(ATTEMPT_TIMEOUT);
        var results = groups.inParallel(members, member -> freeBytes(member, within));
        var free = new HashMap<String, Map<Resource, Long>>();
        for (int i = 0; i < members.size(); i++) {
            if (results.get(i) instanceof GroupCalls.Result.Done(var bytes)) {
                free.computeIfAbsent(
                                CapacityPolicy.nodeOf(image, members.get(i)),
                                _ -> new EnumMap<>(Resource.class))
                        .putAll(bytes);
            }
        }
        return free;
    }

    private Map<Resource, Long> freeBytes(MemberImage member, Deadline deadline) {
        var free = new EnumMap<Resource, Long>(Resource.class);
        free.put(
                Resource.DISK,
                shards.at(member.uri()).measureStorage(null, deadline).diskSpareBytes());
        NodeReport report = health.node(member.uri()).map(NodeStatus::report).orElse(null);
        if (report == null) return free;
        for (Resource resource : Resource.values())
            resource.freeBytesIn(report.memory()).ifPresent(bytes -> free.put(resource, bytes));
        return free;
    }
}
