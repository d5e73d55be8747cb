package io.lynse.coordinator.health;

import io.lynse.coordinator.metadata.MetadataAdvice;
import io.lynse.coordinator.shardclient.control.ChecksumStatus;
import io.lynse.coordinator.shardclient.control.NodeReport;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.capacity.Capacity;
import io.lynse.model.capacity.LimitedResource;
import io.lynse.model.cluster.DataIntegrity;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.cluster.UploadReport;
import io.lynse.model.collection.CollectionId;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The latest probe results for each member address and each shard group. Only the group monitors
 * and {@link DepartedNodePruner} write to it; any thread may read it.
 */
public final class ClusterHealth {

    /** A read on a replica waits until the replica has applied all committed entries. */
    private static final Duration READ_LAG_MAX = Duration.ofMillis(500);

    private static final BinaryOperator<Capacity> FULLER =
            BinaryOperator.maxBy(Comparator.comparingDouble(Capacity::ratio));

    private final IdleDetector idleDetector = new IdleDetector();
    private final Set<String> lagging = ConcurrentHashMap.newKeySet();
    private final Map<String, NodeStatus> nodes = new ConcurrentHashMap<>();
    private final Map<ShardGroupId, GroupStatus> groups = new ConcurrentHashMap<>();
    private final Map<ShardGroupId, ReplicationLag> lags = new ConcurrentHashMap<>();
    private final Map<ShardGroupId, Lsn> committed = new ConcurrentHashMap<>();
    private final Map<String, Integer> formatLevels = new ConcurrentHashMap<>();
    private final Map<String, Integer> streamCounts = new ConcurrentHashMap<>();
    private final Map<String, UploadReport> lastUploads = new ConcurrentHashMap<>();
    private volatile Supplier<Optional<UploadReport>> imageUploads = Optional::empty;
    private volatile boolean hasStreams;
    private volatile boolean advisesRestore;

    /** Returns the detector that shows whether these results stay valid without new probes. */
    public IdleDetector idleDetector() {
        return idleDetector;
    }

    /** Returns whether the cluster is {@linkplain IdleDetector idle} now. */
    public boolean isIdle() {
        return idleDetector.isIdle(System.nanoTime());
    }

    public void put(NodeStatus status) {
        NodeReport report = status.report();
        // Before the format level, which shows PrimaryClaims that the member has reported.
        UploadReport uploads = report == null ? null : report.uploads();
        if (uploads != null && status.isHealthy()) lastUploads.put(status.member().uri(), uploads);
        // The member at a wiped node's address still shows which version runs there.
        if (report != null) formatLevels.put(status.member().uri(), report.formatLevel());
        if (report != null && report.hasStreams() && status.isHealthy()) hasStreams = true;
        if (report != null && status.isHealthy())
            streamCounts.put(status.member().uri(), report.streamCount());
        nodes.put(status.member().uri(), status);
    }

    /**
     * Updates the group's committed LSN and replication lag from a member's report, regardless of
     * the report's epoch.
     *
     * @param nanos the monotonic time of the report
     */
    public void recordReport(ShardGroupImage group, NodeStatus status, long nanos) {
        NodeReport report = status.report();
        if (report == null || !status.isHealthy()) return;
        committed.merge(
                group.id(),
                report.committedLsn(),
                (known, reported) -> reported.compareTo(known) > 0 ? reported : known);
        ReplicationLag lag = lags.computeIfAbsent(group.id(), _ -> new ReplicationLag());
        lag.retainMembers(group.members());
        lag.recordMember(status.member(), report.lastLsn());
        if (report.canServeAsPrimary() && status.member().equals(group.primary())) {
            lag.recordPrimary(report.lastLsn(), nanos);
        }
        if (lag.timeBehind(report.committedLsn(), nanos).compareTo(READ_LAG_MAX) > 0) {
            lagging.add(status.member().uri());
        } else {
            lagging.remove(status.member().uri());
        }
    }

