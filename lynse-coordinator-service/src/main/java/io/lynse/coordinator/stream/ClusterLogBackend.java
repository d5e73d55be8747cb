package io.lynse.coordinator.stream;

import io.lynse.backend.LogBackend;
import io.lynse.coordinator.format.FormatGate;
import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.health.GroupStatus;
import io.lynse.coordinator.lease.Leadership;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.routing.ReadKind;
import io.lynse.coordinator.shardclient.data.EntryOutcome;
import io.lynse.coordinator.shardclient.data.OutgoingEntry;
import io.lynse.coordinator.write.WritePreparation;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.events.model.IdKind;
import io.lynse.events.model.Ingest;
import io.lynse.events.model.IngestEntries;
import io.lynse.events.model.IngestPart;
import io.lynse.events.model.IngestReport;
import io.lynse.events.model.IngestRouting;
import io.lynse.events.model.Rotation;
import io.lynse.events.model.StreamLimit;
import io.lynse.maintenance.retention.RetentionLoop;
import io.lynse.maintenance.retention.RuleLoop;
import io.lynse.maintenance.retention.StreamDrops;
import io.lynse.memory.RequestMemory;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Growth;
import io.lynse.metadata.Topology;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.logs.BlockExpiry;
import io.lynse.model.logs.GroupCounts;
import io.lynse.model.logs.LabelRouting;
import io.lynse.model.logs.SkippedEvents;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.RequestDigest;
import io.lynse.model.request.RequestId;
import io.lynse.model.version.FormatLevel;
import io.lynse.query.api.DeletionTarget;
import io.lynse.query.api.QueryShard;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Stores and reads log events on the shard groups. Every coordinator serves these requests from its
 * own image. Only retention needs the lease.
 */