    /**
     * Returns whether the last probes show that an in-sync member can serve a read promptly.
     *
     * @param index the collection whose vector index the read needs, or null
     */
    public boolean isReadyForReads(
            ShardGroupImage group, MemberImage member, @Nullable CollectionId index) {
        NodeStatus status = nodes.get(member.uri());
        NodeReport report = status == null || !status.isHealthy() ? null : status.report();
        if (report == null
                || report.draining()
                || report.integrity() != DataIntegrity.INTACT
                || (index != null && report.coldCollections().contains(index.value()))) {
            return false;
        }
        // The primary does not confirm the reads of a replica whose rows differ. A replica of an
        // older release may reject a read that the primary supports.
        return member.equals(group.primary())
                || !(report.unverified()
                        || report.formatLevel() < formatLevel(group.primary().uri()).orElse(0)
                        || report.rebuild() != null
                        || lagging.contains(member.uri())
                        || hasChecksumMismatch(group, member.uri()));
    }

    /**
     * Returns whether the last probes show that a group has log events of this time or later in the
     * object store.
     */
    public boolean hasRemoteEventsSince(ShardGroupImage group, long timeNanos) {
        for (MemberImage member : group.activeMembers()) {
            NodeStatus status = nodes.get(member.uri());
            NodeReport report = status == null || !status.isHealthy() ? null : status.report();
            Long newest = report == null ? null : report.newestRemoteEventNanos();
            if (newest != null && newest >= timeNanos) return true;
        }
        return false;
    }

    public void put(GroupStatus status) {
        groups.put(status.group(), status);
    }

    /** Discards the status of every member whose URI matches. */
    void removeNodesIf(Predicate<String> uris) {
        nodes.keySet().removeIf(uris);
        lagging.removeIf(uris);
        formatLevels.keySet().removeIf(uris);
        lastUploads.keySet().removeIf(uris);
        streamCounts.keySet().removeIf(uris);
    }

    /** Returns a member's last upload report, even if the member is down. */
    public Optional<UploadReport> lastUploads(String uri) {
        return Optional.ofNullable(lastUploads.get(uri));
    }

    /**
     * Returns the format level in a member's last report, even if it is down, or empty if it has
     * never reported.
     */
    public Optional<Integer> formatLevel(String uri) {
        return Optional.ofNullable(formatLevels.get(uri));
    }

    /** Records that this coordinator has an object store from which it can restore a group. */
    public void enableRestoreAdvice() {
        advisesRestore = true;
    }

    public boolean advisesRestore() {
        return advisesRestore;
    }

    /** Returns whether any member has ever reported a log stream. */
    public boolean hasStreams() {
        return hasStreams;
    }

    /** Returns the largest number of log streams in a member's last report, even if it is down. */
    public int largestStreamCount() {
        int largest = 0;
        for (int count : streamCounts.values()) largest = Math.max(largest, count);
        return largest;
    }

    /** Returns the number of log streams in the last report of a group's primary, or 0. */
    public int streamCount(ShardGroupImage group) {
        return streamCounts.getOrDefault(group.primary().uri(), 0);
    }

    /** Returns the node's status, or empty before its first probe. */
    public Optional<NodeStatus> node(String uri) {
        return Optional.ofNullable(nodes.get(uri));
    }

    /**
     * Returns the highest committed LSN that any member has reported, or {@link Lsn#NONE} if none
     * has reported.
     */
    Lsn committed(ShardGroupId group) {
        return committed.getOrDefault(group, Lsn.NONE);
    }

    /**
     * Returns a member's current replication lag, or empty until both it and its primary have
     * reported.
     */
    public Optional<MemberLag> replicationLag(ShardGroupId group, MemberImage member) {
        return Optional.ofNullable(lags.get(group))
                .flatMap(lag -> lag.lagOf(member, System.nanoTime()));
    }

    /**
     * Returns the primary's latest comparison of its members' checksums, or empty if the group has
     * no working primary.
     */
    public Optional<ChecksumStatus> checksumStatus(ShardGroupImage group) {
        return node(group.primary().uri())
                .filter(NodeStatus::isHealthy)
                .map(NodeStatus::report)
                .map(NodeReport::checksums);
    }

    /**
     * Returns whether the member's rows differ from its primary's, with no majority to show which
     * are correct.
     */
    public boolean hasChecksumMismatch(ShardGroupImage group, String uri) {
        return checksumStatus(group)
                .filter(checksums -> checksums.differingMembers().contains(uri))
                .isPresent();
    }

    /**
     * Checks whether the metadata is older than the data in the shard groups, which is the case if
     * a member reports a collection id that the metadata has not allocated. Such metadata would
     * reuse the id, and a new collection would expose the old one's rows.
     *
     * @return a description of the problem, or empty if no report shows one
     */
    public Optional<String> outdatedMetadataReason(ClusterImage image) {
        for (ShardGroupImage group : image.groups().values()) {
            for (MemberImage member : group.members()) {
                long largestId =
                        node(member.uri())
                                .filter(NodeStatus::isHealthy)
                                .map(NodeStatus::report)
                                // Ignore nodes that are not part of this cluster.
                                .filter(report -> report.clusterId().equals(image.clusterId()))
                                .map(NodeReport::largestCollectionId)
                                .orElse(0L);
                if (largestId >= image.nextCollectionId()) {
                    return Optional.of(
                            member.uri()
                                    + " has collection "
                                    + largestId
                                    + ", which is unknown to the cluster metadata: "
                                    + MetadataAdvice.of(image).rollback());
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the capacities of each node that has a healthy member. A name or URI is the subject.
     */
    public List<Capacity> nodeCapacities(ClusterImage image) {
        var byNode = new TreeMap<String, Map<LimitedResource, Capacity>>();
        for (ShardGroupImage group : image.groups().values()) {
            for (MemberImage member : group.members()) {
                String name =
                        Optional.ofNullable(image.topology())
                                .flatMap(topology -> topology.hostOf(member.uri()))
                                .map(host -> host.name())
                                .orElse(member.uri());
                // The members of a node are probed at different times, so their reports can differ.
                for (Capacity each : capacities(nodes.get(member.uri())))
                    byNode.computeIfAbsent(name, _ -> new EnumMap<>(LimitedResource.class))
                            .merge(each.resource(), each.withSubject(name), FULLER);
            }
        }
        return byNode.values().stream().flatMap(node -> node.values().stream()).toList();
    }

    private static List<Capacity> capacities(@Nullable NodeStatus status) {
        NodeReport report = status == null || !status.isHealthy() ? null : status.report();
        return report == null ? List.of() : report.capacities();
    }

    /**
     * Checks every node, because the metadata chooses the groups, and they cannot refuse
     * afterwards. See {@link Capacity#requireRoom}.
     */
    public void requireRoomForCollection(ClusterImage image) {
        requireRoom(image, LimitedResource.SHARDS, "create a collection");
        requireRoom(image, LimitedResource.MAPPINGS, "create a collection");
    }

    /** Checks every node, because a replica cannot refuse what its primary has accepted. */
    public void requireRoomForEvents(ClusterImage image) {
        requireRoom(image, LimitedResource.LOG_BLOCKS, "store log events");
    }

    private void requireRoom(ClusterImage image, LimitedResource resource, String action) {
        if (!isFullAnywhere(resource)) return;
        for (Capacity each : nodeCapacities(image)) {
            if (each.resource() == resource) each.requireRoom(action);
        }
    }

    /** Runs for every ingest request, so it does not resolve the names of the nodes. */
    private boolean isFullAnywhere(LimitedResource resource) {
        for (NodeStatus status : nodes.values()) {
            for (Capacity each : capacities(status)) {
                if (each.resource() == resource && each.isFull()) return true;
            }
        }
        return false;
    }

    /** Returns the group's status, or empty before its first evaluation. */
    public Optional<GroupStatus> group(ShardGroupId group) {
        return Optional.ofNullable(groups.get(group));
    }

    /** Sets the source of {@link #imageUploads}. */
    public void trackImageUploads(Supplier<Optional<UploadReport>> reports) {
        imageUploads = reports;
    }

    /** Returns this coordinator's uploads of the cluster image, or empty if it has no store. */
    public Optional<UploadReport> imageUploads() {
        return imageUploads.get();
    }
}