public final class ClusterLogBackend
        implements LogBackend, RetentionLoop.Target, RuleLoop.Target, StreamDrops.Target {
    /** A part is about 1 MiB, so a primary that needs longer is stalled. */
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(10);

    /**
     * Covers a failover, and ends before the usual 10 s timeout of a shipper, which would retry.
     */
    private static final Duration GROUP_WAIT = Duration.ofSeconds(7);

    /**
     * After a group has missed that wait, the requests of the next {@link #OUTAGE} only test it
     * briefly.
     */
    private static final Duration GROUP_TEST = Duration.ofMillis(500);

    private static final Duration OUTAGE = Duration.ofSeconds(30);

    private final Map<ShardGroupId, Deadline> outages = new ConcurrentHashMap<>();
    private final MetadataAuthority authority;
    private final GroupCalls groups;
    private final ClusterHealth health;
    private final Leadership leadership;
    private final FormatGate gate;
    private final long blockBytesMax;

    /** Set when a group has stored an event, before the next probe shows it. */
    private volatile boolean hasStoredEvents;

    /**
     * Creates the backend.
     *
     * @param blockBytesMax the raw bytes at which a stream's block is sealed
     */
    public ClusterLogBackend(
            MetadataAuthority authority,
            GroupCalls groups,
            ClusterHealth health,
            Leadership leadership,
            FormatGate gate,
            long blockBytesMax) {
        this.authority = authority;
        this.groups = groups;
        this.health = health;
        this.leadership = leadership;
        this.gate = gate;
        this.blockBytesMax = blockBytesMax;
    }

    /** Groups are only ever appended to the image, so a group keeps its index. */
    private List<ShardGroupId> groupIds() {
        return authority.image().openGroupIds();
    }

    @Override
    public GroupCounts groupCounts() {
        return authority.image().groupCounts();
    }

    @Override
    public List<QueryShard> shards() {
        return groupIds().stream().map(this::shard).toList();
    }

    private QueryShard shard(ShardGroupId id) {
        return new GroupQueryShard(
                id,
                groups,
                this::hasStreams,
                time -> health.hasRemoteEventsSince(authority.image().group(id), time),
                null,
                ReadKind.EVENTS);
    }

    @Override
    public DeletionTarget deletionTarget() {
        return new ClusterDeletions(authority, groups, gate);
    }

    /** Returns whether any group is known to have a stream. */
    boolean hasStreams() {
        return hasStoredEvents || health.hasStreams();
    }

    /** Returns false if the last probes found no working primary in the group. */
    public boolean isAvailable(QueryShard shard) {
        return health.group(new ShardGroupId(shard.name()))
                .map(GroupStatus::hasPrimary)
                .orElse(true);
    }

    /** Without a topology, groups can differ in size, and the smallest one counts. */
    @Override
    public int replicationFactor() {
        ClusterImage image = authority.image();
        Topology topology = image.topology();
        if (topology != null) return topology.replicationFactor();
        return image.groups().values().stream()
                .mapToInt(group -> group.members().size())
                .min()
                .orElseThrow();
    }

    @Override
    public IngestReport ingest(Ingest ingest, RequestMemory memory, Deadline deadline) {
        health.requireRoomForEvents(authority.image());
        RoutedIngest routed = routeAndClaim(ingest, deadline);
        Map<ShardGroupId, List<IngestPart>> partsByGroup = routed.partsByGroup();
        IngestEntries entries = routed.entries();
        // Without a key, a retry through another node would repeat the parts of the working groups.
        if (!ingest.hasClientKey() && !ingest.partial() && partsByGroup.size() > 1) {
            groups.allOrThrow(
                    partsByGroup.keySet().stream().filter(groups::mayBeDown).toList(),
                    group -> awaitWritable(group, deadline));
        }
        var targets = List.copyOf(partsByGroup.entrySet());
        List<GroupCalls.Result<Boolean>> results =
                groups.inParallel(
                        targets,
                        each ->
                                memory.whileRetained(() -> {
                                    if (ingest.partial() && groups.mayBeDown(each.getKey()))
                                        awaitWritable(each.getKey(), deadline);
                                    entries.appendInOrder(
                                            each.getValue(),
                                            (type, entry) ->
                                                    append(
                                                            each.getKey(),
                                                            OutgoingEntry.appendEvents(type, entry),
                                                            ingest,
                                                            deadline));
                                    return true;
                                }));
        for (int i = 0; i < targets.size(); i++) {
            if (results.get(i) instanceof GroupCalls.Result.Failed<Boolean>(LynseError error))
                entries.report().failRemaining(targets.get(i).getValue(), error);
        }
        return entries.report();
    }

    private record RoutedIngest(
            Map<ShardGroupId, List<IngestPart>> partsByGroup, IngestEntries entries) {}

    /** One way to spread the parts of a request. */
    private record Layout(IngestRouting routing, int rotation) {}

    /**
     * The attempts of a request with a client's key can disagree: it rotates only if events {@link
     * #maySpread}, and the cluster may have grown. The claim covers the layout, and every attempt
     * follows the first claim.
     */
    private RoutedIngest routeAndClaim(Ingest ingest, Deadline deadline) {
        int rotation = Rotation.of(ingest, ingest.routing());
        boolean rotates = rotation != 0 && (!ingest.hasClientKey() || maySpread());
        var layout = new Layout(ingest.routing(), rotates ? rotation : 0);
        var tried = new HashSet<Layout>();
        while (true) {
            try {
                return routeAndClaim(ingest, layout, deadline);
            } catch (LynseException failed) {
                if (!(failed.error() instanceof LynseError.KeyReused)) throw failed;
                tried.add(layout);
                layout =
                        possibleLayouts(ingest)
                                .filter(each -> !tried.contains(each))
                                .findFirst()
                                .orElseThrow(() -> failed);
            }
        }
    }

    /** A rejected claim has updated the image, so the result includes the newest group count. */
    private Stream<Layout> possibleLayouts(Ingest ingest) {
        GroupCounts counts =
                ingest.routing().counts().grows() ? groupCounts() : ingest.routing().counts();
        return counts.newestFirst().stream()
                .map(ingest.routing()::withGroups)
                .flatMap(routing ->
                        Stream.of(
                                new Layout(routing, Rotation.of(ingest, routing)),
                                new Layout(routing, 0)));
    }

    private RoutedIngest routeAndClaim(Ingest ingest, Layout layout, Deadline deadline) {
        List<ShardGroupId> ids = groupIds();
        IngestRouting routing = layout.routing();
        int rotation = layout.rotation();
        Map<ShardGroupId, List<IngestPart>> partsByGroup =
                ingest.parts().stream()
                        .collect(
                                Collectors.groupingBy(
                                        part -> ids.get(routing.groupOf(part, rotation)),
                                        LinkedHashMap::new,
                                        Collectors.toList()));
        awaitConfirmed(partsByGroup.keySet(), deadline);
        gate.requireForEntries(FormatLevel.STREAMS, partsByGroup.keySet(), deadline);
        boolean sendsIds =
                ingest.parts().stream()
                        .filter(IngestPart::hasIds)
                        .map(IngestPart::idKind)
                        .distinct()
                        .allMatch(kind -> allowsIds(kind, partsByGroup.keySet()));
        // With another group count or rotation, a write id stands for other events.
        int count = routing.groups();
        int[] numbers = rotation == 0 ? new int[] {count} : new int[] {count, rotation};
        var entries =
                new IngestEntries(
                        ingest,
                        RequestDigest.ofPart(ingest.digest(), numbers),
                        ingest.blockBytesMax(
                                blockBytesMax, authority.image().logSettings(), ids.size()),
                        sendsIds,
                        gate.allowsImplicitEntries(FormatLevel.TENANTS, partsByGroup.keySet())
                                ? StreamLimit.RAISED
                                : StreamLimit.ORIGINAL,
                        routing.idWindow());
        entries.report().setRotation(rotation);
        entries.claim().ifPresent(claim -> claim(claim, routing, ids, deadline));
        return new RoutedIngest(partsByGroup, entries);
    }

    /** Waits until no query can omit the groups. See {@link Growth}. */
    private void awaitConfirmed(Set<ShardGroupId> targets, Deadline deadline) {
        Deadline wait = deadline.atMost(GROUP_WAIT);
        ClusterImage image = authority.image();
        while (!Collections.disjoint(image.unconfirmedGroupIds(), targets)) {
            if (wait.passed() || Thread.currentThread().isInterrupted()) {
                throw new LynseException(
                        new LynseError.Unavailable(
                                "the new shard groups %s accept events only after shard group %s has accepted a write; check lynse status"
                                        .formatted(
                                                image.unconfirmedGroupIds(),
                                                image.openGroupIds().getFirst()),
                                Duration.ofSeconds(1)));
            }
            image = authority.awaitNewer(image, wait);
        }
    }

    /** A client asks for deduplication with its own ids, whereas the server adds content ids. */
    private boolean allowsIds(IdKind kind, Set<ShardGroupId> targets) {
        return switch (kind) {
            case GIVEN -> gate.allowsEntries(kind.formatLevel(), targets);
            case CONTENT -> gate.allowsImplicitEntries(kind.formatLevel(), targets);
        };
    }

    /**
     * A rotation stores no new form, so it records no format level and prevents no rollback. The
     * members count too, because an equal node that is down is not among the coordinators.
     */
    @Override
    public boolean allNodesRotate() {
        ClusterImage image = authority.image();
        return image.coordinators().values().stream()
                        .allMatch(each -> each.formatLevel() >= FormatLevel.RESHARDING.number())
                && image.groups().keySet().stream()
                        .noneMatch(group -> gate.hasOutdatedMember(FormatLevel.RESHARDING, group));
    }

    @Override
    public LabelRouting labelRouting() {
        return authority.image().labelRouting();
    }

    @Override
    public boolean hasRoomToSpread() {
        return health.largestStreamCount() < Rotation.CROWDED_STREAMS;
    }

    @Override
    public boolean allowsLabelSets() {
        return gate.allowsImplicitEntries(
                FormatLevel.LABEL_SETS, authority.image().groups().keySet());
    }

    @Override
    public boolean isFinalized(FormatLevel level) {
        return authority.image().formatLevel() >= level.number();
    }

    @Override
    public boolean maySpread() {
        return allNodesRotate()
                && hasRoomToSpread()
                && authority.image().unconfirmedGroupIds().isEmpty()
                && groupIds().stream().noneMatch(groups::mayBeDown);
    }

    private ShardGroupId awaitWritable(ShardGroupId group, Deadline deadline) {
        Deadline outage = outages.get(group);
        Duration wait = outage == null || outage.passed() ? GROUP_WAIT : GROUP_TEST;
        try {
            return WritePreparation.step(
                    () -> groups.awaitWritable(group, ATTEMPT_TIMEOUT, deadline.atMost(wait)));
        } catch (LynseException down) {
            outages.put(group, Deadline.after(OUTAGE));
            throw down;
        }
    }

    /**
     * Claims the key in a group that depends only on the key. A different request with the same key
     * is then rejected before it stores an event, whichever groups its events belong to.
     *
     * <p>A retry must find the claim after a group was added, so the first group stores all claims.
     * Only a cluster with a topology spreads them, because its home groups are fixed.
     */
    private void claim(
            RequestId claim, IngestRouting routing, List<ShardGroupId> ids, Deadline deadline) {
        int candidates = authority.image().topology() == null ? 1 : groupCounts().initial();
        ShardGroupId home =
                ids.get(Math.floorMod(ByteBuffer.wrap(claim.writeId()).getInt(), candidates));
        OutgoingEntry entry = OutgoingEntry.claimKey(claim, null);
        WritePreparation.step(() ->
                writeIfCurrent(
                        routing,
                        home,
                        deadline,
                        (node, fence, attempt) -> node.append(fence, entry, attempt)));
    }

    /** Ends the retries of a write, which a {@link LynseException} would not do. */
    private static final class OutdatedRouting extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /**
     * Like {@link GroupCalls#write}, but fails if a growth has changed the group of an entry. A
     * growth starts a new epoch in every group, so a coordinator that has missed it learns of it
     * before its write is accepted.
     */
    private <T> T writeIfCurrent(
            IngestRouting routing,
            ShardGroupId group,
            Deadline deadline,
            GroupCalls.Attempt<EntryOutcome<T>> write) {
        try {
            return groups.write(
                    group,
                    ATTEMPT_TIMEOUT,
                    deadline,
                    (node, fence, attempt) -> {
                        if (routing.isOutdated(groupCounts())) throw new OutdatedRouting();
                        return write.run(node, fence, attempt);
                    });
        } catch (OutdatedRouting outdated) {
            throw new LynseException(
                    new LynseError.OutcomeUnknown(
                            "the cluster has added shard groups since this node routed the request;"
                                    + " send the request again"),
                    outdated);
        }
    }

    private SkippedEvents append(
            ShardGroupId group, OutgoingEntry entry, Ingest ingest, Deadline deadline) {
        GroupCalls.Attempt<EntryOutcome<SkippedEvents>> write =
                (node, fence, attempt) -> node.appendEvents(fence, entry, attempt);
        // The claim of a key has fixed the routing.
        SkippedEvents skipped =
                ingest.hasClientKey()
                        ? groups.write(group, ATTEMPT_TIMEOUT, deadline, write)
                        : writeIfCurrent(ingest.routing(), group, deadline, write);
        hasStoredEvents = true;
        outages.remove(group);
        return skipped;
    }

    private long write(ShardGroupId group, OutgoingEntry entry, Deadline deadline) {
        return groups.write(
                group,
                ATTEMPT_TIMEOUT,
                deadline,
                (node, fence, attempt) -> node.append(fence, entry, attempt));
    }

    @Override
    public void requireDropSupport(Deadline deadline) {
        gate.requireForEntries(FormatLevel.LOG_LIFECYCLE, Set.copyOf(groupIds()), deadline);
    }

    @Override
    public void drop(QueryShard shard, String stream, Deadline deadline) {
        write(new ShardGroupId(shard.name()), OutgoingEntry.dropStream(stream), deadline);
    }

    /**
     * Records the format level, so that an older process rejects the metadata instead of dropping
     * the rules.
     */
    void requireRuleSupport(Deadline deadline) {
        gate.requireEverywhere(FormatLevel.LOG_LIFECYCLE, deadline);
    }

    /** Like {@link #requireRuleSupport}, for the ingest rates of streams. */
    void requireIngestRateSupport(Deadline deadline) {
        gate.requireEverywhere(FormatLevel.TENANTS, deadline);
    }

    @Override
    public void applyRetention(QueryShard shard, BlockExpiry expiry, Deadline deadline) {
        var group = new ShardGroupId(shard.name());
        gate.requireForEntries(FormatLevel.LOG_LIFECYCLE, Set.of(group), deadline);
        write(group, OutgoingEntry.applyRetention(expiry), deadline);
    }

    @Override
    public List<QueryShard> shardsToExpire() {
        if (leadership.heldLease().isEmpty() || !hasStreams()) return List.of();
        return shards().stream().filter(this::isAvailable).toList();
    }

    /**
     * The entry is not fenced by the lease, because a late one drops only blocks that have expired.
     */
    @Override
    public void expire(QueryShard shard, long arrivedBeforeMillis, Deadline deadline) {
        var group = new ShardGroupId(shard.name());
        gate.requireForEntries(FormatLevel.STREAMS, Set.of(group), deadline);
        write(group, OutgoingEntry.expireBlocks(arrivedBeforeMillis), deadline);
    }
}
